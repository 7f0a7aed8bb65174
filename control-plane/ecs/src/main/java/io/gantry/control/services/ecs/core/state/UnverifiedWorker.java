package io.gantry.control.services.ecs.core.state;

import io.gantry.common.model.IdSource;
import io.gantry.common.model.WorkerId;
import io.gantry.control.kernel.state.FeatureLevel;
import io.gantry.control.kernel.state.LostHistory;
import io.gantry.control.kernel.state.State;
import io.gantry.control.kernel.state.Table;
import io.gantry.control.kernel.state.View;
import java.util.stream.Stream;

/**
 * A worker that has not reported its tasks and volumes since a restore or a recovery. It may have some that the state
 * does not know, and only its first report can add them.
 */
public record UnverifiedWorker(WorkerId worker) {
    public static final Table<WorkerId, UnverifiedWorker> TABLE = Table.of(
            "ecs.unverifiedWorkers", UnverifiedWorker.class, UnverifiedWorker::worker, Table.Scope.INSTALLATION);

    public static boolean is(View view, WorkerId worker) {
        return view.get(TABLE, worker) != null;
    }

    /** Whether a restore may have lost the registration of an id. */
    public static boolean mayBeLost(State root, WorkerId worker) {
        long registeredAt = IdSource.millisOf(worker.high());
        return FeatureLevel.V5.isIn(root.level())
                && (LostHistory.mayCover(root, registeredAt, root.nowMillis())
                        || (root.restored() && registeredAt > root.nowMillis()))
                && root.everywhere().allMatch(region -> region.get(EcsTables.WORKERS, worker) == null);
    }

    /** Whether a worker is expected, and has yet to register. */
    public static boolean isReturning(View view, WorkerId worker) {
        return is(view, worker) && view.get(EcsTables.WORKERS, worker) == null;
    }

    /** Those that this account and region can use, and that may still report. Amazon's agent never does. */
    public static Stream<Worker> awaited(View view) {
        return view.get(TABLE)
                .values()
                .flatMap(row -> Stream.ofNullable(view.get(EcsTables.WORKERS, row.worker())))
                .filter(worker -> worker.leased() && worker.status() != Worker.Status.INACTIVE);
    }
}
