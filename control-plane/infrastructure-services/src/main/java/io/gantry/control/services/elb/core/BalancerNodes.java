package io.gantry.control.services.elb.core;

import io.gantry.common.model.WorkerId;
import io.gantry.common.patch.KeyedList;
import io.gantry.common.traffic.TargetReport;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.FeatureLevel;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Schema;
import io.gantry.control.kernel.state.Table;
import io.gantry.control.kernel.state.Tx;
import io.gantry.control.kernel.state.View;
import io.gantry.control.services.ec2.core.TaskInterface;
import io.gantry.control.services.ec2.core.TaskInterfaces;
import io.gantry.control.services.ec2.core.VpcRows;
import io.gantry.control.services.elb.core.Placement.Node;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.AvailabilityZone;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.LoadBalancer;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.LoadBalancerState;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.LoadBalancerStateEnum;

/** Stores the nodes of balancers, with their network interfaces and what they last reported. */
public final class BalancerNodes {
    /** The placements of all accounts and regions. */
    public static final Table<String, Placement> PLACEMENTS =
            Table.of("elb.placements", Placement.class, Placement::balancerArn, Table.Scope.INSTALLATION);

    /** By node id; a node has a row once its data plane has reported. */
    public static final Table<String, NodeStatus> STATUS =
            Table.of("elb.nodeStatus", NodeStatus.class, NodeStatus::nodeId);

    /**
     * What a node last reported.
     *
     * @param error why it does not serve all listeners; null if it does
     * @param targets by registration key; versions share their structure, so comparing two takes time for the change
     */
    public record NodeStatus(String nodeId, @Nullable String error, Map<String, TargetReport> targets) {
        public NodeStatus {
            targets = KeyedList.of(targets).asMap();
        }
    }

    /** A worker that is to have a node. */
    public record Host(WorkerId worker, String tunnel, boolean retired) {}

    /** Gives a balancer exactly these nodes, each with an interface that fits the balancer. */
    public record Place(String balancerArn, List<Host> hosts) implements Command {}

    /** Updates a {@link NodeStatus}; {@code removed} has registration keys. */
    public record ReportNode(String nodeId, @Nullable String error, List<TargetReport> changed, List<String> removed)
            implements Command {}

    private BalancerNodes() {}

    static void declare(Schema.Builder schema) {
        schema.tables(PLACEMENTS, STATUS)
                .command("elb.place", FeatureLevel.V2, Place.class, BalancerNodes::place)
                .command("elb.reportNode", FeatureLevel.V2, ReportNode.class, BalancerNodes::report);
    }

    public static Stream<Placement> placements(View view) {
        return view.get(PLACEMENTS).streamFrom("").map(Map.Entry::getValue);
    }

    /** Whether a node's data plane last reported that it serves. */
    public static boolean serves(View view, Node node) {
        NodeStatus status = view.get(STATUS, node.id());
        return !node.retired() && status != null && status.error() == null;
    }

    /** The state of a balancer: active while a node serves it, else with the reason. */
    public static LoadBalancerState state(View view, String balancerArn) {
        Placement placement = view.get(PLACEMENTS, balancerArn);
        List<Node> nodes = placement == null ? List.of() : placement.nodes();
        LoadBalancerState.Builder state = LoadBalancerState.builder();
        if (nodes.stream().anyMatch(node -> serves(view, node))) {
            List<String> problems = SharedBalancers.problems(view, balancerArn);
            return state.code(LoadBalancerStateEnum.ACTIVE)
                    .reason(problems.isEmpty() ? null : String.join(". ", problems))
                    .build();
        }
        for (Node node : nodes) {
            NodeStatus status = view.get(STATUS, node.id());
            if (status != null && status.error() != null) {
                return state.code(LoadBalancerStateEnum.ACTIVE_IMPAIRED)
                        .reason("Worker " + node.worker() + ": " + status.error())
                        .build();
            }
        }
        return state.code(LoadBalancerStateEnum.PROVISIONING)
                .reason(
                        nodes.isEmpty()
                                ? "The load balancer needs a free address in one of its subnets, and a connected worker that has awsvpc turned on and the load balancer's address in its balancer-range. For an internet-facing one, balancer-addresses will do, on a worker that admits its account. A range outside the loopback needs a worker that runs as root, and gantry status names the workers that lack WireGuard or a tool for security groups"
                                : "The data plane is starting")
                .build();
    }

    /** Whether a node's interface has the balancer's security groups and one of its subnets. */
    public static boolean isCurrent(View view, LoadBalancer balancer, Node node) {
        TaskInterface eni = TaskInterfaces.of(view, node.id());
        return eni != null
                && subnets(balancer).contains(eni.subnetId())
                && eni.groups().equals(groups(balancer));
    }

    private static List<String> subnets(LoadBalancer balancer) {
        return balancer.availabilityZones().stream()
                .map(AvailabilityZone::subnetId)
                .toList();
    }

