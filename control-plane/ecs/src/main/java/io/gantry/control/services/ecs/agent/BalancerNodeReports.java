package io.gantry.control.services.ecs.agent;

import io.gantry.common.acs.AcsMessage.GantryBalancerMessage;
import io.gantry.common.acs.AcsMessage.GantryBalancerPatchMessage;
import io.gantry.common.model.WorkerId;
import io.gantry.common.patch.KeyedList;
import io.gantry.common.patch.MergePatch;
import io.gantry.common.traffic.BalancerNodeReport;
import io.gantry.common.traffic.TargetReport;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.elb.core.BalancerNodes;
import io.gantry.control.services.elb.core.BalancerNodes.NodeStatus;
import io.gantry.control.services.elb.core.Placement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores what a worker reports about its balancer nodes. Only differences enter the log, one batch at a time. Called on
 * the session's timers.
 */
final class BalancerNodeReports {
    private static final Logger log = LoggerFactory.getLogger(BalancerNodeReports.class);
    private static final Duration RETRY = Duration.ofSeconds(1);

    private record Stored(AccountRegion region, BalancerNodeReport report) {}

    private final WorkerId worker;
    private final SessionContext context;

    /**
     * What has been submitted since the last whole status, by balancer node. The others are compared with their rows.
     */
    private final Map<String, Stored> stored = new HashMap<>();

    private @Nullable GantryBalancerMessage latest;
    private boolean pending;
    private boolean busy;
    private boolean closed;

    BalancerNodeReports(WorkerId worker, SessionContext context) {
        this.worker = worker;
        this.context = context;
    }

    void received(GantryBalancerMessage status) {
        stored.clear();
        update(status.keyed());
    }

    /** After a malformed patch, only a whole status counts. */
    void received(GantryBalancerPatchMessage patch) {
        GantryBalancerMessage next = latest;
        if (next == null) {
            return;
        }
        try {
            for (String piece : patch.pieces()) {
                next = MergePatch.apply(next, piece, GantryBalancerMessage.class);
            }
        } catch (IllegalArgumentException malformed) {
            log.atWarn().addKeyValue("worker", worker).setCause(malformed).log("status of balancer nodes ignored");
            latest = null;
            return;
        }
        update(next);
    }

    private void update(GantryBalancerMessage status) {
        latest = status;
        pending = true;
        if (!busy) {
            store();
        }
    }

    void close() {
        closed = true;
    }

    /** Catches up first, as differences to a stale state would leave old results in place. */
    private void store() {
        busy = pending && !closed;
        if (busy) {
            var _ = context.replica()
                    .catchUp()
                    .whenComplete((_, failure) -> context.timers().run(failure == null ? this::submit : this::retry));
        }
    }

    private void submit() {
        pending = false;
        List<BalancerNodeReport> reports = latest == null || closed ? List.of() : latest.nodes();
        var _ = CompletableFuture.allOf(commands(reports).stream()
                        .map(context.commands()::submit)
                        .toArray(CompletableFuture<?>[]::new))
                .whenComplete((_, failure) -> context.timers().run(failure == null ? this::store : this::retry));
    }

    private void retry() {
        pending = true;
        stored.clear();
        context.timers().after(RETRY, this::store);
    }

    /** Ignores reports about balancer nodes of other workers. */
    private List<Command> commands(List<BalancerNodeReport> reports) {
        State root = context.replica().state();
        Map<String, AccountRegion> regions =
                reports.stream().allMatch(report -> stored.containsKey(report.id())) ? Map.of() : regions(root);
        var commands = new ArrayList<Command>();
        for (BalancerNodeReport report : reports) {
            Stored known = stored.get(report.id());
            AccountRegion region = known == null ? regions.get(report.id()) : known.region();
            if (region != null) {
                Command command = difference(known == null ? row(root, region, report.id()) : known.report(), report);
                stored.put(report.id(), new Stored(region, report));
                if (command != null) {
                    commands.add(new Command.Within(region, command));
                }
            }
        }
        return commands;
    }

    /** By the ids of the worker's balancer nodes. */
    private Map<String, AccountRegion> regions(State root) {
        var regions = new HashMap<String, AccountRegion>();
        BalancerNodes.placements(root).forEach(placement -> {
            Placement.Node balancerNode = placement.nodeOn(worker);
            if (balancerNode != null) {
                regions.put(balancerNode.id(), placement.region());
            }
        });
        return regions;
    }

    private static @Nullable BalancerNodeReport row(State root, AccountRegion region, String id) {
        NodeStatus status = root.in(region).get(BalancerNodes.STATUS, id);
        return status == null ? null : new BalancerNodeReport(id, status.error(), KeyedList.of(status.targets()));
    }

    private static @Nullable Command difference(@Nullable BalancerNodeReport before, BalancerNodeReport report) {
        KeyedList.Difference<TargetReport> change =
                KeyedList.difference(before == null ? List.of() : before.targets(), report.targets());
        var removed = new TreeSet<String>();
        change.removed().forEach(target -> removed.add(target.key()));
        change.added().forEach(target -> removed.remove(target.key()));
        return before != null && Objects.equals(before.error(), report.error()) && change.isEmpty()
                ? null
                : new BalancerNodes.ReportNode(
                        report.id(), report.error(), List.copyOf(change.added()), List.copyOf(removed));
    }
}
