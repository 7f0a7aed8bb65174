package io.gantry.control.services.ecs.core.reconcile;

import io.gantry.common.acs.WorkerRestart;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.DisconnectPolicy;
import io.gantry.control.services.ecs.core.state.Fencing;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Worker;
import java.util.stream.Stream;

/**
 * What is lost with a worker of which nothing has been heard for some time. Both the proposal and
 * its judgement ask it. Only tasks that were placed as such can be lost, and only on workers that
 * end by themselves what they hold no lease for: those of Amazon's agent never lose any.
 */
public final class Losses {

    private static final long MAX_RESTART_MILLIS = 5 * 60_000;

    private Losses() {}

    /** Living tasks that a silent worker has lost, and that have not been declared so. */
    public static Stream<Task> tasks(ClusterState state, Worker worker, long silentMillis) {
        return worker.leased()
                ? state.aliveOn(worker.id()).filter(task -> isDue(task, silentMillis))
                : Stream.empty();
    }

    private static boolean isDue(Task task, long silentMillis) {
        DisconnectPolicy loss = task.loss();
        return loss != null && loss.afterMillis() <= silentMillis && !task.lost();
    }

    /** Whether a silent worker as such is lost, by what its cluster says, and not declared so. */
    public static boolean isLost(ClusterState state, Worker worker, long silentMillis) {
        long after = DisconnectPolicy.afterMillis(state, worker.cluster());
        return worker.leased()
                && !worker.lost()
                && after != DisconnectPolicy.NEVER
                && after <= silentMillis;
    }

    /**
     * Whether a worker that announced a restart gets more time. It does not once a fenced task is
     * due, because that task has been killed and needs a replacement, nor once a task is due whose
     * tag sets its own delay.
     */
    public static boolean awaitsRestart(ClusterState state, Worker worker, long silentMillis) {

        return silentMillis < MAX_RESTART_MILLIS
                && tasks(state, worker, silentMillis)
                        .noneMatch(
                                task ->
                                        (task.loss() != null && task.loss().wantsLease())
                                                || Fencing.hasOwnDelay(state.state(), task));
    }

    /** Whether a worker would be lost by now had it not announced a restart. */
    public static boolean isRestartOverdue(ClusterState state, Worker worker, long nowMillis) {
        return !worker.connected()
                && worker.attributes().containsKey(WorkerRestart.ATTRIBUTE)
                && isLost(state, worker, nowMillis - worker.disconnectedAtMillis());
    }

    /** Whether there is anything to declare. */
    public static boolean isDue(ClusterState state, Worker worker, long silentMillis) {
        return isLost(state, worker, silentMillis)
                || tasks(state, worker, silentMillis).findAny().isPresent();
    }
}
