package io.gantry.control.services.ecs.controller;

import io.gantry.common.patch.KeyedList;
import io.gantry.common.traffic.TargetReport;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Worker;
import io.gantry.control.services.elb.core.BalancerNodes;
import io.gantry.control.services.elb.core.BalancerNodes.NodeStatus;
import io.gantry.control.services.elb.core.Placement;
import io.gantry.control.services.elb.core.TargetRow;
import io.gantry.control.services.elb.core.Targets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Derives the health of targets from the reports of balancer nodes. A result counts if all connected balancer nodes
 * agree on it. One that is in error, such as one with a listener that cannot bind, counts only for the targets that it
 * has checked. Pure.
 */
final class TargetHealthPlanner {
    private TargetHealthPlanner() {}

    /**
     * The commands for all accounts and regions. Only targets are examined whose row or reports have changed.
     *
     * @param planned an earlier root state whose commands were all committed, or {@link State#EMPTY}
     */
    static List<Command> plan(State planned, State root) {
        var commands = new ArrayList<Command>();
        Map<AccountRegion, List<String>> changedRows = new HashMap<>();
        for (Placement placement : BalancerNodes.placements(root).toList()) {
            State state = root.in(placement.region());
            List<NodeStatus> voters = voters(root, placement);
            Placement old = planned.get(BalancerNodes.PLACEMENTS, placement.balancerArn());
            Set<String> keys = changedReports(old == null ? List.of() : voters(planned, old), voters);
            if (old != null) {
                keys.addAll(changedRows.computeIfAbsent(
                        placement.region(), region -> changedRows(planned.in(region), state)));
            }
            List<TargetReport> health =
                    keys.stream().flatMap(key -> change(state, voters, key)).toList();
            if (!health.isEmpty()) {
                commands.add(new Command.Within(placement.region(), new Targets.ReportHealth(health)));
            }
        }
        return commands;
    }

    private static List<NodeStatus> voters(State root, Placement placement) {
        var voters = new ArrayList<NodeStatus>();
        for (Placement.Node node : placement.nodes()) {
            Worker worker = ClusterState.of(root).workers().get(node.worker());
            NodeStatus status = root.in(placement.region()).get(BalancerNodes.STATUS, node.id());
            if (worker != null
                    && worker.status() != Worker.Status.INACTIVE
                    && BalancerHosts.offers(worker)
                    && worker.connected()
                    && !node.retired()
                    && status != null) {
                voters.add(status);
            }
        }
        return voters;
    }

    /** All reported keys if a voter has come or gone, or its error has. */
    private static Set<String> changedReports(List<NodeStatus> before, List<NodeStatus> after) {
        boolean comparable = errors(before).equals(errors(after));
        var keys = new TreeSet<String>();
        for (int i = 0; i < after.size(); i++) {
            KeyedList.of(after.get(i).targets())
                    .forEachChange(
                            comparable ? KeyedList.of(before.get(i).targets()) : KeyedList.empty(),
                            (key, _) -> keys.add(key));
        }
        return keys;
    }

    private static List<Boolean> errors(List<NodeStatus> voters) {
        return voters.stream().map(voter -> voter.error() != null).toList();
    }

    private static List<String> changedRows(State before, State after) {
        var keys = new ArrayList<String>();
        after.get(Targets.TABLE).forEachChange(before.get(Targets.TABLE), (_, row) -> {
            if (row != null) {
                keys.add(row.registrationKey());
            }
        });
        return keys;
    }

    /** The first voter's report, if the others agree and the state differs. */
    private static Stream<TargetReport> change(State state, List<NodeStatus> voters, String key) {
        return voters.stream()
                .map(voter -> voter.targets().get(key))
                .filter(Objects::nonNull)
                .limit(1)
                .filter(report -> differs(state, report))
                .filter(report -> voters.stream().allMatch(voter -> agrees(voter, report)));
    }

    private static boolean agrees(NodeStatus voter, TargetReport report) {
        TargetReport own = voter.targets().get(report.key());
        return own == null ? voter.error() != null : own.healthy() == report.healthy();
    }

    private static boolean differs(State state, TargetReport report) {
        TargetRow target = Targets.find(state, report.key());
        return target != null
                && switch (target.health()) {
                    case INITIAL -> true;
                    case HEALTHY -> !report.healthy();
                    case UNHEALTHY -> report.healthy() || !Objects.equals(target.reason(), report.reason());
                    case DRAINING -> false;
                };
    }
}
