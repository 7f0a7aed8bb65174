package io.gantry.control.http;

import io.gantry.common.http.LateUpgradeFilter;
import io.gantry.common.http.SystemResolver;
import io.gantry.common.wire.Dispatcher;
import io.gantry.common.wire.HttpReply;
import io.gantry.common.wire.HttpRequest;
import io.gantry.common.wire.RequestKind;
import io.gantry.control.aws.TransferEndpoint;
import io.gantry.control.operator.OperatorApi;
import io.vertx.core.Deployable;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.http.Http2Settings;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.SocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Takes requests off the wire on event loops and has them answered on virtual threads. */
public final class HttpServer implements AutoCloseable {
    /** Threads that share the connections. */
    public static final int EVENT_LOOPS = 2;

    private static final Logger log = LoggerFactory.getLogger(HttpServer.class);

    /** Larger than any request that ECS takes; agents' reports are far smaller. */
    static final int LARGEST_BODY_BYTES = RequestKind.CONTROL.maxBodyBytes();

    private static final int LARGEST_HEADERS_BYTES = 32 << 10;
    private static final int LONGEST_LINE_BYTES = 16 << 10;
    static final int MAX_HEADERS = 100;
    private static final int MAX_RESETS_PER_SECOND = 1_000;
    private static final int MAX_STREAMS = 128;
    static final int IDLE_SECONDS = 180;

    /** As long as the slowest request may take. */
    private static final int DRAIN_SECONDS = 5;

    /** An agent's inventory names all of its tasks in one message. */
    private static final int LARGEST_MESSAGE_BYTES = 4 << 20;

    private final Vertx vertx;
    private final RequestRouter router;

    /** One on each event loop, all of which listen on the same port. */
    private final Queue<io.vertx.core.http.HttpServer> servers = new ConcurrentLinkedQueue<>();

    /** What a path that is no API call answers. */
    public interface Page {
        HttpReply reply();
    }

    /** A path that turns into a socket. Called on an event loop with the request paused. */
    public interface Upgrade {
        void open(HttpServerRequest request);
    }

    /** Answers the requests of browsers. */
    public interface Site {
        /** Whether a request is the site's; called on an event loop. */
        boolean serves(HttpRequest request);

        /** The reply, with its content if that is streamed. May block. */
        OperatorApi.Download answer(HttpRequest request);
    }

    /** Listens, with the default limits for this heap. */
    public HttpServer(
            Vertx vertx,
            String host,
            int port,
            Dispatcher dispatcher,
            Map<String, Page> pages,
            Map<String, Upgrade> upgrades,
            OperatorApi operators,
            ExecutorService virtualThreads) {
        this(
                vertx,
                host,
                port,
                dispatcher,
                pages,
                upgrades,
                operators,
                virtualThreads,
                HttpLimits.forHeap(Runtime.getRuntime().maxMemory()));
    }

    /**
     * Listens.
     *
     * @param pages answers to GET by path
     * @param upgrades sockets by path
     * @param operators answers POST under its own paths
     * @param virtualThreads where API calls are answered
     */
    public HttpServer(
            Vertx vertx,
            String host,
            int port,
            Dispatcher dispatcher,
            Map<String, Page> pages,
            Map<String, Upgrade> upgrades,
            OperatorApi operators,
            ExecutorService virtualThreads,
            HttpLimits limits) {
        this(
                vertx,
                host,
                port,
                dispatcher,
                pages,
                upgrades,
                operators,
                null,
                List.of(),
                () -> null,
                virtualThreads,
                limits);
    }

