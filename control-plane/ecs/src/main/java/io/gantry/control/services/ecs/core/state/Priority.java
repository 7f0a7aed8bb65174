package io.gantry.control.services.ecs.core.state;

import java.util.List;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.Tag;

/**
 * Resolves the priority of tasks, from 0 to 100. Where there is no room, higher-priority tasks preempt lower-priority
 * ones. A service's task has the service's current priority, and any other task that of its own tag; the cluster's tag
 * is the fallback.
 */
public final class Priority {
    public static final int DEFAULT_PRIORITY = 50;
    private static final int MAX_PRIORITY = 100;

    private Priority() {}

    static @Nullable Integer parse(String text) {
        return TagValues.number(text, 0, MAX_PRIORITY);
    }

    /** That of whatever has these tags. */
    public static int of(List<Tag> tags, @Nullable Cluster cluster) {
        String text = GantryTag.PRIORITY.in(tags, cluster);
        Integer given = text == null ? null : parse(text);
        return given == null ? DEFAULT_PRIORITY : given;
    }

    public static int of(ClusterState state, Service service) {
        return of(service.tags(), state.clusters().get(service.key().cluster()));
    }

    public static int of(ClusterState state, Task task) {
        ServiceKey key = task.service();
        Service service = key == null ? null : state.services().get(key);
        return of(
                service == null ? task.tags() : service.tags(), state.clusters().get(task.cluster()));
    }
}
