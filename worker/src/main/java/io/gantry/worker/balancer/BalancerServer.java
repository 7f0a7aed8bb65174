package io.gantry.worker.balancer;

import io.gantry.common.patch.KeyedList;
import io.gantry.common.traffic.BalancerConfig;
import io.gantry.common.traffic.BalancerConfig.Listener;
import io.gantry.common.traffic.BalancerConfig.Protocol;
import io.gantry.common.traffic.SharedPort;
import io.gantry.common.traffic.TargetReport;
import io.gantry.common.traffic.TrafficCounts;
import io.gantry.worker.balancer.core.Attributes;
import io.gantry.worker.balancer.core.TrafficCounter;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.internal.ContextInternal;
import io.vertx.core.internal.VertxInternal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntUnaryOperator;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Runs one load balancer. Any thread may call it; calls take effect in order. */
public final class BalancerServer {
    /**
     * Where a balancer runs. The callbacks run on any of its event loops and must not block.
     *
     * @param host listens, and calls the targets outside the VPC
     * @param vpc opens its sockets in the balancer's network namespace; may be {@code host}
     * @param maxEventLoops how many of the host's event loops it may use
     * @param localPort the port to bind for a listener's port
     * @param sparePort the same for {@link Side#HOST_EPHEMERAL}; 0 lets the kernel choose
     * @param reports gets the reports on all checked targets whenever one changes
     */
    public record Environment(
            Vertx host,
            Vertx vpc,
            int maxEventLoops,
            String bindAddress,
            IntUnaryOperator localPort,
            IntUnaryOperator sparePort,
            Ingress ingress,
            Consumer<List<TargetReport>> reports) {
        /** With spare ports that the kernel chooses. */
        public Environment(
                Vertx host,
                Vertx vpc,
                int maxEventLoops,
                String bindAddress,
                IntUnaryOperator localPort,
                Ingress ingress,
                Consumer<List<TargetReport>> reports) {
            this(host, vpc, maxEventLoops, bindAddress, localPort, _ -> 0, ingress, reports);
        }
    }

    /** The balancer's security groups, asked once for each connection or UDP flow. */
    @FunctionalInterface
    public interface Ingress {
        /** The protocol is {@code tcp} or {@code udp}. */
        boolean allows(String protocol, String clientAddress, int listenerPort);
    }

    /** Where listeners accept connections. */
    public enum Side {
        /** On the environment's address and local ports. */
        HOST,
        /** In the balancer's network namespace, on the listeners' own ports. */
        VPC,

        /** As {@link #HOST}, on the environment's spare ports. */
        HOST_EPHEMERAL,

        /** As {@link #VPC}, on ports that the kernel chooses. */
        VPC_EPHEMERAL,
        /** As a {@link Sharing} says. */
        SHARED
    }

    /**
     * The listeners that are also served on the addresses of the machine.
     *
     * @param ports those of the listeners
     * @param udp the sockets of the UDP listeners, which are not shared
     */
    public record Sharing(
            SharedPortServer server, String nodeId, List<SharedPort> ports, Set<SharedPortServer.Endpoint> udp) {}

    /** The port that a listener has bound. */
    public record BoundPort(boolean udp, int listenerPort, int port) {}

    private record Binding(Side side, Protocol protocol, int port, SharedPortServer.@Nullable Endpoint endpoint) {}

    private record Applied(
            BalancerConfig config,
            Set<Side> sides,
            @Nullable Sharing sharing) {}

    /** Each loop has a copy of all targets, and connections of its own to them. */
    public static final int MAX_EVENT_LOOPS = 16;

    private final Environment environment;
    private final ContextInternal context;
    private final Map<Binding, BoundListener> listening = new HashMap<>();
    private final Map<Binding, BoundPort> ports = new HashMap<>();
    private final EventLoops loops;
    private volatile @Nullable AccessLog accessLog;
    private Future<?> lastCall = Future.succeededFuture();
    private boolean closed;

    /** Null unless all its listeners run, and no others. */
    private @Nullable Applied applied;

    public BalancerServer(Environment environment) {
        this.environment = environment;
        context = ((VertxInternal) environment.host()).createEventLoopContext();
        loops = new EventLoops(environment, context);
    }

