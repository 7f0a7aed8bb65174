package io.gantry.control.services.ecs.controller;

import io.gantry.common.model.IpRange;
import io.gantry.common.model.VpcNetwork;
import io.gantry.common.model.WorkerId;
import io.gantry.common.table.SortedTable;
import io.gantry.common.traffic.BalancerNode;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ec2.core.TaskInterfaces;
import io.gantry.control.services.ecs.core.schedule.HostGuarantees;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.FargatePool;
import io.gantry.control.services.ecs.core.state.Worker;
import io.gantry.control.services.elb.core.BalancerAddresses;
import io.gantry.control.services.elb.core.BalancerNodes;
import io.gantry.control.services.elb.core.BalancerNodes.Host;
import io.gantry.control.services.elb.core.ElbState;
import io.gantry.control.services.elb.core.Placement;
import io.gantry.control.services.elb.core.Placement.Node;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.LoadBalancer;

/** Places balancers on workers. Pure. */
final class BalancerPlanner {
    private static final int NODES_PER_BALANCER = 2;

    /** How long a balancer node keeps its place while its worker is disconnected. */
    static final long RECONNECT_MILLIS = 30_000;

    /** How long a replaced balancer node keeps its interface, for the requests under way. */
    static final long RETIRE_MILLIS = 30_000;

    private final State root;
    private final long nowMillis;
    private final SortedTable<WorkerId, Worker> workers;
    private final Map<WorkerId, Integer> balancerNodeCounts = new HashMap<>();

    private BalancerPlanner(State root, long nowMillis) {
        this.root = root;
        this.nowMillis = nowMillis;
        workers = ClusterState.of(root).workers();
        BalancerNodes.placements(root)
                .flatMap(placement -> placement.nodes().stream())
                .forEach(balancerNode -> balancerNodeCounts.merge(balancerNode.worker(), 1, Integer::sum));
    }

    /** The commands for all accounts and regions. */
    static List<Command> plan(State root, long nowMillis) {
        return root.level() < 2 ? List.of() : new BalancerPlanner(root, nowMillis).commands();
    }

    static boolean hostsBalancers(Worker worker) {
        return worker.status() != Worker.Status.INACTIVE && rangeOf(worker) != null;
    }

    static @Nullable IpRange rangeOf(Worker worker) {
        String range = worker.attributes().get(BalancerNode.RANGE_ATTRIBUTE);
        return range == null ? null : IpRange.ipv4Block(range);
    }

    private static String tunnelOf(Worker worker) {
        return worker.attributes().getOrDefault(VpcNetwork.TUNNEL_ATTRIBUTE, "");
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
        List<Host> added = newHosts(state, balancer, placement);
        List<Host> hosts = keptHosts(state, placement, added.size());
        hosts.addAll(added);
        boolean unchanged = hosts.equals(placement.nodes().stream()
                        .map(balancerNode -> host(balancerNode, balancerNode.retired()))
                        .toList())
                && placement.nodes().stream()
                        .allMatch(balancerNode -> BalancerNodes.isCurrent(state, balancer, balancerNode));
        return unchanged ? null : new BalancerNodes.Place(placement.balancerArn(), hosts);
    }

    /** A balancer node is retired only once enough others serve: for a draining worker, as many as there can be. */
    private List<Host> keptHosts(State state, Placement placement, int added) {
        long possible = added
                + placement.nodes().stream()
                        .filter(balancerNode -> isWanted(placement, balancerNode))
                        .count();
        List<Node> serving = placement.nodes().stream()
                .filter(balancerNode -> isWanted(placement, balancerNode) && BalancerNodes.serves(state, balancerNode))
                .limit(NODES_PER_BALANCER)
                .toList();
        var hosts = new ArrayList<Host>();
        for (Node balancerNode : placement.nodes()) {
            boolean expired = balancerNode.retired() && nowMillis >= balancerNode.retiredAtMillis() + RETIRE_MILLIS;
            Worker worker = workerOf(placement, balancerNode);
            if (worker != null && !expired) {
                int enough = HostGuarantees.rejectsBalancers(root.policy(), worker)
                        ? 1
                        : worker.status() == Worker.Status.DRAINING
                                ? Math.clamp(possible, 1, NODES_PER_BALANCER)
                                : NODES_PER_BALANCER;
                boolean replaced = serving.size() >= enough && !serving.contains(balancerNode);
                hosts.add(host(balancerNode, balancerNode.retired() || replaced));
            }
        }
        return hosts;
    }

    private List<Host> newHosts(State state, LoadBalancer balancer, Placement placement) {
        long wanted = placement.nodes().stream()
                .filter(balancerNode -> isWanted(placement, balancerNode))
                .count();
        if (wanted >= NODES_PER_BALANCER || !hasFreeAddress(state, balancer)) {
            return List.of();
        }
        List<Host> added = workers.values()
                .filter(worker -> worker.connected() && isEligible(worker))
                .filter(worker -> canHost(placement, worker) && placement.nodeOn(worker.id()) == null)
                .sorted(Comparator.comparing(worker -> balancerNodeCounts.getOrDefault(worker.id(), 0)))
                .limit(NODES_PER_BALANCER - wanted)
                .map(worker -> new Host(worker.id(), tunnelOf(worker), false))
                .toList();
        added.forEach(host -> balancerNodeCounts.merge(host.worker(), 1, Integer::sum));
        return added;
    }

    private static Host host(Node balancerNode, boolean retired) {
        return new Host(balancerNode.worker(), balancerNode.tunnel(), retired);
    }

    private static boolean hasFreeAddress(State state, LoadBalancer balancer) {
        var request = new TaskInterfaces.Request(List.of(), List.of(), false);
        return balancer.availabilityZones().stream()
                .anyMatch(zone -> TaskInterfaces.hasAddress(state, zone.subnetId(), request, null));
    }

    /** Whether a balancer node counts towards the balancer's two. */
    private boolean isWanted(Placement placement, Node balancerNode) {
        Worker worker = workerOf(placement, balancerNode);
        return worker != null
                && !balancerNode.retired()
                && isEligible(worker)
                && (worker.connected() || nowMillis < worker.disconnectedAtMillis() + RECONNECT_MILLIS);
    }

    private boolean isEligible(Worker worker) {
        return worker.status() == Worker.Status.ACTIVE && !HostGuarantees.rejectsBalancers(root.policy(), worker);
    }

    /** Null if the worker can no longer host the balancer node. */
    private @Nullable Worker workerOf(Placement placement, Node balancerNode) {
        Worker worker = workers.get(balancerNode.worker());
        return worker != null
                        && worker.status() != Worker.Status.INACTIVE
                        && canHost(placement, worker)
                        && tunnelOf(worker).equals(balancerNode.tunnel())
                ? worker
                : null;
    }

    private boolean canHost(Placement placement, Worker worker) {
        IpRange range = rangeOf(worker);
        String account = placement.region().account();
        return range != null
                && range.contains(IpRange.ipv4(placement.address()))
                && (account.equals(Objects.requireNonNull(root.realm()).account())
                        || FargatePool.admits(root, worker, account));
    }
}
