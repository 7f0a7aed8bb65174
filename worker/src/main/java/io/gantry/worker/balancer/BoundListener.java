package io.gantry.worker.balancer;

import io.gantry.common.traffic.BalancerConfig.Listener;
import io.gantry.common.traffic.BalancerConfig.Protocol;
import io.gantry.worker.balancer.core.Attributes;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** One socket of a listener. Its connections go in turn to a {@link Frontend} on each event loop. */
final class BoundListener {
    /** Servers of Vert.x that ask for the same negative port share one that the kernel chooses. */
    private static final AtomicInteger ephemeralPorts = new AtomicInteger();

    final ListeningSocket socket = new ListeningSocket();

    /** One for all loops, so that a client can resume its session on any of them. */
    final @Nullable ListenerTls tls;

    private final EventLoops loops;
    private final boolean udp;
    private final Map<Balancer, Frontend> frontends = new ConcurrentHashMap<>();

    BoundListener(EventLoops loops, boolean udp, Listener listener, Attributes attributes) {
        this.loops = loops;
        this.udp = udp;
        tls = listener.protocol() == Protocol.HTTPS || listener.protocol() == Protocol.TLS
                ? new ListenerTls(listener, attributes)
                : null;
    }

    /** Yields the bound port; the kernel chooses one for 0. */
    Future<Integer> listen(
            String address,
            int port,
            Function<Balancer, Network> network,
            BiFunction<Balancer, Network, Frontend> create) {
        int requested = port == 0 && !udp ? ephemeralPorts.decrementAndGet() : port;
        return loops.call(udp ? List.of(loops.first()) : loops.all, balancer -> {
                    Network front = network.apply(balancer);
                    return front.call(_ -> frontends
                            .computeIfAbsent(balancer, _ -> create.apply(balancer, front))
                            .listen(address, requested));
                })
                .map(List::getFirst)
                .recover(failure -> close().transform(_ -> Future.failedFuture(failure)));
    }

    /** Applies to the new requests and connections of one loop, on which it is called. */
    void update(Balancer balancer, Listener listener, Attributes attributes) {
        Frontend frontend = frontends.get(balancer);
        if (frontend != null) {
            frontend.update(listener, attributes);
        }
        if (tls != null && balancer.isFirst()) {
            tls.update(listener, attributes);
        }
    }

    Future<?> shutdown(Duration grace) {
        return onEach(frontend -> frontend.shutdown(grace));
    }

    Future<?> close() {
        return onEach(Frontend::close);
    }

    private Future<?> onEach(Function<Frontend, Future<?>> action) {
        return loops.call(
                List.copyOf(frontends.keySet()),
                balancer -> action.apply(Objects.requireNonNull(frontends.get(balancer)))
                        .mapEmpty());
    }
}
