package io.gantry.control.services.ecs.core.reconcile;

import io.gantry.control.services.ecs.core.state.AnnouncedRestart;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.DisconnectPolicy;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Worker;
import java.util.stream.Stream;

/**
 * Decides when a silent worker and its tasks are lost, for both the proposal and its validation. Only tasks that were
 * placed with a {@link DisconnectPolicy} can be lost, and only on workers that support leases; those with Amazon's
 * agent never lose any.
 */
public final class Losses {

    private Losses() {}

    /** Living tasks that a silent worker has lost, and that have not been declared so. */
    public static Stream<Task> tasks(ClusterState state, Worker worker, long silentMillis) {
        return worker.leased()
                ? state.aliveOn(worker.id()).filter(task -> isDue(state, worker, task, silentMillis))
                : Stream.empty();
    }

    /** A fenced task is killed when its lease expires, so it gains nothing from a longer wait. */
    private static boolean isDue(ClusterState state, Worker worker, Task task, long silentMillis) {
        DisconnectPolicy loss = task.loss();
        return loss != null
                && loss.afterMillis() <= silentMillis
                && !task.lost()
                && !(loss.kept()
                        && AnnouncedRestart.delaysLoss(state, worker, task.cluster(), task.service(), silentMillis));
    }

    /** Whether a silent worker as such is lost, by what its cluster says, and not declared so. */
    public static boolean isLost(ClusterState state, Worker worker, long silentMillis) {
        return isPastDelay(state, worker, silentMillis)
                && !AnnouncedRestart.delaysLoss(state, worker, worker.cluster(), null, silentMillis);
    }

    private static boolean isPastDelay(ClusterState state, Worker worker, long silentMillis) {
        long after = DisconnectPolicy.afterMillis(state, worker.cluster());
        return worker.leased() && !worker.lost() && after != DisconnectPolicy.NEVER && after <= silentMillis;
    }

    /** Whether a worker would be lost by now had it not announced a restart. */
    public static boolean isRestartOverdue(ClusterState state, Worker worker, long nowMillis) {
        return !worker.connected()
                && AnnouncedRestart.isInProgress(state.state(), worker)
                && isPastDelay(state, worker, nowMillis - worker.disconnectedAtMillis());
    }

    /** Whether there is anything to declare. */
    public static boolean isDue(ClusterState state, Worker worker, long silentMillis) {
        return isLost(state, worker, silentMillis)
                || tasks(state, worker, silentMillis).findAny().isPresent();
    }
}
