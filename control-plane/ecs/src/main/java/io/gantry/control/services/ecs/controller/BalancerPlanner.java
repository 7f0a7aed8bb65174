package io.gantry.control.services.ecs.controller;

import io.gantry.common.check.Check;
import io.gantry.common.model.IpRange;
import io.gantry.common.model.WorkerId;
import io.gantry.common.table.SortedTable;
import io.gantry.common.traffic.BalancerAddress;
import io.gantry.common.traffic.BalancerNode;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ec2.core.TaskInterfaces;
import io.gantry.control.services.ecs.core.schedule.HostGuarantees;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Worker;
import io.gantry.control.services.elb.core.BalancerAddresses;
import io.gantry.control.services.elb.core.BalancerNodes;
import io.gantry.control.services.elb.core.BalancerNodes.Host;
import io.gantry.control.services.elb.core.ElbState;
import io.gantry.control.services.elb.core.Placement;
import io.gantry.control.services.elb.core.Placement.Node;
import io.gantry.control.services.elb.core.SharedBalancers;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.LoadBalancer;

/** Places balancers on workers. Pure. */
final class BalancerPlanner {
    private static final int NODES_PER_BALANCER = 2;

    /** How long clients may still use an address that name servers no longer give. */
    private static final long WITHDRAWAL_MILLIS = 30_000;

    /** How long a replaced balancer node keeps its interface, for the requests under way. */
    static final long RETIRE_MILLIS = 30_000;

    private final State root;
    private final long nowMillis;
    private final SortedTable<WorkerId, Worker> workers;
    private final BalancerHosts candidates;
    private final Map<WorkerId, Integer> balancerNodeCounts = new HashMap<>();

    private BalancerPlanner(State root, long nowMillis) {
        this.root = root;
        this.nowMillis = nowMillis;
        workers = ClusterState.of(root).workers();
        candidates = new BalancerHosts(root, nowMillis);
        BalancerNodes.placements(root)
                .flatMap(placement -> placement.nodes().stream())
                .forEach(balancerNode -> balancerNodeCounts.merge(balancerNode.worker(), 1, Integer::sum));
    }

    /** The commands for all accounts and regions. */
    static List<Command> plan(State root, long nowMillis) {
        return new BalancerPlanner(root, nowMillis).commands();
    }

    private List<Command> commands() {
        var commands = new ArrayList<Command>();
        List<String> ranges = ranges();
        if (!ranges.isEmpty() && !ranges.equals(BalancerAddresses.ranges(root))) {
            commands.add(new BalancerAddresses.SetRanges(ranges));
        }
        for (Placement placement : BalancerNodes.placements(root).toList()) {
            State state = root.in(placement.region());
            Command place = place(state, placement);
            if (place != null) {
                commands.add(new Command.Within(placement.region(), place));
            }
        }
        return commands;
    }

    /** Parses each text once, as most workers have the same. */
    private List<String> ranges() {
        var texts = new HashSet<@Nullable String>();
        workers.forEach((_, worker) -> {
            if (worker.status() != Worker.Status.INACTIVE) {
                texts.add(worker.attributes().get(BalancerNode.RANGE_ATTRIBUTE));
            }
        });
        return texts.stream()
                .flatMap(text -> Stream.ofNullable(text == null ? null : IpRange.ipv4Block(text)))
                .map(IpRange::toString)
                .distinct()
                .sorted()
                .toList();
    }

    private @Nullable Command place(State state, Placement placement) {
        Resource<ElbState.BalancerRow> row = ElbState.BALANCERS.find(state, placement.balancerArn());
        if (row == null) {
            return null;
        }
        LoadBalancer balancer = row.model().balancer();
        List<Worker> added = newHosts(state, balancer, placement);
        List<Host> hosts = keptHosts(state, placement, countOwn(added, placement));
        added.forEach(worker -> hosts.add(new Host(worker.id(), BalancerHosts.tunnelOf(worker), false)));
        boolean unchanged = hosts.equals(placement.nodes().stream()
                        .map(balancerNode -> host(balancerNode, balancerNode.retired()))
                        .toList())
                && placement.nodes().stream()
                        .allMatch(balancerNode -> BalancerNodes.isCurrent(state, balancer, balancerNode));
        return unchanged ? null : new BalancerNodes.Place(placement.balancerArn(), hosts);
    }

