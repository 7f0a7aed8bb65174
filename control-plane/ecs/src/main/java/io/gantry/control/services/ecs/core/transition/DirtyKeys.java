package io.gantry.control.services.ecs.core.transition;

import io.gantry.common.model.TaskId;
import io.gantry.common.model.WorkerId;
import io.gantry.control.kernel.state.Changes;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The keys that controllers and sessions should reconcile. The sets iterate in the same order in every process.
 *
 * @param tasks tasks whose agents may need an update, with their container instances
 * @param jobs unplaced tasks that may be placeable now
 */
public record DirtyKeys(Set<ServiceKey> services, Set<WorkerId> workers, Map<TaskId, WorkerId> tasks, Set<TaskId> jobs)
        implements Changes.Hint {
    public static final DirtyKeys NOTHING = new DirtyKeys(Set.of(), Set.of(), Map.of(), Set.of());

    public boolean isNothing() {
        return services.isEmpty() && workers.isEmpty() && tasks.isEmpty() && jobs.isEmpty();
    }

    /** The keys of all commands in one account and region. */
    public static DirtyKeys of(Changes changes) {
        List<Changes.Hint> hints = changes.hints();
        if (hints.isEmpty()) {
            return NOTHING;
        } else if (hints.size() == 1 && hints.getFirst() instanceof DirtyKeys only) {
            return only;
        }
        var all = new DirtyKeys(
                new LinkedHashSet<>(), new LinkedHashSet<>(), new LinkedHashMap<>(), new LinkedHashSet<>());
        for (Changes.Hint hint : hints) {
            if (hint instanceof DirtyKeys keys) {
                all.services.addAll(keys.services);
                all.workers.addAll(keys.workers);
                all.tasks.putAll(keys.tasks);
                all.jobs.addAll(keys.jobs);
            }
        }
        return all;
    }
}
