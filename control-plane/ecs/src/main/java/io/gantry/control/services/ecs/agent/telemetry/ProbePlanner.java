package io.gantry.control.services.ecs.agent.telemetry;

import io.gantry.common.doctor.Probe;
import io.gantry.common.doctor.Probe.Kind;
import io.gantry.common.model.HostGuarantee;
import io.gantry.common.model.VpcNetwork;
import io.gantry.common.model.WorkerId;
import io.gantry.common.traffic.BalancerNode;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.FargatePool;
import io.gantry.control.services.ecs.core.state.Worker;
import io.gantry.control.services.elb.core.BalancerNodes;
import io.gantry.control.services.elb.core.ElbState;
import io.gantry.control.services.elb.core.Placement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Plans which workers probe each other. Pure; the work of one does not grow with their number. */
public final class ProbePlanner {
    /** For one worker or node. */
    public static final int MAX_PROBES = 256;

    /** VRRP is multicast, so all workers of a LAN get the probes of these few. */
    private static final int VRRP_SENDERS = 2;

    private static final Pattern TUNNEL =
            Pattern.compile("(?!127\\.)((?:(?:25[0-5]|(?:2[0-4]|1[0-9]|[1-9])?[0-9])\\.?\\b){4}):([0-9]{1,5})");
    private static final int MAX_TUNNEL_PORT = 65_534;

    private record Endpoint(Worker worker, String address, int port) {
        static @Nullable Endpoint of(Worker worker) {
            Matcher tunnel = TUNNEL.matcher(worker.attributes().getOrDefault(VpcNetwork.TUNNEL_ATTRIBUTE, ""));
            return worker.connected()
                            && !FargatePool.isProxy(worker)
                            && tunnel.matches()
                            && Integer.parseInt(tunnel.group(2)) <= MAX_TUNNEL_PORT
                    ? new Endpoint(worker, tunnel.group(1), Integer.parseInt(tunnel.group(2)))
                    : null;
        }

        boolean encrypts() {
            return worker.attributes().containsKey(HostGuarantee.TRAFFIC_ENCRYPTION.capability());
        }
    }

    private final Map<WorkerId, Set<Probe>> plans = new HashMap<>();
    private final boolean encrypted;

    private ProbePlanner(boolean encrypted) {
        this.encrypted = encrypted;
    }

    /** The probes that each worker sends or expects. Workers of different accounts never meet. */
    static Map<WorkerId, List<Probe>> plan(State root) {
        var planner = new ProbePlanner(root.policy().encryptsTraffic());
        root.everywhere().forEach(region -> {
            List<Endpoint> workers = ClusterState.of(region)
                    .workers()
                    .values()
                    .flatMap(row -> Stream.ofNullable(Endpoint.of(row)))
                    .toList();
            planner.addTunnels(workers);
            planner.addVrrp(workers);
        });
        onLans(root).forEach(placement -> planner.addListeners(root, placement));
        var plans = new HashMap<WorkerId, List<Probe>>();
        planner.plans.forEach((worker, probes) ->
                plans.put(worker, probes.stream().limit(MAX_PROBES).toList()));
        return plans;
    }

    /** Whether a worker has a tunnel that other workers can reach. */
    public static boolean hasTunnel(Worker worker) {
        return Endpoint.of(worker) != null;
    }

    /** The workers form a ring, in which neighbours probe each other. */
    private void addTunnels(List<Endpoint> ring) {
        for (int index = 0; index < ring.size(); index++) {
            Endpoint one = ring.get(index);
            Endpoint next = ring.get((index + 1) % ring.size());
            if (!one.address().equals(next.address())) {
                addTunnel(one, next);
                addTunnel(next, one);
            }
        }
    }

    private void addTunnel(Endpoint from, Endpoint to) {
        Probe probe = encrypted && from.encrypts() && to.encrypts()
                ? new Probe(Kind.WIREGUARD, from.address(), to.address(), to.port() + 1)
                : new Probe(Kind.VXLAN, from.address(), to.address(), to.port());
        add(from, probe);
        add(to, probe);
    }

    private void addVrrp(List<Endpoint> workers) {
        var lans = new HashMap<String, List<Endpoint>>();
        for (Endpoint each : workers) {
            String range = each.worker().attributes().get(BalancerNode.RANGE_ATTRIBUTE);
            if (range != null && !isLoopback(range)) {
                lans.computeIfAbsent(range, _ -> new ArrayList<>()).add(each);
            }
        }
        lans.values().removeIf(lan -> lan.size() == 1);
        for (List<Endpoint> lan : lans.values()) {
            for (Endpoint sender : lan.subList(0, VRRP_SENDERS)) {
                var probe = new Probe(Kind.VRRP, sender.address(), Probe.VRRP_GROUP, 0);
                lan.forEach(each -> add(each, probe));
            }
        }
    }

    /** The worker that does not hold the address probes the one that does. */
    private void addListeners(State root, Placement placement) {
        for (Placement.Node balancerNode : placement.nodes()) {
            Worker worker = ClusterState.of(root).workers().get(balancerNode.worker());
            Endpoint host = worker == null ? null : Endpoint.of(worker);
            if (host != null && placement.isIn(host.worker().attributes().get(BalancerNode.RANGE_ATTRIBUTE))) {
                listeners(root, placement, host.address()).forEach(probe -> add(host, probe));
            }
        }
    }

    private void add(Endpoint worker, Probe probe) {
        plans.computeIfAbsent(worker.worker().id(), _ -> new LinkedHashSet<>()).add(probe);
    }

    /** The balancers that are active at an address of a LAN. */
    public static Stream<Placement> onLans(State root) {
        return BalancerNodes.placements(root)
                .filter(placement -> placement.hasAddress() && !isLoopback(placement.address()))
                .filter(placement -> placement.nodes().stream()
                        .anyMatch(balancerNode -> BalancerNodes.serves(root.in(placement.region()), balancerNode)));
    }

    /** A probe of each of a balancer's TCP ports. */
    public static Stream<Probe> listeners(State root, Placement placement, String from) {
        return ElbState.listeners(root.in(placement.region()), placement.balancerArn())
                .map(row -> row.model().listener())
                .filter(listener -> !"UDP".equals(listener.protocolAsString()))
                .map(listener -> new Probe(Kind.LISTENER, from, placement.address(), listener.port()));
    }

    private static boolean isLoopback(String address) {
        return address.startsWith("127.");
    }
}
