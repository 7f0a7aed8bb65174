package io.gantry.control.services.ecs.agent;

import io.gantry.common.acs.AcsMessage.GantryNetworkMessage;
import io.gantry.common.dns.DnsConfig;
import io.gantry.common.model.VpcNetwork;
import io.gantry.common.patch.KeyedList;
import io.gantry.common.patch.MergePatch;
import io.gantry.common.patch.PatchWriter;
import io.gantry.common.traffic.BalancerAddress;
import io.gantry.common.traffic.BalancerNode;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.acm.CertificateKeys;
import io.gantry.control.services.acm.core.Challenge;
import io.gantry.control.services.ec2.core.Ec2State;
import io.gantry.control.services.ec2.core.VpcNetworks;
import io.gantry.control.services.ecs.core.connect.ServiceConnectNamespaces;
import io.gantry.control.services.ecs.core.state.Worker;
import io.gantry.control.services.elb.core.BalancerConfigs;
import io.gantry.control.services.elb.core.BalancerNodes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Renders the desired VPCs, balancers, zones and Service Connect endpoints of workers. All sessions of a node share
 * one, which computes each change once. The start or stop of a task updates single rows; a change of configuration
 * discards what depends on it. Not thread-safe.
 */
public final class NetworkRenderer {
    private final CertificateKeys keys;
    private @Nullable Caches caches;
    private PatchWriter patches = new PatchWriter();

    private record Caches(
            State root,
            VpcCache vpcs,
            BalancerCache balancers,
            ZoneCache zones,
            TaskCache tasks,
            MachineCache machines) {}

    /**
     * The desired state of a worker, with sequence 0.
     *
     * @param lacksKeys whether certificates wait for an encryption key, whose arrival changes no state
     */
    public record Rendered(GantryNetworkMessage message, boolean lacksKeys) {}

    public NetworkRenderer(CertificateKeys keys) {
        this.keys = keys;
    }

    /** Whether the desired state of a worker whose tasks have not changed may differ between two root states. */
    static boolean changed(State before, State after) {
        return after.differsFrom(before, BalancerNodes.PLACEMENTS)
                || RegionChange.any(
                        before,
                        after,
                        (old, now) -> VpcNetworks.changed(old, now)
                                || BalancerConfigs.changed(old, now)
                                || ZoneCache.changedIn(old, now)
                                || MachineCache.changedIn(old, now)
                                || Challenge.changed(old, now, Challenge.Method.HTTP)
                                || ServiceConnectNamespaces.changed(old, now))
                || TunnelKeys.changed(before, after)
                || BalancerRoutes.changed(before, after);
    }

    /** Frees what was rendered; the next call starts from the state alone. */
    void reset() {
        caches = null;
        forgetPatches();
    }

    void forgetPatches() {
        patches = new PatchWriter();
    }

    /** The patch to a message of the latest {@link #render}. */
    MergePatch patch(@Nullable GantryNetworkMessage sent, GantryNetworkMessage desired) {
        return patches.between(sent, desired);
    }

    /** The same for a worker that has these buckets, and no state of this session. */
    MergePatch resume(Set<Long> buckets, GantryNetworkMessage desired) {
        return patches.resuming(buckets, desired);
    }

    @SuppressWarnings("ReferenceEquality") // A state has no other equality.
    private Caches at(State root) {
        Caches old = caches;
        if (old != null && old.root() == root) {
            return old;
        }
        // First, so that a failure leaves nothing half updated.
        reset();
        if (old == null || !Objects.equals(old.root().realm(), root.realm())) {
            caches = new Caches(
                    root,
                    new VpcCache(),
                    new BalancerCache(keys),
                    new ZoneCache(),
                    new TaskCache(),
                    new MachineCache());
        } else {
            List<RegionChange> changes = RegionChange.between(old.root(), root);
            old.vpcs().update(old.root(), root, changes);
            old.balancers().update(old.root(), root, changes);
            old.zones().update(old.root(), root, changes);
            changes.forEach(old.tasks()::update);
            old.machines().update(changes);
            caches = new Caches(root, old.vpcs(), old.balancers(), old.zones(), old.tasks(), old.machines());
        }
        return caches;
    }

    /** The worker's states must be those of this root state. */
    public Rendered render(State root, WorkerStates states, Worker row) {
        Caches known = at(root);
        State own = states.own().state();
        var vpcs = new HashMap<String, VpcNetwork>();
        Function<VpcCache.Key, VpcNetwork> add =
                key -> vpcs.computeIfAbsent(key.id(), _ -> known.vpcs().get(root, own, key));
        TaskCache.Hosted hosted = known.tasks().hostedBy(states);
        List<ZoneCache.TaskVpc> taskVpcs = hosted.vpcs().stream()
                .map(key -> new ZoneCache.TaskVpc(
                        key.region(), key.id(), add.apply(key).vni()))
                .toList();
        List<BalancerNode> balancerNodes = known.balancers().placedOn(root, row.id()).stream()
                .flatMap(placement -> Stream.ofNullable(known.balancers()
                        .get(root, placement, row, id -> add.apply(new VpcCache.Key(placement.region(), id)))))
                .toList();
        for (VpcCache.Key peer : peers(root, vpcs)) {
            var _ = add.apply(peer);
        }
        var message = new GantryNetworkMessage(
                KeyedList.of(vpcs),
                KeyedList.of(balancerNodes, BalancerNode::id),
                known.zones()
                        .get(
                                root,
                                row.attributes().get(DnsConfig.LISTENER_ATTRIBUTE),
                                RegionChange.regionOf(own).account(),
                                taskVpcs),
                known.tasks().serviceConnect(root, hosted),
                BalancerAddress.in(row.attributes()).isEmpty() ? Map.of() : Challenge.httpTokens(root),
                known.machines().get(root, own, row),
                0);
        return new Rendered(message, known.balancers().lacksKeys(balancerNodes));
    }

    /** The peers of some VPCs, in any account and region. */
    private static List<VpcCache.Key> peers(State root, Map<String, VpcNetwork> vpcs) {
        List<String> ids = vpcs.values().stream()
                .flatMap(vpc -> vpc.peerings().stream())
                .map(VpcNetwork.Peering::vpcId)
                .toList();
        return ids.isEmpty()
                ? List.of()
                : root.everywhere()
                        .flatMap(state -> ids.stream()
                                .filter(id -> Ec2State.VPCS.find(state, id) != null)
                                .map(id -> new VpcCache.Key(RegionChange.regionOf(state), id)))
                        .toList();
    }
}
