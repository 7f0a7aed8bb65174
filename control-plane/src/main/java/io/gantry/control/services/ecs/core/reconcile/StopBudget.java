package io.gantry.control.services.ecs.core.reconcile;

import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Task.Status;
import java.util.stream.Stream;

/**
 * Which tasks of a service may be stopped without falling below its healthy minimum. Both the
 * proposal and its judgement ask it, one task after the other.
 */
public final class StopBudget {
    private final ServiceTasks census;
    private int healthy;
    private int running;
    private int excess;

    public StopBudget(ServiceTasks census) {
        this.census = census;
        this.healthy = census.healthy();
        this.running =
                Math.toIntExact(
                        Stream.concat(census.current().stream(), census.leaving().stream())
                                .filter(StopBudget::runs)
                                .count());
        this.excess = census.excess();
    }

    /** Whether the task may be stopped; if so, it counts as stopped from now on. */
    public boolean allows(Task task) {
        return !census.isProtected(task) && affords(task);
    }

    /** As {@link #allows}, if nothing were protected. */
    boolean affords(Task task) {
        boolean sound = census.stays(task) && !census.failing(task);
        boolean counts = census.healthy(task);
        boolean allowed =
                sound
                        ? excess > 0 && !isNeeded(task, counts)
                        : !counts || healthy > census.minimumHealthy();
        if (allowed) {
            excess -= sound ? 1 : 0;
            healthy -= counts ? 1 : 0;
            running -= runs(task) ? 1 : 0;
        }
        return allowed;
    }

    /** New tasks that run have not proved healthy, but are better than some that do not run yet. */
    private boolean isNeeded(Task task, boolean counts) {
        return (counts && healthy <= leastHealthy()) || (runs(task) && running <= leastHealthy());
    }

    private static boolean runs(Task task) {
        return task.last() == Status.RUNNING && !ServiceTasks.isUnhealthy(task);
    }

    /** More than the service wants it need not have, whatever its percentages say. */
    private int leastHealthy() {
        return Math.min(census.service().minimumHealthy(), census.service().desiredCount());
    }
}
