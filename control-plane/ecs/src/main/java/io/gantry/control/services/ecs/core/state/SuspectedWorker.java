package io.gantry.control.services.ecs.core.state;

import io.gantry.common.model.TaskId;
import io.gantry.common.model.WorkerId;
import io.gantry.control.kernel.state.Table;
import java.util.List;

/**
 * A worker that has been silent for a few seconds, and is not lost yet. Its tasks may still serve, so they stay in
 * their load balancers. The row is removed when the worker connects again.
 *
 * @param replaced the tasks that get a replacement, because their services have no other
 * @param hidden the tasks that have left Cloud Map
 */
public record SuspectedWorker(WorkerId worker, List<TaskId> replaced, List<TaskId> hidden) {
    public static final Table<WorkerId, SuspectedWorker> TABLE =
            Table.of("ecs.suspectedWorkers", SuspectedWorker.class, SuspectedWorker::worker);

    public SuspectedWorker {
        replaced = List.copyOf(replaced);
        hidden = List.copyOf(hidden);
    }

    public boolean isEmpty() {
        return replaced.isEmpty() && hidden.isEmpty();
    }
}
