package io.gantry.worker.balancer;

import io.gantry.common.http.LateUpgradeFilter;
import io.gantry.common.traffic.BalancerConfig.Listener;
import io.gantry.common.traffic.ListenerRule;
import io.gantry.common.traffic.TrafficCounts.Counter;
import io.gantry.worker.balancer.core.Attributes;
import io.gantry.worker.balancer.core.HttpSettings;
import io.gantry.worker.balancer.core.Redirects;
import io.gantry.worker.balancer.core.RequestHead;
import io.gantry.worker.balancer.core.RequestValidator;
import io.gantry.worker.balancer.core.RuleMatcher;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.vertx.core.Future;
import io.vertx.core.http.Http2Settings;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.net.HostAndPort;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;

/** An HTTP or HTTPS listener: admits connections, validates requests and applies the rules. */
final class HttpFrontend implements Frontend {
    private static final int MAX_REQUEST_LINE_BYTES = 16 * 1024;
    static final int MAX_HEADER_BYTES = 64 * 1024;
    static final int MAX_STREAMS = 128;
    private static final int MAX_SERVICE_CONNECT_STREAMS = 1_024;

    /** Renewed when half of it is consumed, which {@link #MAX_STREAMS} stalled uploads do not prevent. */
    private static final int CONNECTION_WINDOW_BYTES = 2 * MAX_STREAMS * 64 * 1024;

    /** A connection with more cancelled streams in a window is closed. */
    private static final int MAX_RESETS = 5_000;

    private static final int RESET_WINDOW_SECONDS = 10;

    /** How long an idle connection stays open after the listener has closed. */
    private static final Duration SHUTDOWN_DELAY = Duration.ofSeconds(5);

    final Balancer balancer;
    final int port;
    final String scheme;
    private final Map<HttpConnection, ClientConnection> clients = new HashMap<>();

    private final HttpServer server;
    private final ListeningSocket socket;
    private RuleMatcher rules;
    private final Network front;

    /** Whether a host belongs to another balancer. */
    private final Predicate<String> misdirected;

    private HttpSettings settings;
    private boolean shuttingDown;

    HttpFrontend(
            Balancer balancer,
            Network front,
            BoundListener bound,
            Listener listener,
            Attributes attributes,
            Predicate<String> misdirected) {
        this.misdirected = misdirected;
        this.balancer = balancer;
        this.front = front;
        port = listener.port();
        rules = new RuleMatcher(listener.rules());
        settings = HttpSettings.of(attributes, new Attributes(listener.attributes()));
        socket = bound.socket;
        ListenerTls tls = bound.tls;
        scheme = tls == null ? "http" : "https";
        HttpServerOptions options = new HttpServerOptions()
                // Saves a write queue of 5 KiB for each connection.
                .setStrictThreadMode(true)
                .setHttp2ClearTextEnabled(settings.cleartextHttp2())
                .setMaxInitialLineLength(MAX_REQUEST_LINE_BYTES)
                .setMaxHeaderSize(MAX_HEADER_BYTES)
                .setMaxChunkSize(64 * 1024)
                .setHttp2ConnectionWindowSize(CONNECTION_WINDOW_BYTES)
                .setHttp2RstFloodMaxRstFramePerWindow(MAX_RESETS)
                .setHttp2RstFloodWindowDuration(RESET_WINDOW_SECONDS)
                .setPerFrameWebSocketCompressionSupported(false)
                .setPerMessageWebSocketCompressionSupported(false)
                .setInitialSettings(new Http2Settings()
                        .setMaxConcurrentStreams(
                                settings.isServiceConnect() ? MAX_SERVICE_CONNECT_STREAMS : MAX_STREAMS)
                        .setMaxHeaderListSize(MAX_HEADER_BYTES));
        if (tls != null) {
            tls.install(options);
        }
        server = front.call(vertx -> vertx.createHttpServer(options));
    }

    @Override
    public Future<Integer> listen(String address, int localPort) {
        return server.connectionHandler(this::accept)
                .requestHandler(this::handle)
                .invalidRequestHandler(this::handle)
                .exceptionHandler(Sockets::logFailure)
                .listen(localPort, address)
                .map(HttpServer::actualPort);
    }

