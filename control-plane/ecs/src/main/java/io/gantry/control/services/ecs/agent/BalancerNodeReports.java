package io.gantry.control.services.ecs.agent;

import io.gantry.common.model.WorkerId;
import io.gantry.common.traffic.BalancerNodeReport;
import io.gantry.common.traffic.TargetReport;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.elb.core.BalancerNodes;
import io.gantry.control.services.elb.core.BalancerNodes.NodeStatus;
import io.gantry.control.services.elb.core.Placement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Stores what a worker reports about its balancer nodes. Only differences enter the log, one batch at a time. Called on
 * the session's timers.
 */
final class BalancerNodeReports {
    private static final Duration RETRY = Duration.ofSeconds(1);

    private final WorkerId worker;
    private final SessionContext context;
    private @Nullable List<BalancerNodeReport> pending;
    private boolean busy;
    private boolean closed;

    BalancerNodeReports(WorkerId worker, SessionContext context) {
        this.worker = worker;
        this.context = context;
    }

    void received(List<BalancerNodeReport> reports) {
        pending = reports;
        if (!busy) {
            store();
        }
    }

    void close() {
        closed = true;
    }

    /** Catches up first, as differences to a stale state would leave old results in place. */
    private void store() {
        List<BalancerNodeReport> reports = pending;
        pending = null;
        busy = reports != null && !closed;
        if (reports != null && !closed) {
            var _ = context.replica()
                    .catchUp()
                    .whenComplete((_, failure) -> context.timers().run(() -> submit(reports, failure == null)));
        }
    }

    private void submit(List<BalancerNodeReport> reports, boolean caughtUp) {
        if (!caughtUp || closed) {
            retry(reports);
            return;
        }
        State root = context.replica().state();
        var _ = CompletableFuture.allOf(BalancerNodes.placements(root)
                        .flatMap(placement -> commands(root, placement, reports))
                        .map(context.commands()::submit)
                        .toArray(CompletableFuture<?>[]::new))
                .whenComplete(
                        (_, failure) -> context.timers().run(failure == null ? this::store : () -> retry(reports)));
    }

    private void retry(List<BalancerNodeReport> reports) {
        pending = pending == null ? reports : pending;
        context.timers().after(RETRY, this::store);
    }

    /** Ignores reports about balancer nodes of other workers. */
    private Stream<Command> commands(State root, Placement placement, List<BalancerNodeReport> reports) {
        Placement.Node balancerNode = placement.nodeOn(worker);
        if (balancerNode == null) {
            return Stream.empty();
        }
        NodeStatus stored = root.in(placement.region()).get(BalancerNodes.STATUS, balancerNode.id());
        return reports.stream()
                .filter(report -> report.id().equals(balancerNode.id()))
                .limit(1)
                .flatMap(report -> Stream.ofNullable(difference(stored, report)))
                .map(command -> new Command.Within(placement.region(), command));
    }

    private static @Nullable Command difference(@Nullable NodeStatus stored, BalancerNodeReport report) {
        Map<String, TargetReport> known = stored == null ? Map.of() : stored.targets();
        List<TargetReport> changed = report.targets().stream()
                .filter(target -> !target.equals(known.get(target.key())))
                .toList();
        var removed = new TreeSet<>(known.keySet());
        report.targets().forEach(target -> removed.remove(target.key()));
        boolean unchanged = stored != null
                && Objects.equals(stored.error(), report.error())
                && changed.isEmpty()
                && removed.isEmpty();
        return unchanged
                ? null
                : new BalancerNodes.ReportNode(report.id(), report.error(), changed, List.copyOf(removed));
    }
}
