package io.gantry.control.services.ecs.agent;

import io.gantry.common.acs.AcsMessage.GantryFaultMessage;
import io.gantry.common.acs.AcsMessage.GantryFaultStatusMessage;
import io.gantry.common.fault.DesiredFault;
import io.gantry.common.fault.FaultSpec;
import io.gantry.common.fault.FaultStatus;
import io.gantry.common.model.WorkerId;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ecs.core.state.Worker;
import io.gantry.control.services.ecs.core.state.WorkerFaults;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Tells a worker its faults, and stores its reports. Called on the session's timers. */
@NullMarked
final class FaultUpdates {
    private static final int MAX_REASON_LENGTH = 400;

    private record Order(String id, FaultSpec spec, boolean cancelled) {}

    private final WorkerId worker;
    private final SessionContext context;
    private State seen = State.EMPTY;
    private @Nullable List<Order> sent;

    FaultUpdates(WorkerId worker, SessionContext context) {
        this.worker = worker;
        this.context = context;
    }

    static boolean changed(State before, State after) {
        return RegionChange.any(before, after, (old, now) -> now.differsFrom(old, WorkerFaults.TABLE));
    }

    /** The message to send; null if the worker is up to date or has no use for it. */
    @Nullable GantryFaultMessage next(State root, Worker row) {
        if (!row.attributes().containsKey(GantryFaultMessage.CAPABILITY)) {
            return null;
        }
        boolean stale = sent == null || changed(seen, root);
        seen = root;
        if (!stale) {
            return null;
        }
        List<WorkerFaults.Row> faults =
                regions(root).flatMap(state -> WorkerFaults.of(state, worker)).toList();
        List<Order> orders = faults.stream()
                .map(fault -> new Order(fault.id(), fault.spec(), fault.cancelled()))
                .toList();
        if (orders.equals(sent)) {
            return null;
        }
        sent = orders;
        long now = Math.max(context.clock().nowMillis(), root.nowMillis());
        return new GantryFaultMessage(faults.stream()
                .map(fault -> new DesiredFault(
                        fault.id(),
                        fault.taskArn(),
                        fault.spec(),
                        fault.isWanted(now) && !fault.isOver() ? fault.endMillis() - now : 0))
                .toList());
    }

    /** The worker repeats its reports, so a failure needs no retry. */
    void received(GantryFaultStatusMessage report) {
        regions(context.root().state()).forEach(state -> {
            List<FaultStatus> news = report.faults().stream()
                    .map(FaultUpdates::shortened)
                    .filter(status -> WorkerFaults.isNew(state, worker, status))
                    .toList();
            if (!news.isEmpty()) {
                var _ = context.rootCommands()
                        .submit(new Command.Within(
                                RegionChange.regionOf(state), new WorkerFaults.ReportFaults(worker, news)));
            }
        });
    }

    private static FaultStatus shortened(FaultStatus status) {
        String reason = status.reason();
        return reason == null || reason.length() <= MAX_REASON_LENGTH
                ? status
                : new FaultStatus(status.id(), status.state(), reason.substring(0, MAX_REASON_LENGTH));
    }

    /** Only a worker of the home account and region runs the tasks of others. */
    private Stream<State> regions(State root) {
        return context.region() == null ? root.everywhere() : Stream.of(context.select(root));
    }
}