    @Override
    public void update(Listener listener, Attributes attributes) {
        rules = new RuleMatcher(listener.rules());
        settings = HttpSettings.of(attributes, new Attributes(listener.attributes()));
    }

    @Override
    public Future<?> close() {
        List.copyOf(clients.values())
                .forEach(client -> List.copyOf(client.exchanges).forEach(Exchange::abort));
        return server.close();
    }

    @Override
    public Future<?> shutdown(Duration grace) {
        shuttingDown = true;
        return socket.close().andThen(_ -> server.shutdown(grace));
    }

    boolean isShuttingDown() {
        return shuttingDown;
    }

    HttpSettings settings() {
        return settings;
    }

    private void accept(HttpConnection connection) {
        if (settings.cleartextHttp2()) {
            LateUpgradeFilter.addTo(connection);
        }
        socket.accepted(Sockets.channel(connection));
        connection.exceptionHandler(Sockets::logFailure);
        if (!balancer.admits(front, "tcp", connection.remoteAddress().hostAddress(), port)) {
            connection.close();
            return;
        }
        Sockets.delayShutdown(connection, SHUTDOWN_DELAY);
        var client = new ClientConnection(this, connection);
        clients.put(connection, client);
        balancer.track(client);
        balancer.traffic().increment(Counter.NEW_CONNECTIONS);
        // The channel's own future, since the connection's handler is lost in an upgrade.
        Sockets.channel(connection).closeFuture().addListener(_ -> {
            client.ignoreFurtherRequests();
            clients.remove(connection);
            if (client.exchanges.isEmpty()) {
                balancer.untrack(client);
            }
        });
    }

    private void handle(HttpServerRequest request) {
        ClientConnection client = clients.get(request.connection());
        if (client == null || client.isClosing()) {
            return;
        }
        var exchange = new Exchange(this, client, request);
        if (request.decoderResult().isFailure()) {
            exchange.reject(request.decoderResult().cause() instanceof TooLongHttpLineException ? 414 : 400);
        } else {
            exchange.start(() -> route(exchange, request));
        }
    }

    private void route(Exchange exchange, HttpServerRequest request) {
        HostAndPort authority = ForwardedHeaders.authority(request);
        if (authority == null) {
            exchange.reject(400);
            return;
        }
        if (misdirected.test(authority.host())) {
            // A browser then opens a connection of its own for that name.
            exchange.reject(421);
            return;
        }
        var head = new RequestHead(
                request.method().name(),
                authority.host(),
                Objects.requireNonNullElse(request.path(), ""),
                Objects.requireNonNullElse(request.query(), ""),
                request.remoteAddress().hostAddress(),
                request.headers()::getAll);
        int rejection = RequestValidator.validate(head, request.uri(), request.version() == HttpVersion.HTTP_1_1);
        if (rejection != RequestValidator.VALID) {
            exchange.reject(rejection);
            return;
        }
        if (request.version() == HttpVersion.HTTP_1_0 && request.headers().contains("content-length")) {
            // In HTTP/1.0 the decoder keeps the first of two lengths and hides the second.
            exchange.closeAfterResponse();
        }
        if (ForwardedHeaders.hasConnectionOption(request.headers(), "close")) {
            exchange.closeAfterResponse();
        }
        ListenerRule rule = rules.match(head);
        if (exchange.entry != null && rule != null) {
            exchange.entry.matched(rule);
        }
        if (rule != null && rule.forward() != null) {
            Forwarding.start(exchange, rule.forward(), authority);
        } else if (rule != null && rule.redirect() != null) {
            request.response().putHeader("location", Redirects.location(rule.redirect(), scheme, port, head));
            balancer.traffic().increment(Counter.REDIRECTS);
            exchange.respond(rule.redirect().status());
        } else if (rule != null && rule.fixedResponse() != null) {
            ListenerRule.FixedResponse fixed = rule.fixedResponse();
            balancer.traffic().increment(Counter.FIXED_RESPONSES);
            exchange.respond(
                    fixed.status(),
                    Objects.requireNonNullElse(fixed.contentType(), "text/plain") + "; charset=utf-8",
                    fixed.body());
        } else {
            exchange.respond(503);
        }
    }
}