    private static List<String> groups(LoadBalancer balancer) {
        return balancer.securityGroups().isEmpty()
                ? List.of(VpcRows.defaultGroupId(balancer.vpcId()))
                : balancer.securityGroups().stream().distinct().toList();
    }

    private static Reply place(Tx tx, Place command) {
        Placement placement = tx.get(PLACEMENTS, command.balancerArn());
        Resource<ElbState.BalancerRow> row = ElbState.BALANCERS.find(tx, command.balancerArn());
        if (placement == null || row == null) {
            return ElbState.BALANCERS.notFound(command.balancerArn());
        }
        LoadBalancer balancer = row.model().balancer();
        var nodes = new ArrayList<Node>();
        for (Node node : placement.nodes()) {
            Node kept = keep(tx, balancer, node, command.hosts());
            if (kept == null) {
                release(tx, node);
            } else {
                nodes.add(kept);
            }
        }
        for (Host host : command.hosts()) {
            if (!host.retired()
                    && nodes.stream().noneMatch(node -> node.worker().equals(host.worker()))) {
                var node = new Node("elb-" + tx.sequence() + '-' + host.worker(), host.worker(), host.tunnel(), 0);
                if (attach(tx, balancer, node, nodes)) {
                    nodes.add(node);
                }
            }
        }
        tx.put(
                PLACEMENTS,
                new Placement(placement.balancerArn(), placement.region(), placement.address(), List.copyOf(nodes)));
        return Reply.DONE;
    }

    /** Updates a node and its security groups; null if it must be removed or replaced. */
    private static @Nullable Node keep(Tx tx, LoadBalancer balancer, Node node, List<Host> hosts) {
        boolean retired = hosts.contains(new Host(node.worker(), node.tunnel(), true));
        TaskInterface eni = TaskInterfaces.of(tx, node.id());
        if (eni == null
                || !subnets(balancer).contains(eni.subnetId())
                || !(retired || hosts.contains(new Host(node.worker(), node.tunnel(), false)))) {
            return null;
        }
        if (!eni.groups().equals(groups(balancer))) {
            TaskInterfaces.setGroups(tx, eni, groups(balancer));
        }
        return retired == node.retired()
                ? node
                : new Node(node.id(), node.worker(), node.tunnel(), retired ? tx.nowMillis() : 0);
    }

    /** Prefers a subnet that has none of the other nodes. */
    private static boolean attach(Tx tx, LoadBalancer balancer, Node node, List<Node> others) {
        List<String> used = others.stream()
                .map(other -> TaskInterfaces.of(tx, other.id()))
                .filter(Objects::nonNull)
                .map(TaskInterface::subnetId)
                .toList();
        var request = new TaskInterfaces.Request(subnets(balancer), groups(balancer), false);
        for (String subnet : request.subnets().stream()
                .sorted(Comparator.comparing(used::contains))
                .toList()) {
            if (TaskInterfaces.attach(tx, node.id(), subnet, request, node.tunnel(), null) != null) {
                return true;
            }
        }
        return false;
    }

    static void release(Tx tx, Node node) {
        TaskInterfaces.release(tx, node.id());
        tx.remove(STATUS, node.id());
    }

    private static Reply report(Tx tx, ReportNode command) {
        if (TaskInterfaces.of(tx, command.nodeId()) != null) {
            NodeStatus old = tx.get(STATUS, command.nodeId());
            KeyedList<TargetReport> targets = old == null ? KeyedList.empty() : KeyedList.of(old.targets());
            for (String key : command.removed()) {
                targets = targets.without(key);
            }
            for (TargetReport report : command.changed()) {
                targets = targets.with(report.key(), report);
            }
            tx.put(STATUS, new NodeStatus(command.nodeId(), command.error(), targets.asMap()));
            if (tx.actsEarly()) {
                command.changed().stream()
                        .filter(TargetReport::saysIdle)
                        .forEach(report -> endDrainIfIdle(tx, report.key()));
            }
        }
        return Reply.DONE;
    }

    /** A balancer node that is silent has reported nothing, so the deregistration delay applies. */
    private static void endDrainIfIdle(Tx tx, String key) {
        TargetRow target = Targets.find(tx, key);
        if (target == null || target.health() != TargetRow.Health.DRAINING) {
            return;
        }
        boolean idle = ElbState.balancersOf(tx, target.groupArn()).stream()
                .flatMap(arn -> Stream.ofNullable(tx.get(PLACEMENTS, arn)))
                .flatMap(placement -> placement.nodes().stream())
                .allMatch(node -> {
                    NodeStatus status = tx.get(STATUS, node.id());
                    TargetReport report =
                            status == null ? null : status.targets().get(key);
                    return report != null && report.saysIdle();
                });
        if (idle) {
            Targets.remove(tx, target);
        }
    }
}
