package io.gantry.control.services.ecs.core.reconcile;

import io.gantry.common.model.IdSource;
import io.gantry.common.model.TaskId;
import io.gantry.common.model.WorkerId;
import io.gantry.control.services.ecs.core.capacity.Capacity;
import io.gantry.control.services.ecs.core.capacity.Platform;
import io.gantry.control.services.ecs.core.command.DaemonCommand.AdvanceDaemon;
import io.gantry.control.services.ecs.core.command.TaskCommand.Start;
import io.gantry.control.services.ecs.core.schedule.ManagedNeed;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.ManagedDaemon;
import io.gantry.control.services.ecs.core.state.ManagedDeployment;
import io.gantry.control.services.ecs.core.state.Provision;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.TaskDefinitionRow;
import io.gantry.control.services.ecs.core.state.Worker;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Plans the next step of a managed daemon. The leader proposes the step and generates its task ids; apply computes the
 * step again from its own state.
 *
 * <p>Container instances that run an earlier revision are drained in batches of the deployment's drain percentage. Once
 * the service tasks have left an instance, or after {@link #DRAIN_TIMEOUT_MILLIS}, the daemon's task is replaced. When
 * the new task is stable, the instance becomes active again, because nothing replaces old instances with new ones. An
 * instance whose daemon task has stopped by itself is likewise drained until the task runs again.
 */
public final class ManagedPlan {
    /**
     * How long service tasks get to leave a draining container instance. Those that cannot leave keep running there.
     */
    public static final long DRAIN_TIMEOUT_MILLIS = 60_000;

    /** How long a task without health checks must run to count as stable. */
    public static final long MIN_UPTIME_MILLIS = 10_000;

    private ManagedPlan() {}

    /** The change to the ongoing deployment. */
    public enum Transition {
        NONE,
        /** A step begins. */
        WORK,
        /** The step is done, and its bake time begins. */
        BAKE,
        /** All is done. */
        COMPLETE
    }

    /**
     * The actions of one step.
     *
     * @param starts container instances that get a task, and the provider each belongs to
     * @param stops tasks that go
     * @param unhealthy tasks that go because of their health checks
     * @param drains container instances to be drained
     * @param releases container instances that may be used again
     * @param note what keeps the daemon from its goal, or null
     */
    public record Step(
            Map<WorkerId, String> starts,
            List<TaskId> stops,
            List<TaskId> unhealthy,
            List<WorkerId> drains,
            List<WorkerId> releases,
            Transition transition,
            @Nullable String note) {
        public Step {
            starts = new TreeMap<>(starts);
            stops = List.copyOf(stops);
            unhealthy = List.copyOf(unhealthy);
            drains = List.copyOf(drains);
            releases = List.copyOf(releases);
        }

        private boolean isNothing() {
            return starts.isEmpty()
                    && stops.isEmpty()
                    && unhealthy.isEmpty()
                    && drains.isEmpty()
                    && releases.isEmpty()
                    && transition == Transition.NONE;
        }
    }

    /** Null when there is nothing to do now. */
    public static @Nullable AdvanceDaemon next(ClusterState state, ManagedDaemon daemon, IdSource ids) {
        ManagedNeed need = ManagedNeed.of(state, daemon);
        if (need == null) {
            return null;
        }
        Step step = step(state, need, state.nowMillis());
        ManagedDeployment deployment = state.managed().ongoing(daemon);
        boolean news = deployment != null
                && deployment.rollback() == null
                && !Objects.equals(step.note(), deployment.reason());
        if (step.isNothing() && !news) {
            return null;
        }
        return new AdvanceDaemon(daemon.key(), daemon.version(), starts(step, need.definition(), ids));
    }

    private static List<Start> starts(Step step, TaskDefinitionRow definition, IdSource ids) {
        return step.starts().entrySet().stream()
                .limit(Reconciler.MAX_STARTS)
                .map(each -> new Start(
                        ids.task(), each.getKey(), Launches.containers(definition, ids), provision(each.getValue())))
                .toList();
    }

    private static Provision provision(String provider) {
        return new Provision(provider, Platform.of(Capacity.launchTypeOf(provider), null), false);
    }

    /** The step of a daemon in a state, at a time that may be later. */
    public static Step step(ClusterState state, ManagedNeed need, long nowMillis) {
        var planner = new DaemonInstancePlanner(state, need, nowMillis);
        state.eachWorkerOf(need.daemon().key().cluster(), planner::reconcile);
        ManagedDeployment deployment = state.managed().ongoing(need.daemon());
        Transition turn = deployment == null ? Transition.NONE : transition(deployment, planner, nowMillis);
        List<WorkerId> drains =
                planner.isBusy() || need.daemon().stalled() || (deployment != null && turn != Transition.WORK)
                        ? List.of()
                        : planner.nextBatch();
        return new Step(
                planner.starts(),
                planner.stops(),
                planner.unhealthy(),
                drains,
                planner.releases(),
                turn,
                planner.note());
    }

    private static Transition transition(ManagedDeployment deployment, DaemonInstancePlanner planner, long nowMillis) {
        long bakeUntil = deployment.bakeUntilMillis();
        if (planner.isBusy()) {
            return bakeUntil == 0 ? Transition.NONE : Transition.WORK;
        }
        if (bakeUntil == 0) {
            return Transition.BAKE;
        }
        if (nowMillis < bakeUntil) {
            return Transition.NONE;
        }
        return planner.isDone() ? Transition.COMPLETE : Transition.WORK;
    }

    /** Whether a task runs and passes its health checks or, without any, has run long enough. */
    public static boolean isStable(Task task, long nowMillis) {
        long started = task.times().startedAt();
        return task.wanted()
                && task.last() == Task.Status.RUNNING
                && task.passing()
                && (task.checked() || started + MIN_UPTIME_MILLIS <= nowMillis);
    }

    /** Whether a worker has tasks that draining moves to others. */
    static boolean hasMovable(ClusterState state, Worker worker) {
        return state.aliveOn(worker.id())
                .anyMatch(task -> task.service() != null
                        && !task.service().isDaemon()
                        && state.daemons().get(task.service()) == null);
    }

    /** Whether a worker has tasks of others than managed daemons, which go before those. */
    static boolean hasOthers(ClusterState state, Worker worker) {
        return state.aliveOn(worker.id())
                .anyMatch(task -> task.service() == null || !task.service().isDaemon());
    }
}
