package io.gantry.control.services.ecs.core.reconcile;

import io.gantry.control.services.ecs.core.state.Task;
import org.jspecify.annotations.Nullable;

/**
 * Counts down the tasks that a replica or daemon service can spare. Only a healthy task makes up for a healthy one, so
 * tasks that never passed their checks cannot displace tasks that did.
 */
final class HealthyMinimum {
    private final ServiceTasks serviceTasks;
    private final @Nullable SourceRevision source;
    private int healthy;
    private int presumed;
    private int spareOfSource;

    HealthyMinimum(ServiceTasks serviceTasks) {
        this.serviceTasks = serviceTasks;
        this.source = SourceRevision.of(serviceTasks);
        this.healthy = serviceTasks.healthy();
        this.presumed = serviceTasks.presumedHealthy();
        this.spareOfSource = source == null ? 0 : source.covered() - source.needed();
    }

    int healthy() {
        return healthy;
    }

    /** Whether a task that has to be replaced may stop now. */
    boolean canSpare(Task task) {
        boolean counts = serviceTasks.healthy(task);
        // An unreachable task may still serve, and its stop frees no room.
        int needed = serviceTasks.unreachable().contains(task.id())
                ? serviceTasks.service().desiredCount()
                : serviceTasks.minimumHealthy();
        return (!counts || healthy > needed)
                && (!serviceTasks.presumedHealthy(task) || presumed > needed)
                && !wouldBeReplaced(task);
    }

    /** Whether the source revision would have to start another task in its place. */
    boolean wouldBeReplaced(Task task) {
        return source != null && spareOfSource <= 0 && source.covers(task);
    }

    void stopped(Task task) {
        healthy -= serviceTasks.healthy(task) ? 1 : 0;
        presumed -= serviceTasks.presumedHealthy(task) ? 1 : 0;
        spareOfSource -= source != null && source.covers(task) ? 1 : 0;
    }
}
