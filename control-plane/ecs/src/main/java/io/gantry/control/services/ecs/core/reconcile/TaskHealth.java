package io.gantry.control.services.ecs.core.reconcile;

import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Task.Status;
import io.gantry.control.services.ecs.core.state.TaskTargets;
import org.jspecify.annotations.Nullable;

/** Decides whether a task of a service counts as healthy, whatever its revision. */
public final class TaskHealth {
    private TaskHealth() {}

    /** Whether the task runs and passes all health checks that it has. */
    public static boolean isPassing(Task task) {
        return task.last() == Status.RUNNING
                && task.passing()
                && (task.targets() == null || task.hasTargets(TaskTargets.State.HEALTHY));
    }

    /** Whether a container health check or a load balancer decides on the task's health. */
    public static boolean isChecked(Task task) {
        return task.checked() || task.targets() != null;
    }

    /** Whether an essential container has stopped. */
    public static boolean hasExited(Task task) {
        return task.containers().stream().anyMatch(each -> each.essential() && each.last() == Status.STOPPED);
    }

    /** The task's unhealthy target; null if it has none, or if a container is unhealthy too. */
    public static @Nullable TaskTargets unhealthyTarget(Task task) {
        return task.hasTargets(TaskTargets.State.UNHEALTHY) && task.health() != Task.Health.UNHEALTHY
                ? task.targets()
                : null;
    }

    /** Whether the task passes its health checks or, without any, has run long enough. */
    public static boolean isHealthy(Task task, long nowMillis) {
        return isPassing(task)
                && (isChecked(task) || nowMillis - task.times().startedAt() >= ServiceTasks.UNCHECKED_HEALTHY_MILLIS);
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