    /**
     * Listens, and also serves a site and streamed requests.
     *
     * @param unavailable why the node serves nothing but its pages; null while it serves. Called on event loops
     */
    public HttpServer(
            Vertx vertx,
            String host,
            int port,
            Dispatcher dispatcher,
            Map<String, Page> pages,
            Map<String, Upgrade> upgrades,
            OperatorApi operators,
            @Nullable Site site,
            List<TransferEndpoint> transfers,
            Supplier<@Nullable String> unavailable,
            ExecutorService virtualThreads,
            HttpLimits limits) {
        this.vertx = vertx;
        var connections = new ConnectionLimiter(limits);
        router = new RequestRouter(
                vertx,
                dispatcher,
                Map.copyOf(pages),
                Map.copyOf(upgrades),
                operators,
                site,
                transfers,
                unavailable,
                virtualThreads,
                connections,
                new RequestBudget(limits.bufferBytes()),
                new RequestBudget(limits.bufferBytes()),
                new RequestBudget(limits.bufferBytes()));
        AcceptHooks.add(vertx, connections::accept);
        var options = new HttpServerOptions()
                .setInitialSettings(new Http2Settings()
                        .setMaxConcurrentStreams(MAX_STREAMS)
                        .setMaxHeaderListSize(LARGEST_HEADERS_BYTES + LONGEST_LINE_BYTES))
                // Each stream has its own window, so a paused one must not block the
                // others.
                .setHttp2ConnectionWindowSize(1 << 30)
                .setHttp2RstFloodMaxRstFramePerWindow(MAX_RESETS_PER_SECOND)
                .setHttp2RstFloodWindowDuration(1)
                .setHttp2RstFloodWindowDurationTimeUnit(TimeUnit.SECONDS)
                .setMaxHeaderSize(LARGEST_HEADERS_BYTES)
                .setMaxChunkSize(ConnectionLimiter.STREAMED_SLICE_BYTES)
                .setMaxInitialLineLength(LONGEST_LINE_BYTES)
                .setMaxWebSocketFrameSize(LARGEST_MESSAGE_BYTES)
                .setMaxWebSocketMessageSize(LARGEST_MESSAGE_BYTES)
                // No agent asks for it, and whatever is no socket would pay for it, too.
                .setPerFrameWebSocketCompressionSupported(false)
                .setPerMessageWebSocketCompressionSupported(false)
                .setIdleTimeout(IDLE_SECONDS)
                .setIdleTimeoutUnit(TimeUnit.SECONDS);
        SocketAddress address =
                port == 0 ? SocketAddress.sharedRandomPort(1, host) : SocketAddress.inetSocketAddress(port, host);
        // Vert.x gives each its own event loop, and connections to one after the other.
        Supplier<Deployable> listeners = () -> _ -> listen(options, address);
        try {
            vertx.deployVerticle(listeners, new DeploymentOptions().setInstances(EVENT_LOOPS))
                    .await(10, TimeUnit.SECONDS);
        } catch (TimeoutException timeout) {
            throw new IllegalStateException("cannot listen on " + host + ':' + port, timeout);
        }
    }

    /** Creates the Vert.x that one server needs. */
    public static Vertx newVertx() {
        return SystemResolver.install(AcceptHooks.newVertx(new VertxOptions().setEventLoopPoolSize(EVENT_LOOPS)));
    }

    public int port() {
        return servers.element().actualPort();
    }

    private Future<?> listen(HttpServerOptions options, SocketAddress address) {
        var server = vertx.createHttpServer(options)
                .connectionHandler(connection -> {
                    ConnectionLimiter.established(connection);
                    LateUpgradeFilter.addTo(connection);
                })
                .requestHandler(router::handle);
        servers.add(server);
        return server.listen(address);
    }

    /** Stops listening, and lets the requests that have arrived be answered. */
    @Override
    public void close() {
        try {
            Future.all(servers.stream()
                            .map(each -> each.shutdown(DRAIN_SECONDS, TimeUnit.SECONDS))
                            .toList())
                    .await(DRAIN_SECONDS + 1, TimeUnit.SECONDS);
        } catch (TimeoutException | RuntimeException late) {
            log.atWarn().setCause(late).log("the HTTP server did not close in time");
        }
    }
}
