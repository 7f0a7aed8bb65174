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
import io.vertx.core.Vertx;
import io.vertx.core.http.Http2Settings;
import io.vertx.core.http.HttpClientAgent;
import io.vertx.core.http.HttpClientBuilder;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.http.PoolOptions;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** One registered target: its health, its pooled connections and the traffic under way. */
final class Upstream implements TargetChoice.Candidate {
    private static final int MAX_CONNECTIONS = 16_384;
    private static final int MAX_RESPONSE_HEADER_BYTES = 32 * 1024;
    private static final int POOLED_IDLE_SECONDS = 60;

    /** A request, connection or flow that uses a target. */
    interface User {
        void abort();
    }

    final Network network;
    final int connectTimeoutMillis;
    Target target;
    HealthState health = HealthState.INITIAL;
    long slowStartSinceMillis;
    private final String token;
    private final boolean tls;
    private final boolean http2;
    private final Set<User> users = new HashSet<>();

    private @Nullable HttpClientAgent client;
    private boolean removed;

    Upstream(Target target, TargetGroupConfig group, Network network) {
        this.target = target;
        this.network = network;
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

    static HttpClientBuilder clientBuilder(Vertx vertx, boolean tls, boolean http2, int connectTimeoutMillis) {
        HttpClientOptions options = clientOptions(tls, http2).setConnectTimeout(connectTimeoutMillis);
        return vertx.httpClientBuilder().with(options).withConnectHandler(connection -> prepare(connection, options));
    }

    private static void prepare(HttpConnection connection, HttpClientOptions options) {
        connection.exceptionHandler(Sockets::logFailure);
        // A target may respond and close during an upload; its response is read after the failed
        // write.
        Sockets.channel(connection).config().setAutoClose(false);
        Sockets.acceptBareLineFeeds(connection, options);
        InterimResponses.install(Sockets.channel(connection));
    }

    private static HttpClientOptions clientOptions(boolean tls, boolean http2) {
        return new HttpClientOptions()
                .setProtocolVersion(http2 ? HttpVersion.HTTP_2 : HttpVersion.HTTP_1_1)
                .setHttp2ClearTextUpgrade(false)
                .setSsl(tls)
                .setUseAlpn(tls && http2)
                .setTrustAll(true)
                .setVerifyHost(false)
                .setKeepAliveTimeout(POOLED_IDLE_SECONDS)

                // Streams have their own windows. Netty holds back all of them once one has more to
                // send than this.
                .setHttp2ConnectionWindowSize(1 << 30)
                .setHttp2MultiplexingLimit(HttpFrontend.MAX_STREAMS)
                .setInitialSettings(
                        new Http2Settings().setPushEnabled(false).setMaxHeaderListSize(HttpFrontend.MAX_HEADER_BYTES))
                .setMaxChunkSize(64 * 1024)
                .setMaxHeaderSize(MAX_RESPONSE_HEADER_BYTES);
    }

    /** Takes a pooled connection or makes one; nothing is sent yet. */
    Future<HttpClientRequest> request(HttpMethod method, String uri) {
        return network.call(vertx -> {
            if (client == null) {
                client = clientBuilder(vertx, tls, http2, connectTimeoutMillis)
                        .with(new PoolOptions()
                                .setHttp1MaxSize(http2 ? 128 : MAX_CONNECTIONS)
                                .setHttp2MaxSize(128))
                        .build();
            }
            return client.request(method, target.port(), target.address(), http2 ? uri : Uris.forUtf8Encoder(uri));
        });
    }

    void acquire(User user) {
        users.add(user);
    }

    void release(User user) {
        users.remove(user);
        closeIfUnused();
    }

    /** Closes the pool once the traffic under way has ended. */
    void remove() {
        removed = true;
        closeIfUnused();
    }

    void abortTraffic() {
        List.copyOf(users).forEach(User::abort);
    }

    private void closeIfUnused() {
        if (removed && users.isEmpty() && client != null) {
            client.close();
            client = null;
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
        return users.size();
    }

    @Override
    public long slowStartSinceMillis() {
        return slowStartSinceMillis;
    }
}