    /**
     * Puts a configuration in force; only a listener that is gone loses its connections. If a listener cannot start,
     * the future fails, the others serve, and the next call tries again.
     */
    public Future<Void> apply(BalancerConfig config) {
        return apply(config, Set.of(Side.HOST));
    }

    /** As {@link #apply(BalancerConfig)}, with each listener on these sides. */
    public Future<Void> apply(BalancerConfig config, Set<Side> sides) {
        return apply(config, sides, null);
    }

    /** The same, and on the addresses of the machine. */
    public Future<Void> apply(BalancerConfig config, Set<Side> sides, @Nullable Sharing sharing) {
        return inOrder(
                () -> closed ? Future.failedFuture("the balancer is closed") : reconcile(config, sides, sharing));
    }

    /**
     * Stops accepting connections until the next {@link #apply}. Requests under way get the grace period to finish; the
     * future does not wait for them.
     */
    public Future<Void> stopListening(Side side, Duration grace) {
        return inOrder(() -> {
            applied = null;
            List<Future<?>> stopping = new ArrayList<>();
            for (Binding binding : List.copyOf(listening.keySet())) {
                if (binding.side() == side) {
                    stopping.add(
                            Objects.requireNonNull(listening.remove(binding)).shutdown(grace));
                }
            }
            return Future.join(stopping);
        });
    }

    /** The traffic since the last call: of the whole balancer, and of each target group. */
    public Future<List<TrafficCounts>> takeTraffic(String source) {
        return loops.call(loops.all, balancer -> Future.succeededFuture(balancer.takeTraffic()))
                .map(taken -> {
                    var sums = new HashMap<String, TrafficCounter>();
                    taken.forEach(counters ->
                            counters.forEach((name, each) -> sums.merge(name, each, TrafficCounter::addAll)));
                    return sums.entrySet().stream()
                            .map(each -> each.getValue().counts(source, each.getKey()))
                            .toList();
                });
    }

    /** The ports of the listeners on one side. */
    public Future<List<BoundPort>> boundPorts(Side side) {
        Promise<List<BoundPort>> found = Promise.promise();
        context.runOnContext(_ -> found.complete(listening.keySet().stream()
                .filter(binding -> binding.side() == side)
                .map(binding -> Objects.requireNonNull(ports.get(binding)))
                .toList()));
        return found.future();
    }

    /** Sets the access log, or none, from the next {@link #apply} on. */
    public void logTo(@Nullable AccessLog log) {
        accessLog = log;
    }

    /** Closes all listeners and connections. */
    public Future<Void> close() {
        return inOrder(() -> {
            closed = true;
            return unbind(Set.copyOf(listening.keySet()))
                    .eventually(() ->
                            loops.call(loops.all, balancer -> balancer.close().mapEmpty()));
        });
    }

    private Future<Void> inOrder(Supplier<Future<?>> call) {
        Promise<Void> done = Promise.promise();
        context.runOnContext(_ -> {
            Promise<Void> turn = context.promise();
            Future<?> previous = lastCall;
            lastCall = turn.future().compose(_ -> call.get().<Void>mapEmpty()).onComplete(done);
            previous.onComplete(_ -> turn.complete());
        });
        return done.future();
    }

    private Future<?> reconcile(BalancerConfig config, Set<Side> sides, @Nullable Sharing sharing) {
        var attributes = new Attributes(config.attributes());
        Applied before = applied;
        applied = null;
        KeyedList.Difference<Listener> change = before != null
                        && before.sides().equals(sides)
                        && Objects.equals(before.sharing(), sharing)
                        && before.config().attributes().equals(config.attributes())
                ? KeyedList.difference(before.config().listeners(), config.listeners())
                : null;
        Map<Binding, Listener> wanted = bindings(change == null ? config.listeners() : change.added(), sides, sharing);
        var leaving = new HashSet<>((change == null ? listening : bindings(change.removed(), sides, sharing)).keySet());
        leaving.removeAll(wanted.keySet());
        Future<?> unbound = unbind(leaving);
        var changed = new HashMap<BoundListener, Listener>();
        var added = new LinkedHashMap<Binding, Listener>();
        wanted.forEach((binding, listener) -> {
            BoundListener running = listening.get(binding);
            if (running == null) {
                added.put(binding, listener);
            } else {
                changed.put(running, listener);
            }
        });
        AccessLog log = accessLog;
        // Rules change in the same turn of each event loop as the groups that they name.
        Future<?> updated = loops.call(loops.all, balancer -> {
            balancer.accessLog = log;
            balancer.update(config.targetGroups());
            var updates = new ArrayList<Future<?>>();
            changed.forEach((running, listener) -> updates.add(naming(listener, Future.future(done -> {
                running.update(balancer, listener, attributes);
                done.complete();
            }))));
            return Future.join(updates);
        });
        List<Future<?>> results = new ArrayList<>(List.of(unbound, updated));
        added.forEach((binding, listener) ->
                results.add(naming(listener, unbound.transform(_ -> bind(binding, listener, attributes, sharing)))));
        return Future.join(results)
                .andThen(all -> applied = all.succeeded() ? new Applied(config, sides, sharing) : null);
    }

