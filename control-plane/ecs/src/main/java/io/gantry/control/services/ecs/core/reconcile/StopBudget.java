package io.gantry.control.services.ecs.core.reconcile;

import io.gantry.control.kernel.state.FeatureLevel.Feature;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.Task;

/**
 * Decides which tasks a service may stop without falling below its healthy minimum, one task at a time, for both
 * planning and validation.
 */
public final class StopBudget {
    private final ServiceTasks serviceTasks;
    private final HealthyMinimum minimum;
    private int spareAcrossLanes;
    private int running;
    private int excess;

    public StopBudget(ClusterState state, ServiceTasks serviceTasks) {
        this.serviceTasks = serviceTasks;
        this.minimum = new HealthyMinimum(serviceTasks);
        this.spareAcrossLanes = spareAcrossLanes(state, serviceTasks);
        this.running =
                Math.toIntExact(serviceTasks.all().filter(ServiceTasks::runs).count());
        this.excess = serviceTasks.excess();
    }

    /** A revision that a deployment by stages removes keeps the healthy tasks that the service needs. */
    static int spareAcrossLanes(ClusterState state, ServiceTasks lane) {
        Service service = lane.service();
        boolean removed = lane.has(Feature.HEALTHY_MINIMUM_ACROSS_REVISIONS)
                && service.course().staged()
                && service.desiredCount() == 0;
        Service whole = removed && lane.alive() > 0 ? state.services().get(service.key()) : null;
        if (whole == null) {
            return Integer.MAX_VALUE;
        }
        var all = ServiceTasks.of(state, whole, state.aliveOf(whole.key()), state.workers()::get, lane.nowMillis());
        return all.healthy() - all.minimumHealthy();
    }

    /** Whether the task may be stopped; if so, it counts as stopped from now on. */
    public boolean allows(Task task) {
        return !serviceTasks.isProtected(task) && affords(task);
    }

    /** As {@link #allows}, if nothing were protected. */
    boolean affords(Task task) {
        boolean viable = serviceTasks.stays(task) && !serviceTasks.failing(task);
        boolean counts = serviceTasks.healthy(task);
        boolean allowed = (viable ? excess > 0 && !isNeeded(task, counts) : minimum.canSpare(task))
                && (!counts || spareAcrossLanes > 0);
        if (allowed) {
            excess -= viable ? 1 : 0;
            spareAcrossLanes -= counts ? 1 : 0;
            running -= ServiceTasks.runs(task) ? 1 : 0;
            minimum.stopped(task);
        }
        return allowed;
    }

    /** New tasks that run have not proved healthy, but are better than some that do not run yet. */
    private boolean isNeeded(Task task, boolean counts) {
        return (counts && minimum.healthy() <= minHealthy())
                || (ServiceTasks.runs(task) && running <= minHealthy())
                || minimum.wouldBeReplaced(task);
    }

    /** More than the service wants it need not have, whatever its percentages say. */
    private int minHealthy() {
        return Math.min(
                serviceTasks.service().minimumHealthy(), serviceTasks.service().desiredCount());
    }
}
