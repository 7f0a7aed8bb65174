package io.gantry.control.services.ecs.agent;

import io.gantry.common.model.VpcNetwork;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ec2.core.TaskInterface;
import io.gantry.control.services.ec2.core.VpcNetworks;
import io.gantry.control.services.elb.core.BalancerNodes;
import io.gantry.control.services.elb.core.ElbState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The VPCs that a node has rendered, kept up to date interface by interface. */
final class VpcCache {
    /** A VPC in an account and region. */
    record Key(AccountRegion region, String id) {}

    /** A worker sees the balancers of its own account and region, or all if that is home. */
    private record Viewer(AccountRegion region, String vpcId) {}

    private final Map<Key, VpcNetwork> vpcs = new HashMap<>();
    private final Map<Viewer, List<VpcNetwork.Balancer>> routes = new HashMap<>();

    void update(State before, State root, List<RegionChange> changes) {
        if (TunnelKeys.changed(before, root) || VpcNetworks.identifiersChanged(before, root)) {
            vpcs.clear();
            routes.clear();
        }
        if (root.differsFrom(before, BalancerNodes.PLACEMENTS) || BalancerRoutes.changed(before, root)) {
            routes.clear();
        }
        for (RegionChange change : changes) {
            if (VpcNetworks.configChanged(change.before(), change.after())) {
                vpcs.keySet().removeIf(key -> key.region().equals(change.region()));
                routes.clear();
            } else if (change.after().differsFrom(change.before(), ElbState.BALANCERS.table())) {
                routes.clear();
            }
            for (TaskInterface eni : VpcNetworks.changedInterfaces(change.before(), change.after())) {
                vpcs.computeIfPresent(
                        new Key(change.region(), eni.vpcId()),
                        (_, vpc) -> TunnelKeys.update(
                                root, change.after(), VpcNetworks.with(change.after(), vpc, eni.id()), eni.id()));
            }
        }
    }

    /**
     * A VPC as a worker gets it.
     *
     * @param own the state in which the worker is registered
     */
    VpcNetwork get(State root, State own, Key key) {
        VpcNetwork vpc = vpcs.computeIfAbsent(key, _ -> {
            State state = root.in(key.region());
            return TunnelKeys.addTo(root, state, VpcNetworks.of(state, key.id()));
        });
        AccountRegion viewer = RegionChange.regionOf(own);
        return vpc.withForeign(!key.region().account().equals(viewer.account()))
                .withBalancers(routes.computeIfAbsent(new Viewer(viewer, key.id()), _ -> BalancerRoutes.of(own, vpc)));
    }
}