    private static Map<Binding, Listener> bindings(
            List<Listener> listeners, Set<Side> sides, @Nullable Sharing sharing) {
        Map<Binding, Listener> bindings = new LinkedHashMap<>();
        for (Listener listener : listeners) {
            for (Protocol protocol : listener.protocol() == Protocol.TCP_UDP
                    ? List.of(Protocol.TCP, Protocol.UDP)
                    : List.of(listener.protocol())) {
                sides.forEach(side -> bindings.put(new Binding(side, protocol, listener.port(), null), listener));
                if (sharing == null
                        || !sharing.ports().contains(new SharedPort(listener.port(), listener.protocol()))) {
                    continue;
                }
                if (protocol == Protocol.UDP) {
                    sharing.udp().stream()
                            .filter(each -> each.listenerPort() == listener.port())
                            .forEach(each ->
                                    bindings.put(new Binding(Side.SHARED, protocol, listener.port(), each), listener));
                } else {
                    bindings.put(new Binding(Side.SHARED, protocol, listener.port(), null), listener);
                }
            }
        }
        return bindings;
    }

    private static Future<?> naming(Listener listener, Future<?> result) {
        return result.recover(failure -> Future.failedFuture(
                new IllegalStateException("listener on port " + listener.port() + ": " + failure, failure)));
    }

    private Future<?> bind(Binding binding, Listener listener, Attributes attributes, @Nullable Sharing sharing) {
        SharedPortServer.Endpoint endpoint = binding.endpoint();
        Sharing handover = binding.side() == Side.SHARED && endpoint == null ? sharing : null;
        boolean inHost = binding.side() == Side.HOST || binding.side() == Side.HOST_EPHEMERAL || endpoint != null;
        String address = endpoint != null ? endpoint.address() : inHost ? environment.bindAddress() : "0.0.0.0";
        int port = switch (binding.side()) {
            case HOST -> environment.localPort().applyAsInt(binding.port());
            case VPC -> binding.port();
            case HOST_EPHEMERAL -> environment.sparePort().applyAsInt(binding.port());
            case VPC_EPHEMERAL -> 0;
            case SHARED -> endpoint == null ? 0 : endpoint.port();
        };
        Function<Balancer, Network> network = balancer ->
                handover != null ? balancer.handover(handover.server()) : inHost ? balancer.host : balancer.vpc;
        Predicate<String> misdirected = host ->
                handover != null && handover.server().routes().isMisdirected(handover.nodeId(), binding.port(), host);
        boolean udp = binding.protocol() == Protocol.UDP;
        String ownAddress =
                endpoint != null || environment.bindAddress().isEmpty() ? address : environment.bindAddress();
        var bound = new BoundListener(loops, udp, listener, attributes);
        return bound.listen(address, port, network, (balancer, front) -> switch (binding.protocol()) {
                    case HTTP, HTTPS -> new HttpFrontend(balancer, front, bound, listener, attributes, misdirected);
                    case TCP, TLS, TCP_UDP -> new TcpFrontend(balancer, front, bound, listener);
                    case UDP -> new UdpFrontend(balancer, front, listener, ownAddress);
                })
                .onSuccess(actual -> {
                    listening.put(binding, bound);
                    ports.put(binding, new BoundPort(udp, binding.port(), actual));
                });
    }

    private Future<?> unbind(Set<Binding> bindings) {
        List<Future<?>> closing = new ArrayList<>();
        for (Binding binding : bindings) {
            ports.remove(binding);
            closing.add(Objects.requireNonNull(listening.remove(binding)).close());
        }
        return Future.join(closing);
    }
}
