package io.gantry.worker.dataplane;

import io.gantry.common.traffic.BalancerConfig.Protocol;
import io.gantry.common.traffic.BalancerNode;
import io.gantry.common.traffic.SharedPort;
import io.gantry.worker.balancer.BalancerServer;
import io.gantry.worker.balancer.BalancerServer.BoundPort;
import io.gantry.worker.balancer.SharedPortServer;
import io.gantry.worker.balancer.SharedPortServer.Endpoint;
import io.gantry.worker.balancer.core.SharedRoutes;
import io.gantry.worker.dataplane.PortHolders.Port;
import io.gantry.worker.network.BalancerFronts;
import io.gantry.worker.network.WiredBalancerNode;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the sockets on the addresses of the machine in step with the balancers that share them. Called on the main
 * thread.
 *
 * <p>A listener binds its own port, so that the kernel keeps it from taking that of another program. Where it can, the
 * process then redirects that port to one of the range that {@code gantry join} has opened in the firewall.
 */
final class ServedAddresses implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(ServedAddresses.class);
    private static final SharedPort CHALLENGES = new SharedPort(SharedPortServer.CHALLENGE_PORT, Protocol.HTTP);
    private static final Duration RETRY = Duration.ofSeconds(1);
    private static final Duration RENEWAL = Duration.ofSeconds(10);

    /**
     * What the worker writes.
     *
     * @param redirects whether it may use nftables
     * @param challenges the responses to ACME's HTTP challenges, by token
     */
    record Desired(List<String> addresses, boolean redirects, Map<String, String> challenges) {
        static final Desired NOTHING = new Desired(List.of(), false, Map.of());
    }

    private final SharedPortServer server = new SharedPortServer(Transports::withServers);
    private final Map<String, PortRedirects> redirects = new HashMap<>();
    private Desired desired = Desired.NOTHING;
    private Map<String, BalancerNode.Shared> balancers = Map.of();
    private SharedRoutes routes = new SharedRoutes(Map.of());
    private Map<Integer, Integer> localPorts = Map.of();
    private Set<Endpoint> applied = Set.of();
    private Map<Endpoint, IOException> failures = Map.of();
    private final TakenPorts taken = new TakenPorts();
    private @Nullable String redirectFailure;
    private long retryAtNanos = System.nanoTime();

    /** Call it before the balancer nodes are reconciled. */
    void prepare(Desired next, List<WiredBalancerNode> nodes) {
        var shared = new HashMap<String, BalancerNode.Shared>();
        for (WiredBalancerNode wired : nodes) {
            BalancerNode.Shared each = wired.node().shared();
            if (each != null) {
                shared.put(wired.node().id(), each);
            }
        }
        if (!shared.equals(balancers) || localPorts.isEmpty()) {
            routes = new SharedRoutes(shared);
            localPorts = BalancerFronts.localPorts(
                    Stream.concat(
                                    Stream.of(SharedPortServer.CHALLENGE_PORT),
                                    shared.values().stream()
                                            .flatMap(each -> each.ports().stream())
                                            .map(SharedPort::number))
                            .toList(),
                    localPorts);
        }
        balancers = shared;
        desired = next;
        Stream<Port> challenges = ports(next.challenges().isEmpty() ? List.of() : List.of(CHALLENGES), true);
        taken.update(Stream.concat(
                        challenges, shared.values().stream().flatMap(each -> ports(each.ports(), each.ipv6())))
                .collect(Collectors.toSet()));
    }

    private Stream<Port> ports(List<SharedPort> ports, boolean ipv6) {
        return addresses(ipv6).flatMap(address -> ports.stream().flatMap(port -> Port.of(port, address)));
    }

    private Stream<String> addresses(boolean ipv6) {
        return desired.addresses().stream().filter(address -> ipv6 || !address.contains(":"));
    }

    /** Null for a balancer node that is not served on these addresses. */
    BalancerServer.@Nullable Sharing sharing(BalancerNode node) {
        BalancerNode.Shared shared = node.shared();
        return shared == null
                ? null
                : new BalancerServer.Sharing(
                        server,
                        node.id(),
                        shared.ports(),
                        shared.ports().stream()
                                .filter(SharedPort::usesUdp)
                                .flatMap(port -> endpoints(true, port.number(), shared.ipv6()))
                                .collect(Collectors.toSet()));
    }

    private Stream<Endpoint> endpoints(boolean udp, int port, boolean ipv6) {
        return addresses(ipv6)
                .filter(address -> !taken.contains(new Port(udp, address, port)))
                .flatMap(address -> Stream.of(port, isRedirected(address) ? localPorts.getOrDefault(port, port) : port)
                        .map(bound -> new Endpoint(address, bound, port)));
    }

    private boolean isRedirected(String address) {
        return desired.redirects() && !BalancerFronts.isLoopback(address);
    }

    /** Listens for the balancer nodes as they are now. A retired process leaves new connections to its successor. */
    void reconcile(Collection<ServedBalancerNode> nodes, Role role) {
        var keys = new HashMap<SharedPortServer.Listener, Integer>();
        var tcp = new HashSet<Endpoint>();
        var udp = new HashSet<Endpoint>();
        for (ServedBalancerNode served : nodes) {
            BalancerNode node = served.wired().node();
            boolean ipv6 = node.shared() != null && node.shared().ipv6();
            for (BoundPort port : served.sharedPorts()) {
                if (!port.udp()) {
                    keys.put(new SharedPortServer.Listener(node.id(), port.listenerPort()), port.port());
                    endpoints(false, port.listenerPort(), ipv6).forEach(tcp::add);
                } else if (served.accepts()) {
                    endpoints(true, port.listenerPort(), ipv6).forEach(udp::add);
                }
            }
        }
        if (!desired.challenges().isEmpty()) {
            endpoints(false, SharedPortServer.CHALLENGE_PORT, true).forEach(tcp::add);
        }
        server.route(new SharedPortServer.Routing(routes, keys, desired.challenges()));
        listen(role == Role.RETIRED ? Set.of() : tcp);
        if (role == Role.RETIRED) {
            redirects.clear();
        } else {
            redirect(tcp, udp);
        }
    }

    private void listen(Set<Endpoint> endpoints) {
        long now = System.nanoTime();
        if (!endpoints.equals(applied) || (!failures.isEmpty() && now - retryAtNanos >= 0)) {
            Map<Endpoint, IOException> failed = server.listen(endpoints);
            if (!failed.isEmpty() && !failed.keySet().equals(failures.keySet())) {
                log.atWarn().addKeyValue("errors", failed).log("ports not bound, retrying");
            }
            failures = failed;
            applied = endpoints;
            retryAtNanos = now + RETRY.toNanos();
        }
    }

    private void redirect(Set<Endpoint> tcp, Set<Endpoint> udp) {
        if (redirectFailure != null && System.nanoTime() - retryAtNanos < 0) {
            return;
        }
        try {
            for (String address : desired.addresses()) {
                List<BoundPort> ports = Stream.concat(
                                redirected(tcp, address)
                                        .filter(each -> isBound(address, each.listenerPort()))
                                        .map(each -> new BoundPort(false, each.listenerPort(), each.port())),
                                redirected(udp, address)
                                        .map(each -> new BoundPort(true, each.listenerPort(), each.port())))
                        .toList();
                if (!ports.isEmpty() || redirects.containsKey(address)) {
                    redirects
                            .computeIfAbsent(address, _ -> new PortRedirects(null, address, RENEWAL))
                            .renew(ports);
                }
            }
            redirectFailure = null;
        } catch (IOException failure) {
            // Without a firewall, the listeners' own ports still serve.
            if (!failure.toString().equals(redirectFailure)) {
                log.atWarn().setCause(failure).log("ports not redirected, retrying");
            }
            redirectFailure = failure.toString();
            retryAtNanos = System.nanoTime() + RETRY.toNanos();
        }
    }

    private static Stream<Endpoint> redirected(Set<Endpoint> endpoints, String address) {
        return endpoints.stream()
                .filter(each -> each.address().equals(address) && each.port() != each.listenerPort())
                .sorted(Comparator.comparingInt(Endpoint::port));
    }

    private boolean isBound(String address, int listenerPort) {
        return failures.keySet().stream()
                .noneMatch(each -> each.address().equals(address) && each.listenerPort() == listenerPort);
    }

    /**
     * Why one of a balancer node's ports is not served; null if all are. The node itself reports a failed bind for UDP.
     */
    @Nullable String error(BalancerNode node) {
        BalancerNode.Shared shared = node.shared();
        if (shared == null) {
            return null;
        }
        Port held = ports(shared.ports(), shared.ipv6())
                .filter(taken::contains)
                .findFirst()
                .orElse(null);
        if (held != null) {
            return describe(new Endpoint(held.address(), held.number(), held.number()), "Address already in use");
        }
        return shared.ports().stream()
                .filter(SharedPort::usesTcp)
                .flatMap(port -> endpoints(false, port.number(), shared.ipv6()))
                .filter(failures::containsKey)
                .findFirst()
                .map(each -> describe(
                        each,
                        String.valueOf(
                                Objects.requireNonNull(failures.get(each)).getMessage())))
                .orElse(null);
    }

    private static String describe(Endpoint endpoint, String cause) {
        String advice = cause.contains("in use")
                ? ". Another program holds it; \"gantry doctor\" on that machine names it"
                : cause.contains("Permission denied")
                        ? ". " + ServedBalancerNode.PRIVILEGED_PORT_ADVICE
                        : ". The setting balancer-addresses must list addresses of the machine, or PUBLIC=LOCAL behind NAT";
        return "cannot listen on port %d of %s: %s%s".formatted(endpoint.port(), endpoint.address(), cause, advice);
    }

    @Override
    public void close() {
        listen(Set.of());
        for (PortRedirects each : redirects.values()) {
            try {
                each.remove();
            } catch (IOException failure) {
                log.atWarn().setCause(failure).log("redirects not removed; they will expire");
            }
        }
    }
}
