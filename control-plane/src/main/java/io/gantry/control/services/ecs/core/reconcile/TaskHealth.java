package io.gantry.control.services.ecs.core.reconcile;

import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Task.Status;

/** Decides whether a task of a service counts as healthy, whatever its revision. */
public final class TaskHealth {
    private TaskHealth() {}

    /** Whether the task runs and passes all health checks that it has. */
    public static boolean isPassing(Task task) {
        return task.last() == Status.RUNNING && task.passing();
    }

    /** Whether the task passes its health checks or, without any, has run long enough. */
    public static boolean isHealthy(Task task, long nowMillis) {
        return isPassing(task)
                && (task.checked()
                        || nowMillis - task.times().startedAt()
                                >= ServiceTasks.UNCHECKED_HEALTHY_MILLIS);
    }

    /** Names the essential container that ended the task, and its exit code. */
    public static String describeExit(Task task) {
        return task.containers().stream()
                .filter(each -> each.essential() && each.exitCode() != null)
                .findFirst()
                .map(each -> "container " + each.name() + " exited with code " + each.exitCode())
                .orElse("an essential container exited");
    }
}
