package io.gantry.control.services.ecs.agent;

import io.gantry.common.acs.AcsMessage;
import io.gantry.common.check.Check;
import io.gantry.common.dns.DnsConfig;
import io.gantry.common.model.VpcNetwork;
import io.gantry.common.traffic.BalancerNode;
import io.gantry.common.traffic.ServiceConnectNamespace;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.acm.CertificateKeys;
import io.gantry.control.services.ec2.core.Ec2State;
import io.gantry.control.services.ec2.core.TaskInterface;
import io.gantry.control.services.ec2.core.TaskInterfaces;
import io.gantry.control.services.ecs.core.connect.ServiceConnectNamespaces;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Worker;
import io.gantry.control.services.elb.core.BalancerConfigs;
import io.gantry.control.services.elb.core.BalancerNodes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells a worker the desired state of the VPCs that it has tasks in, of its balancers and of its zones, whenever that
 * changes.
 */
final class NetworkUpdates {
    private static final Logger log = LoggerFactory.getLogger(NetworkUpdates.class);

    private Map<String, String> undecrypted = Map.of();
    private final ZoneUpdates zones = new ZoneUpdates();
    private DnsConfig sentDns = DnsConfig.NONE;
    private List<ClusterState> seen = List.of();
    private State seenRoot = State.EMPTY;
    private @Nullable List<VpcNetwork> sent;
    private List<BalancerNode> sentBalancerNodes = List.of();
    private List<ServiceConnectNamespace> sentServiceConnect = List.of();

    @SuppressWarnings("ReferenceEquality") // An unchanged table is the same object.
    private static boolean changedIn(State before, State after) {
        return TaskInterfaces.changed(before, after)
                || BalancerConfigs.changed(before, after)
                || before.get(BalancerNodes.PLACEMENTS) != after.get(BalancerNodes.PLACEMENTS);
    }

    /** Whether the network or the zones of any account and region differ between two root states. */
    static boolean changed(State before, State after) {
        return BalancerRoutes.changed(before, after)
                || changed(
                        before,
                        after,
                        (old, now) -> changedIn(old, now)
                                || ZoneUpdates.changedIn(old, now)
                                || ServiceConnectNamespaces.changed(old, now));
    }

    /** Whether any account and region differs between two root states, by a given comparison. */
    static boolean changed(State before, State after, BiPredicate<State, State> differs) {
        if (differs.test(before, after)) {
            return true;
        } else if (after.regions().equals(before.regions())) {
            return false;
        }
        var changed = new AtomicBoolean();
        after.regions().forEachChange(before.regions(), (region, now) -> {
            State old = before.regions().get(region);
            if (old == null || now == null || differs.test(old, now)) {
                changed.set(true);
            }
        });
        return changed.get();
    }

