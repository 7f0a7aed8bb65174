package io.gantry.worker.dataplane;

import io.gantry.common.patch.KeyedList;
import io.gantry.common.traffic.BalancerConfig;
import io.gantry.common.traffic.BalancerNode;
import io.gantry.common.traffic.BalancerNodeReport;
import io.gantry.common.traffic.TargetReport;
import io.gantry.common.traffic.TrafficCounts;
import io.gantry.worker.balancer.BalancerServer;
import io.gantry.worker.balancer.BalancerServer.Side;
import io.gantry.worker.dataplane.SharedListeners.Published;
import io.gantry.worker.network.BalancerFronts;
import io.gantry.worker.network.WiredBalancerNode;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.net.BindException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps one {@link BalancerServer} in step with its balancer node. Called on the main thread. */
final class ServedBalancerNode implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(ServedBalancerNode.class);
    static final String PRIVILEGED_PORT_ADVICE =
            "The worker does not run as root: give the listener a port from 1024, or run \"sudo sysctl net.ipv4.ip_unprivileged_port_start=80\"";

    private static final int TCP = 6;
    private static final int UDP = 17;
    private static final long TIMEOUT_SECONDS = 180;
    private static final Duration RETRY = Duration.ofSeconds(2);

    /** For the requests under way when a balancer node stops listening. */
    static final Duration GRACE = Duration.ofSeconds(30);

    /** How long a balancer node may be behind the other one on its machine before it stops listening. */
    private static final Duration MAX_LAG = Duration.ofMillis(700);

    /** If awsvpc is emulated, it has no namespace, and the Vert.x instance is the host's. */
    private record Running(@Nullable NetworkNamespace namespace, Vertx vertx, BalancerServer server) {}

    private record Redirects(PortRedirects host, PortRedirects vpc) {}

    private final Vertx host;
    private final SharedListeners shared;
    private final BalancerNodeAccessLog accessLog;
    private volatile WiredBalancerNode wired;
    private volatile Map<Integer, Integer> localPorts = Map.of();
    private volatile Map<Integer, Integer> sparePorts = Map.of();
    private volatile List<TargetReport> targets = KeyedList.empty();
    private @Nullable Running running;
    private @Nullable Published described;
    private @Nullable BalancerConfig applied;
    private BalancerServer.@Nullable Sharing sharing;
    private List<BalancerServer.BoundPort> sharedPorts = List.of();
    private @Nullable String error;
    private boolean stale;
    private boolean published;

    /** Whether the process that this one replaces holds the listeners' ports in the VPC. */
    private boolean successor;

    /** Null unless it has been a successor. Its extra listeners stay, for their connections. */
    private @Nullable Redirects redirects;

    private boolean redirecting;
    private long currentAtNanos = System.nanoTime() - MAX_LAG.toNanos();
    private long retryAtNanos = System.nanoTime();

    ServedBalancerNode(Vertx host, SharedListeners shared, Path accessLogs, WiredBalancerNode wired) {
        accessLog = new BalancerNodeAccessLog(accessLogs);
        this.host = host;
        this.shared = shared;
        this.wired = wired;
    }

    WiredBalancerNode wired() {
        return wired;
    }

    /** Its listeners on the addresses of the machine. */
    List<BalancerServer.BoundPort> sharedPorts() {
        return sharedPorts;
    }

    private boolean hasAddress() {
        return !wired.node().address().isEmpty();
    }

    /** Whether it has listeners and serves them all. */
    boolean accepts() {
        return error == null
                && !stale
                && applied != null
                && !applied.listeners().isEmpty();
    }

    Future<List<TrafficCounts>> takeTraffic() {
        return running == null
                ? Future.succeededFuture(List.of())
                : running.server().takeTraffic(wired.node().id());
    }

    BalancerNodeReport report() {
        return new BalancerNodeReport(wired.node().id(), error, targets);
    }

    void reconcile(WiredBalancerNode desired, long sequence, Role role, BalancerServer.@Nullable Sharing nextSharing)
            throws IOException {
        BalancerNode node = desired.node();
        boolean loopback = desired.device() == null && !node.address().isEmpty();
        Published own = loopback ? describe(desired, sequence) : null;
        described = own;
        wired = desired;
        long now = System.nanoTime();
        if (own == null || !shared.isSuperseded(node.address(), own)) {
            currentAtNanos = now;
        }
        boolean wasStale = stale;
        stale = now - currentAtNanos >= MAX_LAG.toNanos();
        BalancerConfig config = node.config();
        accessLog.reconcile(config);
        boolean wasSuccessor = successor;
        String namespace = desired.namespace();
        successor = role == Role.SUCCESSOR && namespace != null;
        if (successor && namespace != null && redirects == null) {
            redirects =
                    new Redirects(new PortRedirects(null, node.address()), new PortRedirects(Path.of(namespace), null));
        }
        if (!config.equals(applied)
                || !Objects.equals(nextSharing, sharing)
                || successor != wasSuccessor
                || stale != wasStale
                || (error != null && now - retryAtNanos >= 0)) {
            if (stale) {
                log.atWarn()
                        .addKeyValue("balancer", config.arn())
                        .log("another node has a newer configuration, not listening");
            }
            retryAtNanos = now + RETRY.toNanos();
            sharing = nextSharing;
            apply(config);
        }
        // An equal configuration may be another object, with which each later comparison would take long.
        applied = config;
        redirect();
        if (own != null && accepts() && !published) {
            shared.publish(node, own);
            published = true;
        } else if (loopback && !accepts()) {
            shared.remove(node);
            published = false;
        }
    }

    /** The digest reads the whole configuration, so it is computed only when that has changed. */
    private Published describe(WiredBalancerNode desired, long sequence) {
        Published next = described == null || !desired.equals(wired)
                ? shared.describe(desired.node(), sequence)
                : new Published(described.pid(), sequence, described.digest());
        published &= next.equals(described)
                && desired.node().address().equals(wired.node().address());
        return next;
    }

    /** Renews the redirects until the listeners' own ports are bound. */
    private void redirect() {
        redirecting = successor || (redirecting && error != null);
        if (!redirecting || redirects == null || running == null) {
            return;
        }
        try {
            BalancerServer server = running.server();
            if (hasAddress()) {
                redirects.host().renew(stale ? List.of() : await(server.boundPorts(Side.HOST_EPHEMERAL)));
            }
            redirects.vpc().renew(await(server.boundPorts(Side.VPC_EPHEMERAL)));
        } catch (IOException | TimeoutException failure) {
            if (error == null) {
                log.atWarn().setCause(failure).log("connections not redirected, retrying");
            }
            error = "connections not redirected to the new data plane: " + failure.getMessage();
        }
    }

    private Set<Side> sides() {
        Set<Side> sides = EnumSet.noneOf(Side.class);
        // The tasks of a worker that is down cannot be sent to another balancer node, so a stale one serves them.
        if (!stale && hasAddress()) {
            sides.add(Side.HOST);
        }
        if (wired.namespace() != null && !successor) {
            sides.add(Side.VPC);
        }
        if (redirects != null) {
            sides.addAll(hasAddress() ? List.of(Side.HOST_EPHEMERAL, Side.VPC_EPHEMERAL) : List.of(Side.VPC_EPHEMERAL));
        }
        return sides;
    }

    private void apply(BalancerConfig config) {
        try {
            BalancerServer server = server();
            server.logTo(accessLog.log());
            boolean emulated = wired.namespace() == null;
            Map<Integer, Integer> ports = emulated ? Map.of() : BalancerFronts.localPorts(config);
            if (config.listeners().isEmpty()) {
                for (Side side : Side.values()) {
                    await(server.stopListening(side, GRACE));
                }
            }
            if (stale
                    || localPorts.entrySet().stream()
                            .anyMatch(old -> !ports.getOrDefault(old.getKey(), old.getValue())
                                    .equals(old.getValue()))) {
                await(server.stopListening(Side.HOST, GRACE));
            }
            localPorts = ports;
            if (redirects != null) {
                if (sparePorts.values().stream().anyMatch(ports::containsValue)) {
                    await(server.stopListening(Side.HOST_EPHEMERAL, GRACE));
                }
                // Random, because two workers of one machine may search at the same time.
                int start = ThreadLocalRandom.current().nextInt();
                sparePorts = BalancerFronts.sparePorts(ports, sparePorts, start, ServedBalancerNode::isFree);
            }
            try {
                await(server.apply(config, sides(), sharing));
            } finally {
                sharedPorts = await(server.boundPorts(Side.SHARED));
            }
            error = null;
        } catch (Exception failure) {
            String message = withAdvice(Objects.requireNonNullElse(failure.getMessage(), failure.toString()));
            if (!message.equals(error)) {
                log.atWarn()
                        .addKeyValue("balancer", config.arn())
                        .setCause(failure)
                        .log("load balancer not applied, retrying");
            }
            error = message;
        }
    }

    /** A listener cannot tell, since it would share a port with another data plane. */
    private static boolean isFree(int port) {
        try (var tcp = new Socket();
                var _ = new DatagramSocket(port)) {
            tcp.bind(new InetSocketAddress(port));
            return true;
        } catch (IOException taken) {
            return false;
        }
    }

    private String withAdvice(String failure) {
        if (wired.namespace() != null || !failure.contains(BindException.class.getName())) {
            return failure;
        }
        return failure
                + (failure.contains("Permission denied")
                        ? ". " + PRIVILEGED_PORT_ADVICE
                        : ". Stop the server that listens on this port on all addresses, or give the listener another port");
    }

    private BalancerServer server() throws IOException {
        if (running == null) {
            String path = wired.namespace();
            NetworkNamespace namespace = path == null ? null : new NetworkNamespace(path);
            Vertx vertx = namespace == null ? host : Transports.in(namespace);
            var environment = new BalancerServer.Environment(
                    host,
                    vertx,
                    BalancerServer.MAX_EVENT_LOOPS,
                    wired.node().address(),
                    port -> localPorts.getOrDefault(port, port),
                    port -> sparePorts.getOrDefault(port, 0),
                    (protocol, client, port) -> BalancerFronts.allows(
                            wired.node().ingress(), protocol.equals("udp") ? UDP : TCP, client, port),
                    reports -> targets = reports);
            running = new Running(namespace, vertx, new BalancerServer(environment));
        }
        return running.server();
    }

    private static <T> T await(Future<T> future) throws TimeoutException {
        return future.await(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    @Override
    public void close() {
        try {
            shared.remove(wired.node());
            if (running != null) {
                Running old = running;
                try (var _ = old.namespace()) {
                    Future<Void> closed = old.server().close();
                    await(old.namespace() == null ? closed : closed.eventually(old.vertx()::close));
                }
            }
            if (redirects != null) {
                redirects.host().remove();
            }
        } catch (Exception failure) {
            log.atWarn().setCause(failure).log("load balancer not closed");
        }
        accessLog.close();
    }
}
