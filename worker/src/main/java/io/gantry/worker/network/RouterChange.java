package io.gantry.worker.network;

import io.gantry.common.model.VpcNetwork.Interface;
import io.gantry.worker.network.IndexedVpc.Host;
import io.gantry.worker.network.LocalVpc.Placed;
import io.gantry.worker.network.RouteCommands.Route;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The interfaces that a router has to write, and the routes that it has for them now. Pure.
 *
 * @param removed the earlier versions of changed interfaces, in the VPC and its peers
 * @param added their latest versions
 * @param local those of {@code added} that are on this worker
 * @param remote those that are routed to another worker
 * @param actual the routes of {@code removed}
 */
record RouterChange(
        List<Interface> removed, List<Interface> added, List<Interface> local, List<Placed> remote, Set<Route> actual) {

    /** All interfaces, for a router with any routes. */
    static RouterChange whole(LocalVpc view, Set<Route> actual) {
        return new RouterChange(List.of(), List.of(), view.local(), view.remote(), actual);
    }

    /** For a router that follows {@code before}; null if the VPC's peers or ranges have changed. */
    static @Nullable RouterChange between(LocalVpc before, LocalVpc after) {
        if (!outline(before).equals(outline(after))) {
            return null;
        }
        var change = new RouterChange(
                new ArrayList<>(), new ArrayList<>(), new ArrayList<>(), new ArrayList<>(), new HashSet<>());
        for (int i = 0; i < after.reachable().size(); i++) {
            IndexedVpc old = before.reachable().get(i);
            IndexedVpc now = after.reachable().get(i);
            Set<String> ids = now.changedSince(old);
            if (!before.stages().equals(after.stages())) {
                now.hosts().stream()
                        .filter(host -> before.stage(host) != after.stage(host))
                        .forEach(host -> now.on(host).forEach(eni -> ids.add(eni.id())));
            }
            for (String id : ids) {
                change.remove(before, old, old.byId().find(id));
                change.add(after, now, now.byId().find(id));
            }
        }
        return change;
    }

    private static List<?> outline(LocalVpc view) {
        return view.reachable().stream()
                .map(IndexedVpc::vpc)
                .map(vpc -> List.of(vpc.id(), vpc.vni(), vpc.cidrs()))
                .toList();
    }

    private static boolean isLocal(LocalVpc view, IndexedVpc index, Interface eni) {
        return index.vpc().id().equals(view.vpc().id())
                && eni.tunnel().equals(view.tunnel().toString());
    }

    private void remove(LocalVpc view, IndexedVpc index, @Nullable Interface eni) {
        if (eni == null) {
            return;
        }
        removed.add(eni);
        Host host = index.hostOf(eni);
        if (isLocal(view, index, eni)) {
            actual.add(Route.to(eni, NetworkNames.device(eni)));
        } else if (view.isTunnelled(index) && view.isRemote(host)) {
            actual.add(Route.to(
                    eni,
                    view.stage(host).sendsEncrypted() ? RouteCommands.ENCRYPTED_DEVICE : RouteCommands.TUNNEL_DEVICE));
        }
    }

    private void add(LocalVpc view, IndexedVpc index, @Nullable Interface eni) {
        if (eni == null) {
            return;
        }
        added.add(eni);
        Host host = index.hostOf(eni);
        if (isLocal(view, index, eni)) {
            local.add(eni);
        } else if (view.isTunnelled(index) && view.isRemote(host)) {
            remote.add(new Placed(eni, host));
        }
    }
}
