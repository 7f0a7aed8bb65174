package io.gantry.worker.balancer;

import io.gantry.common.traffic.BalancerConfig.Protocol;
import io.gantry.common.traffic.TargetGroupConfig;
import io.gantry.common.traffic.TargetGroupConfig.Target;
import io.gantry.worker.balancer.core.CheckResult;
import io.gantry.worker.balancer.core.HealthState;
import io.gantry.worker.balancer.core.ServiceConnectAttributes;
import io.gantry.worker.balancer.core.StickyCookie;
import io.gantry.worker.balancer.core.TargetChoice;
import io.gantry.worker.balancer.core.Uris;
import io.vertx.core.Future;
import io.vertx.core.http.HttpClientAgent;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpMethod;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** One registered target, as one event loop sees it: its health, its pooled connections and the traffic under way. */
final class Upstream implements TargetChoice.Candidate {
    /** A request, connection or flow that uses a target. */
    interface User {
        void abort();

        /** Its target has stopped accepting connections. */
        default void targetUnreachable() {}
    }

    /** Of all loops together. */
    private static final int MAX_HTTP1_CONNECTIONS = 16_384;

    final Network network;
    final TargetState state;
    final int connectTimeoutMillis;
    Target target;
    HealthState health = HealthState.INITIAL;
    long slowStartSinceMillis;

    /** Whether its health checks have ever found it healthy. */
    boolean hasPassed;

    private @Nullable Runnable onIdle;
    private final String token;
    private final int maxConnections;
    private final boolean tls;
    private final boolean http2;
    private final Set<User> users = new HashSet<>();

    private @Nullable Http1Pool http1Pool;
    private @Nullable HttpClientAgent http2Pool;
    private boolean removed;

    Upstream(Target target, TargetState state, TargetGroupConfig group, Balancer balancer) {
        this.state = state;
        this.target = target;
        network = target.inVpc() ? balancer.vpc : balancer.host;
        maxConnections = MAX_HTTP1_CONNECTIONS / balancer.loops.all.size();
        connectTimeoutMillis = group.attributes().containsKey(ServiceConnectAttributes.DISCOVERY_NAME)
                ? ServiceConnectGroup.CONNECT_TIMEOUT_MILLIS
                : Network.CONNECT_TIMEOUT_MILLIS;
        token = StickyCookie.token(target.key());
        tls = group.protocol() == Protocol.HTTPS;
        http2 = usesHttp2(group);
    }

    static boolean usesHttp2(TargetGroupConfig group) {
        return "HTTP2".equals(group.protocolVersion()) || "GRPC".equals(group.protocolVersion());
    }

    /**
     * Takes a pooled connection, unless it should be a {@code fresh} one of HTTP/1, or makes one; nothing is sent yet.
     */
    Future<HttpClientRequest> request(HttpMethod method, String uri, boolean fresh) {
        if (http2) {
            return network.call(vertx -> {
                if (http2Pool == null) {
                    http2Pool = client().create(vertx);
                }
                return http2Pool.request(method, target.port(), target.address(), uri);
            });
        }
        if (http1Pool == null) {
            http1Pool = new Http1Pool(maxConnections, () -> client().connect(network, target.address(), target.port()));
        }
        return http1Pool.request(method, Uris.forUtf8Encoder(uri), fresh);
    }

    private TargetClient client() {
        return new TargetClient(tls, http2, connectTimeoutMillis);
    }

    void acquire(User user) {
        if (users.add(user)) {
            state.outstanding.incrementAndGet();
        }
    }

    void release(User user) {
        if (users.remove(user)) {
            state.outstanding.decrementAndGet();
        }
        closeIfUnused();
        if (onIdle != null) {
            whenIdle(onIdle);
        }
    }

    /** Runs an action once, as soon as the target has no user on this loop. */
    void whenIdle(Runnable action) {
        onIdle = users.isEmpty() ? null : action;
        if (users.isEmpty()) {
            action.run();
        }
    }

    void notifyUnreachable() {
        List.copyOf(users).forEach(User::targetUnreachable);
    }

    /** Closes the pool once the traffic under way has ended. */
    void remove() {
        removed = true;
        onIdle = null;
        closeIfUnused();
    }

    void abortTraffic() {
        List.copyOf(users).forEach(User::abort);
    }

    /** Closes the pool of a target that gets no new traffic and has none left. */
    void closeIfUnused() {
        if (!(removed || draining()) || !users.isEmpty()) {
            return;
        }
        if (http1Pool != null) {
            http1Pool.close();
            http1Pool = null;
        }
        if (http2Pool != null) {
            http2Pool.close();
            http2Pool = null;
        }
    }

    boolean isRemoved() {
        return removed;
    }

    boolean http2() {
        return http2;
    }

    @Override
    public String token() {
        return token;
    }

    @Override
    public boolean healthy() {
        CheckResult verdict = health.verdict();
        return verdict == null ? target.healthy() : verdict.passed();
    }

    @Override
    public boolean draining() {
        return target.draining();
    }

    @Override
    public int outstanding() {
        return state.outstanding.get();
    }

    /** The traffic of this loop alone. */
    int inFlight() {
        return users.size();
    }

    @Override
    public long slowStartSinceMillis() {
        return slowStartSinceMillis;
    }
}