    /** A balancer node is retired only once enough others serve: for a draining worker, as many as there can be. */
    private List<Host> keptHosts(State state, Placement placement, long added) {
        List<Node> wanted = wanted(placement, candidates::servesOwnAddress);
        List<Node> serving = wanted.stream()
                .filter(balancerNode -> BalancerNodes.serves(state, balancerNode))
                .limit(NODES_PER_BALANCER)
                .toList();
        var hosts = new ArrayList<Host>();
        for (Node balancerNode : placement.nodes()) {
            boolean expired = balancerNode.retired() && nowMillis >= balancerNode.retiredAtMillis() + RETIRE_MILLIS;
            Worker worker = candidates.workerOf(placement, balancerNode);
            if (worker != null && !expired) {
                int enough = HostGuarantees.rejectsBalancers(root, worker)
                        ? 1
                        : worker.status() == Worker.Status.DRAINING
                                ? Math.clamp(added + wanted.size(), 1, NODES_PER_BALANCER)
                                : NODES_PER_BALANCER;
                boolean replaced = (!candidates.servesOwnAddress(worker, placement)
                                || (serving.size() >= enough && !serving.contains(balancerNode)))
                        && (!candidates.shares(worker, placement) || isWithdrawn(state, placement, balancerNode));
                hosts.add(host(balancerNode, balancerNode.retired() || replaced));
            }
        }
        return hosts;
    }

    /** Whether a node on the addresses of its machine is to leave, and clients have had time to move to others. */
    private boolean isWithdrawn(State state, Placement placement, Node balancerNode) {
        SharedBalancers.Row row =
                Check.present(root.get(SharedBalancers.TABLE, placement.balancerArn()), placement.balancerArn());
        if (candidates.isWanted(placement, balancerNode) || nowMillis < row.withdrawnAtMillis() + WITHDRAWAL_MILLIS) {
            return false;
        }
        List<String> others = wanted(placement, candidates::shares).stream()
                .filter(other -> BalancerNodes.serves(state, other))
                .flatMap(other ->
                        BalancerAddress.in(Check.present(workers.get(other.worker()), other)
                                        .attributes())
                                .stream())
                .map(BalancerAddress::toString)
                .toList();
        return !others.isEmpty() && others.containsAll(row.addresses());
    }

    /** The balancer nodes that stay, on workers of one kind. */
    private List<Node> wanted(Placement placement, BiPredicate<Worker, Placement> kind) {
        return placement.nodes().stream()
                .filter(balancerNode -> candidates.isWanted(placement, balancerNode)
                        && kind.test(Check.present(workers.get(balancerNode.worker()), balancerNode), placement))
                .toList();
    }

    /** Each worker that shares its addresses, and as many others as the balancer's own address needs. */
    private List<Worker> newHosts(State state, LoadBalancer balancer, Placement placement) {
        Predicate<Worker> free =
                worker -> worker.connected() && candidates.isEligible(worker) && placement.nodeOn(worker.id()) == null;
        var added = new ArrayList<>(candidates.sharing().stream()
                .filter(free)
                .filter(worker -> candidates.shares(worker, placement))
                .toList());
        long missing = NODES_PER_BALANCER
                - wanted(placement, candidates::servesOwnAddress).size()
                - countOwn(added, placement);
        if (missing > 0 && placement.hasAddress()) {
            added.addAll(workers.values()
                    .filter(free)
                    .filter(worker ->
                            candidates.servesOwnAddress(worker, placement) && !candidates.shares(worker, placement))
                    .sorted(Comparator.comparing(worker -> balancerNodeCounts.getOrDefault(worker.id(), 0)))
                    .limit(missing)
                    .toList());
        }
        if (added.isEmpty() || !hasFreeAddress(state, balancer)) {
            return List.of();
        }
        added.forEach(worker -> balancerNodeCounts.merge(worker.id(), 1, Integer::sum));
        return added;
    }

    private long countOwn(List<Worker> added, Placement placement) {
        return added.stream()
                .filter(worker -> candidates.servesOwnAddress(worker, placement))
                .count();
    }

    private static Host host(Node balancerNode, boolean retired) {
        return new Host(balancerNode.worker(), balancerNode.tunnel(), retired);
    }

    private static boolean hasFreeAddress(State state, LoadBalancer balancer) {
        var request = new TaskInterfaces.Request(List.of(), List.of(), false);
        return balancer.availabilityZones().stream()
                .anyMatch(zone -> TaskInterfaces.hasAddress(state, zone.subnetId(), request, null));
    }
}
