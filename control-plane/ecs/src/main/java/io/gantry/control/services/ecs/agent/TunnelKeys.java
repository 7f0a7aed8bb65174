package io.gantry.control.services.ecs.agent;

import io.gantry.common.model.TaskId;
import io.gantry.common.model.VpcNetwork;
import io.gantry.common.model.VpcNetwork.Interface;
import io.gantry.common.model.WorkerId;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Worker;
import io.gantry.control.services.elb.core.BalancerNodes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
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
                || (enabled != null && NetworkUpdates.changed(before, after, TunnelKeys::changedIn));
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
        Map<String, WorkerId> balancerNodes = new HashMap<>();
        BalancerNodes.placements(root)
                .flatMap(placement -> placement.nodes().stream())
                .forEach(balancerNode -> balancerNodes.put(balancerNode.id(), balancerNode.worker()));
        ClusterState own = ClusterState.of(state);
        ClusterState home = ClusterState.of(root);
        var interfaces = new ArrayList<Interface>();
        var keys = new TreeMap<String, String>();
        for (Interface eni : vpc.interfaces()) {
            WorkerId id = balancerNodes.containsKey(eni.task()) ? balancerNodes.get(eni.task()) : host(own, eni);
            Worker worker = id == null ? null : own.workers().get(id);
            if (id != null && worker == null) {
                worker = home.workers().get(id);
            }
            String key = hasAccess(worker) ? key(worker) : null;
            if (key != null) {
                keys.put(eni.id(), key);
            }
            interfaces.add(hasAccess(worker) ? eni : withoutTunnel(eni));
        }
        return vpc.withEncryption(interfaces, new VpcNetwork.Encryption(enabled, keys));
    }

    private static @Nullable WorkerId host(ClusterState state, Interface eni) {
        TaskId id = TaskId.find(eni.task());
        Task task = id == null ? null : state.tasks().get(id);
        return task == null ? null : task.worker();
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
