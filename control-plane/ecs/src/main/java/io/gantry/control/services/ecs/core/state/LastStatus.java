package io.gantry.control.services.ecs.core.state;

/**
 * The {@code lastStatus} of a task, derived from its stored status and its containers. It only moves forward.
 *
 * @see <a href="https://docs.aws.amazon.com/AmazonECS/latest/developerguide/task-lifecycle-explanation.html">Task
 *     lifecycle</a>
 */
public enum LastStatus {
    PROVISIONING,
    PENDING,
    ACTIVATING,
    RUNNING,
    DEACTIVATING,
    STOPPING,
    DEPROVISIONING,
    STOPPED;

    public static LastStatus of(Task task) {
        LastStatus derived = derive(task);
        LastStatus reached = task.progress().reached();
        return reached != null && reached.compareTo(derived) > 0 ? reached : derived;
    }

    /**
     * Returns {@code after} with a status that is not behind that of {@code before}. Targets alone would move it back
     * when they are registered again, or have drained.
     */
    public static Task advance(Task before, Task after) {
        LastStatus shown = of(before);
        return of(after).compareTo(shown) >= 0 ? after : after.withReached(shown == DEACTIVATING ? STOPPING : shown);
    }

    private static LastStatus derive(Task task) {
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
        boolean unreported = task.times().pullStartedAt() == 0 && allContainersAre(task, Task.Status.PENDING);
        return awsvpc && unreported ? PROVISIONING : PENDING;
    }

    private static boolean allContainersAre(Task task, Task.Status status) {
        return task.containers().stream().allMatch(each -> each.last() == status);
    }
}
