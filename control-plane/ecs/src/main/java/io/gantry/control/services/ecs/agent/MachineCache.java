package io.gantry.control.services.ecs.agent;

import io.gantry.common.model.HostPortAccess;
import io.gantry.common.patch.KeyedList;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ec2.core.Ec2State;
import io.gantry.control.services.ecs.core.connect.HostPortCallers;
import io.gantry.control.services.ecs.core.connect.InstanceSecurityGroups;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Worker;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** The addresses of the workers that a node has rendered, by the account whose host ports admit them. */
final class MachineCache {

    private final Map<String, List<String>> byAccount = new HashMap<>();

    /** Whether the result of {@link #get} may differ between two states of an account and region. */
    static boolean changedIn(State before, State after) {
        return addressesChanged(before, after) || after.differsFrom(before, Ec2State.INSTANCES.table());
    }

    private static boolean addressesChanged(State before, State after) {
        var old = ClusterState.of(before).workers();
        var changed = new AtomicBoolean();
        ClusterState.of(after).workers().forEachChange(old, (id, now) -> {
            Worker was = old.get(id);
            // Most changes are those of a worker's load.
            boolean same = was != null
                    && now != null
                    && was.status() == now.status()
                    && was.attributes().equals(now.attributes());
            if (!same && !HostPortCallers.addressesOf(was).equals(HostPortCallers.addressesOf(now))) {
                changed.set(true);
            }
        });
        return changed.get();
    }

    void update(List<RegionChange> changes) {
        if (!byAccount.isEmpty() && changes.stream().anyMatch(each -> addressesChanged(each.before(), each.after()))) {
            byAccount.clear();
        }
    }

    /** Null unless the worker filters its host ports. */
    @Nullable HostPortAccess get(State root, State own, Worker worker) {
        return HostPortAccess.Mode.in(worker.attributes()) != HostPortAccess.Mode.FILTERED
                ? null
                : new HostPortAccess(
                        byAccount.computeIfAbsent(
                                RegionChange.regionOf(own).account(), account -> machines(root, account)),
                        InstanceSecurityGroups.ingress(own, worker));
    }

    /** Leaves out the workers of other tenants, who can register any address. */
    private static List<String> machines(State root, String account) {
        List<String> trusted = List.of(account, RegionChange.regionOf(root).account());
        return KeyedList.of(
                root.everywhere()
                        .filter(region ->
                                trusted.contains(RegionChange.regionOf(region).account()))
                        .flatMap(region -> ClusterState.of(region).workers().values())
                        .flatMap(worker -> HostPortCallers.addressesOf(worker).stream())
                        .toList(),
                address -> address);
    }
}
