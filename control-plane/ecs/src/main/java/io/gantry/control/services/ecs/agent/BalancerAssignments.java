package io.gantry.control.services.ecs.agent;

import io.gantry.common.model.VpcNetwork;
import io.gantry.common.model.WorkerId;
import io.gantry.common.traffic.BalancerConfig;
import io.gantry.common.traffic.BalancerNode;
import io.gantry.control.aws.crypto.KeyUnavailableException;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.acm.CertificateKeys;
import io.gantry.control.services.ec2.core.TaskInterfaces;
import io.gantry.control.services.elb.core.BalancerConfigs;
import io.gantry.control.services.elb.core.BalancerNodes;
import io.gantry.control.services.elb.core.ElbState;
import io.gantry.control.services.elb.core.Placement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Renders the balancer nodes of one worker, and the VPCs that they are in.
 *
 * @param undecrypted why certificates were left out, by their ARNs
 */
record BalancerAssignments(List<BalancerNode> balancerNodes, List<VpcNetwork> vpcs, Map<String, String> undecrypted) {

    /** The rules of a balancer without security groups. */
    private static final List<VpcNetwork.Rule> ALLOW_ALL = List.of(new VpcNetwork.Rule(-1, -1, -1, "0.0.0.0/0", null));

    static BalancerAssignments of(State root, WorkerId worker, CertificateKeys keys) {
        var all = new BalancerAssignments(new ArrayList<>(), new ArrayList<>(), new TreeMap<>());
        BalancerNodes.placements(root).forEach(placement -> all.add(root, placement, worker, keys));
        return all;
    }

    /** Null if its key cannot be decrypted, so that the worker still gets everything else. */
    private BalancerConfig.@Nullable Certificate certificate(CertificateKeys keys, State state, String arn) {
        try {
            return keys.find(state, arn);
        } catch (KeyUnavailableException unavailable) {
            undecrypted.put(arn, String.valueOf(unavailable.getMessage()));
            return null;
        }
    }

    private void add(State root, Placement placement, WorkerId worker, CertificateKeys keys) {
        Placement.Node balancerNode = placement.nodeOn(worker);
        if (balancerNode == null) {
            return;
        }
        State state = root.in(placement.region());
        Resource<ElbState.BalancerRow> row = ElbState.BALANCERS.find(state, placement.balancerArn());
        if (row == null) {
            return;
        }
        BalancerConfig config =
                BalancerConfigs.render(state, placement.balancerArn(), arn -> certificate(keys, state, arn));
        VpcNetwork vpc = TaskInterfaces.network(state, config.vpcId());
        List<String> groups = row.model().balancer().securityGroups();
        vpcs.add(TunnelKeys.addTo(root, state, vpc).withForeign(NetworkUpdates.isForeign(state, root)));
        balancerNodes.add(new BalancerNode(
                balancerNode.id(),
                placement.address(),
                groups.isEmpty()
                        ? ALLOW_ALL
                        : vpc.groups().stream()
                                .filter(group -> groups.contains(group.id()))
                                .flatMap(group -> group.ingress().stream())
                                .toList(),
                placement.nodes().stream().map(Placement.Node::id).toList(),
                balancerNode.retired() ? config.withoutListeners() : config));
    }
}
