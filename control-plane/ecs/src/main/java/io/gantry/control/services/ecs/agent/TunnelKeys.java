package io.gantry.control.services.ecs.agent;

import io.gantry.common.model.VpcNetwork;
import io.gantry.common.model.VpcNetwork.Interface;
import io.gantry.common.model.WorkerId;
import io.gantry.common.patch.KeyedList;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Worker;
import io.gantry.control.services.elb.core.BalancerNodes;
import io.gantry.control.services.elb.core.Placement;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Distributes the public WireGuard keys of workers. An interface gets the key of the worker on which its task or
 * balancer node was placed, whatever address any worker claims. Pure.
 */
final class TunnelKeys {
    private TunnelKeys() {}

    /** Whether the setting, or the key or access of a worker, differs between two root states. */
    static boolean changed(State before, State after) {
        Boolean enabled = after.policy().trafficEncryption();
        return !Objects.equals(before.policy().trafficEncryption(), enabled)
                || (enabled != null && RegionChange.any(before, after, TunnelKeys::changedIn));
    }

    private static boolean changedIn(State before, State after) {
        var old = ClusterState.of(before).workers();
        var changed = new AtomicBoolean();
        ClusterState.of(after).workers().forEachChange(old, (id, now) -> {
            Worker was = old.get(id);
            if (was != null && (hasAccess(was) != hasAccess(now) || !Objects.equals(key(was), key(now)))) {
                changed.set(true);
            }
        });
        return changed.get();
    }

    private static boolean hasAccess(@Nullable Worker worker) {
        return worker != null && worker.status() != Worker.Status.INACTIVE;
    }

    private static @Nullable String key(@Nullable Worker worker) {
        return worker == null ? null : worker.attributes().get(VpcNetwork.KEY_ATTRIBUTE);
    }

    /**
     * A VPC with the keys of its workers. The interfaces of a deregistered worker lose their tunnel, so that it cannot
     * go on with plain packets.
     *
     * @param state that of the VPC's account and region
     */
    static VpcNetwork addTo(State root, State state, VpcNetwork vpc) {
        Boolean enabled = root.policy().trafficEncryption();
        if (enabled == null) {
            return vpc;
        }
        VpcNetwork result = vpc.withEncryption(
                vpc.interfaces(),
                new VpcNetwork.Encryption(enabled, KeyedList.<String>empty().asMap()));
        for (Interface eni : vpc.interfaces()) {
            result = update(root, state, result, eni.id());
        }
        return result;
    }

    /** The same for one interface that was added to, or removed from, a result of {@link #addTo}. */
    static VpcNetwork update(State root, State state, VpcNetwork vpc, String interfaceId) {
        VpcNetwork.Encryption encryption = vpc.encryption();
        if (encryption == null) {
            return vpc;
        }
        KeyedList<Interface> interfaces = KeyedList.from(vpc.interfaces());
        Interface eni = interfaces.find(interfaceId);
        Worker worker = eni == null ? null : host(root, ClusterState.of(state), eni);
        KeyedList<String> keys =
                KeyedList.of(encryption.keys()).with(interfaceId, hasAccess(worker) ? key(worker) : null);
        return vpc.withEncryption(
                eni == null || hasAccess(worker) ? interfaces : interfaces.with(interfaceId, withoutTunnel(eni)),
                new VpcNetwork.Encryption(encryption.enabled(), keys.asMap()));
    }

    private static @Nullable Worker host(State root, ClusterState own, Interface eni) {
        Task task = TaskCache.ownerOf(own, eni.task());
        WorkerId id = task != null
                ? task.worker()
                : BalancerNodes.placements(root)
                        .flatMap(placement -> placement.nodes().stream())
                        .filter(balancerNode -> balancerNode.id().equals(eni.task()))
                        .map(Placement.Node::worker)
                        .findFirst()
                        .orElse(null);
        Worker worker = id == null ? null : own.workers().get(id);
        return id == null || worker != null
                ? worker
                : ClusterState.of(root).workers().get(id);
    }

    private static Interface withoutTunnel(Interface eni) {
        return new Interface(
                eni.id(),
                eni.task(),
                "",
                eni.privateIp(),
                eni.subnetCidr(),
                eni.publicIp(),
                eni.egress(),
                eni.groups());
    }
}
