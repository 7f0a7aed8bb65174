package io.gantry.control.services.ecs.api.task;

import io.gantry.control.services.ecs.core.state.Job;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.TaskTargets;

/**
 * The {@code lastStatus} of a task, derived from its stored status and its containers.
 *
 * @see <a
 *     href="https://docs.aws.amazon.com/AmazonECS/latest/developerguide/task-lifecycle-explanation.html">Task
 *     lifecycle</a>
 */
enum LastStatus {
    PROVISIONING,
    PENDING,
    ACTIVATING,
    RUNNING,
    DEACTIVATING,
    DEPROVISIONING,
    STOPPED;

    static LastStatus of(Task task) {
        if (!task.alive()) {
            return STOPPED;
        }
        if (task.worker().equals(Job.NOWHERE)) {
            return PROVISIONING;
        }
        boolean awsvpc = task.attachment() != null;
        if (awsvpc && allContainersAre(task, Task.Status.STOPPED)) {
            return DEPROVISIONING;
        }
        if (task.hasTargets(TaskTargets.State.DRAINING)) {
            return DEACTIVATING;
        }
        if (task.last() == Task.Status.RUNNING) {
            return task.hasTargets(TaskTargets.State.INITIAL) ? ACTIVATING : RUNNING;
        }
        boolean unreported =
                task.times().pullStartedAt() == 0 && allContainersAre(task, Task.Status.PENDING);
        return awsvpc && unreported ? PROVISIONING : PENDING;
    }

    private static boolean allContainersAre(Task task, Task.Status status) {
        return task.containers().stream().allMatch(each -> each.last() == status);
    }
}
