package io.gantry.control.services.ecs.agent;

import io.gantry.common.model.VpcNetwork;
import io.gantry.common.model.WorkerId;
import io.gantry.common.traffic.BalancerConfig;
import io.gantry.common.traffic.BalancerNode;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ec2.core.TaskInterfaces;
import io.gantry.control.services.elb.core.BalancerConfigs;
import io.gantry.control.services.elb.core.BalancerNodes;
import io.gantry.control.services.elb.core.ElbState;
import io.gantry.control.services.elb.core.Placement;
import java.util.ArrayList;
import java.util.List;

/** Renders the balancer nodes of one worker, and the VPCs that they are in. */
record BalancerAssignments(List<BalancerNode> nodes, List<VpcNetwork> vpcs) {
    /** The rules of a balancer without security groups. */
    private static final List<VpcNetwork.Rule> ALLOW_ALL =
            List.of(new VpcNetwork.Rule(-1, -1, -1, "0.0.0.0/0", null));

    static BalancerAssignments of(State root, WorkerId worker) {
        var all = new BalancerAssignments(new ArrayList<>(), new ArrayList<>());
        BalancerNodes.placements(root).forEach(placement -> all.add(root, placement, worker));
        return all;
    }

    private void add(State root, Placement placement, WorkerId worker) {
        Placement.Node node = placement.nodeOn(worker);
        if (node == null) {
            return;
        }
        State state = root.in(placement.region());
        Resource<ElbState.BalancerRow> row =
                ElbState.BALANCERS.find(state, placement.balancerArn());
        if (row == null) {
            return;
        }
        BalancerConfig config = BalancerConfigs.render(state, placement.balancerArn(), _ -> null);
        VpcNetwork vpc = TaskInterfaces.network(state, config.vpcId());
        List<String> groups = row.model().balancer().securityGroups();
        vpcs.add(vpc);
        nodes.add(
                new BalancerNode(
                        node.id(),
                        placement.address(),
                        groups.isEmpty()
                                ? ALLOW_ALL
                                : vpc.groups().stream()
                                        .filter(group -> groups.contains(group.id()))
                                        .flatMap(group -> group.ingress().stream())
                                        .toList(),
                        placement.nodes().stream().map(Placement.Node::id).toList(),
                        node.retired() ? config.withoutListeners() : config));
    }
}