    /** The message to send; null if the worker is up to date or has no awsvpc. */
    @Nullable AcsMessage next(State installation, WorkerStates states, Worker row, CertificateKeys keys) {
        State root = states.own().state();
        boolean balanced = root.get(BalancerNodes.PLACEMENTS).size()
                        + seenRoot.get(BalancerNodes.PLACEMENTS).size()
                > 0;
        if (!row.attributes().containsKey(VpcNetwork.MODE_ATTRIBUTE)
                || (isUnchanged(states.all())
                        && !lacksKeys()
                        && !zones.isStale(installation)
                        && !(balanced && changed(seenRoot, root)))) {
            return null;
        }
        seenRoot = root;
        seen = states.all();
        var networks = new ArrayList<VpcNetwork>();
        var taskVpcs = new ArrayList<ZoneUpdates.TaskVpc>();
        for (ClusterState state : seen) {
            state.aliveOn(row.id())
                    .flatMap(task -> Stream.ofNullable(
                            TaskInterfaces.of(state.state(), task.id().toString())))
                    .map(TaskInterface::vpcId)
                    .distinct()
                    .sorted()
                    .map(vpc -> TaskInterfaces.network(state.state(), vpc))
                    .map(vpc -> TunnelKeys.addTo(installation, state.state(), vpc))
                    .forEach(vpc -> {
                        networks.add(vpc.withForeign(isForeign(state.state(), root)));
                        taskVpcs.add(new ZoneUpdates.TaskVpc(
                                Check.present(state.realm(), "realm").home(), vpc.id(), vpc.vni()));
                    });
        }
        DnsConfig dns = zones.render(
                installation, row, Check.present(root.realm(), "realm").account(), taskVpcs);
        BalancerAssignments balancers = BalancerAssignments.of(root, row.id(), keys);
        recordUndecrypted(balancers);
        for (VpcNetwork vpc : balancers.vpcs()) {
            if (networks.stream().noneMatch(other -> other.vni() == vpc.vni())) {
                networks.add(vpc);
            }
        }
        if (networks.stream().anyMatch(vpc -> !vpc.peerings().isEmpty())) {
            installation.everywhere().forEach(region -> addPeers(installation, region, root, networks));
        }
        networks.replaceAll(vpc -> BalancerRoutes.addTo(root, vpc));
        var serviceConnect = new ArrayList<ServiceConnectNamespace>();
        for (ClusterState state : seen) {
            serviceConnect.addAll(ServiceConnectNamespaces.of(state, row.id(), isForeign(state.state(), root)));
        }
        if (networks.equals(sent)
                && serviceConnect.equals(sentServiceConnect)
                && dns.equals(sentDns)
                && balancers.balancerNodes().equals(sentBalancerNodes)) {
            return null;
        }
        sent = networks;
        sentDns = dns;
        sentServiceConnect = serviceConnect;
        sentBalancerNodes = balancers.balancerNodes();
        return new AcsMessage.GantryNetworkMessage(networks, sentBalancerNodes, dns, serviceConnect, root.sequence());
    }

    /** Adds the peers of those networks that are in a region. */
    private static void addPeers(State installation, State region, State own, List<VpcNetwork> networks) {
        Set<String> present = networks.stream().map(VpcNetwork::id).collect(Collectors.toSet());
        networks.addAll(networks.stream()
                .flatMap(vpc -> vpc.peerings().stream())
                .map(VpcNetwork.Peering::vpcId)
                .distinct()
                .filter(id -> !present.contains(id) && Ec2State.VPCS.find(region, id) != null)
                .map(id -> TunnelKeys.addTo(installation, region, TaskInterfaces.network(region, id))
                        .withForeign(isForeign(region, own)))
                .toList());
    }

    /** Whether a region is of another account than the worker's own. */
    static boolean isForeign(State region, State own) {
        return !Check.present(region.realm(), "realm")
                .home()
                .account()
                .equals(Check.present(own.realm(), "realm").home().account());
    }

    /** Makes the next call render the state, although no interface has changed. */
    void invalidate() {
        seen = List.of();
    }

    /** Whether certificates wait for an encryption key, whose arrival changes no state. */
    boolean lacksKeys() {
        return !undecrypted.isEmpty();
    }

    private boolean isUnchanged(List<ClusterState> states) {
        return states.size() == seen.size()
                && IntStream.range(0, states.size())
                        .noneMatch(i ->
                                tasksChanged(seen.get(i).state(), states.get(i).state()));
    }

    private static boolean tasksChanged(State before, State after) {
        return TaskInterfaces.changed(before, after) || ServiceConnectNamespaces.changed(before, after);
    }

    private void recordUndecrypted(BalancerAssignments balancers) {
        if (!balancers.undecrypted().isEmpty() && !balancers.undecrypted().equals(undecrypted)) {
            log.atWarn()
                    .addKeyValue("certificates", balancers.undecrypted())
                    .log("cannot decrypt private keys, retrying");
        }
        undecrypted = balancers.undecrypted();
    }
}
