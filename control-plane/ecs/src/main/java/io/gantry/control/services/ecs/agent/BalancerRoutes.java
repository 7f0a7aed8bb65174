package io.gantry.control.services.ecs.agent;

import io.gantry.common.model.VpcNetwork;
import io.gantry.common.patch.KeyedList;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Worker;
import io.gantry.control.services.elb.core.BalancerNodes;
import io.gantry.control.services.elb.core.ElbState;
import io.gantry.control.services.elb.core.Placement;
import io.gantry.control.services.elb.core.Placement.Node;
import java.util.ArrayList;
import java.util.List;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.LoadBalancer;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.LoadBalancerSchemeEnum;

/** Derives where the tasks of a VPC reach load balancers. Pure. */
final class BalancerRoutes {
    private BalancerRoutes() {}

    /** Whether the balancer nodes that get new connections differ between two root states. */
    static boolean changed(State before, State after) {
        return BalancerNodes.placements(after)
                .anyMatch(placement -> !available(before, placement).equals(available(after, placement)));
    }

    /** A VPC's own balancers, and the internal ones of other VPCs as unreachable, unless they are its peers. */
    static List<VpcNetwork.Balancer> of(State root, VpcNetwork vpc) {
        var routes = new ArrayList<VpcNetwork.Balancer>();
        for (Placement placement : BalancerNodes.placements(root).toList()) {
            var row = ElbState.BALANCERS.find(root.in(placement.region()), placement.balancerArn());
            if (row == null || !placement.hasAddress()) {
                continue;
            }
            LoadBalancer balancer = row.model().balancer();
            boolean own = balancer.vpcId().equals(vpc.id());
            if (own || balancer.scheme() == LoadBalancerSchemeEnum.INTERNAL) {
                boolean reachable = own
                        || vpc.peerings().stream().anyMatch(peer -> peer.vpcId().equals(balancer.vpcId()));
                routes.add(new VpcNetwork.Balancer(
                        placement.address(),
                        reachable ? available(root, placement) : List.of(),
                        own && balancer.securityGroups().isEmpty()));
            }
        }
        return KeyedList.of(routes, VpcNetwork.Balancer::address);
    }

    /** The ids of the balancer nodes that serve on a connected worker; if there is none, of all that stay. */
    private static List<String> available(State root, Placement placement) {
        State state = root.in(placement.region());
        List<String> serving = placement.nodes().stream()
                .filter(balancerNode -> BalancerNodes.serves(state, balancerNode) && isConnected(root, balancerNode))
                .map(Node::id)
                .toList();
        return serving.isEmpty()
                ? placement.nodes().stream()
                        .filter(balancerNode -> !balancerNode.retired())
                        .map(Node::id)
                        .toList()
                : serving;
    }

    private static boolean isConnected(State root, Node balancerNode) {
        Worker worker = ClusterState.of(root).workers().get(balancerNode.worker());
        return worker != null && worker.connected();
    }
}
