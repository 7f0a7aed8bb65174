package io.gantry.control.http;

import io.gantry.common.wire.Dispatcher;
import io.gantry.common.wire.HttpReply;
import io.gantry.common.wire.HttpRequest;
import io.gantry.control.aws.TransferEndpoint;
import io.gantry.control.operator.OperatorApi;
import io.gantry.control.operator.OperatorDownload;
import io.vertx.core.Deployable;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.Http2Settings;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.net.SocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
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
    static final int LARGEST_BODY_BYTES = 4 << 20;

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

    private static final byte[] NO_BODY = new byte[0];

    private final Vertx vertx;
    private final Dispatcher dispatcher;
    private final Map<String, Page> pages;
    private final Map<String, Upgrade> upgrades;
    private final OperatorApi operators;
    private final @Nullable Site site;
    private final List<TransferEndpoint> transfers;
    private final ExecutorService virtualThreads;
    private final ConnectionLimiter connections;
    private final RequestBudget requests;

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
                virtualThreads,
                limits);
    }

    /** Listens, and also serves a site and streamed requests. */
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
            ExecutorService virtualThreads,
            HttpLimits limits) {
        this.site = site;
        this.transfers = transfers;
        this.vertx = vertx;
        this.connections = new ConnectionLimiter(limits);
        this.requests = new RequestBudget(limits.bufferBytes());
        this.dispatcher = dispatcher;
        this.pages = Map.copyOf(pages);
        this.upgrades = Map.copyOf(upgrades);
        this.operators = operators;
        this.virtualThreads = virtualThreads;
        AcceptHooks.add(vertx, connections::accept);
        var options =
                new HttpServerOptions()
                        .setInitialSettings(
                                new Http2Settings()
                                        .setMaxConcurrentStreams(MAX_STREAMS)
                                        .setMaxHeaderListSize(
                                                LARGEST_HEADERS_BYTES + LONGEST_LINE_BYTES))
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
                port == 0
                        ? SocketAddress.sharedRandomPort(1, host)
                        : SocketAddress.inetSocketAddress(port, host);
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
        return AcceptHooks.newVertx(new VertxOptions().setEventLoopPoolSize(EVENT_LOOPS));
    }

    public int port() {
        return servers.element().actualPort();
    }

    private Future<?> listen(HttpServerOptions options, SocketAddress address) {
        var server =
                vertx.createHttpServer(options)
                        .connectionHandler(ConnectionLimiter::established)
                        .requestHandler(this::handle);
        servers.add(server);
        return server.listen(address);
    }

    private void handle(HttpServerRequest request) {
        if (!StreamLimiter.admit(request)) {
            return;
        }
        HttpReply rejection = ApiPort.rejection(request);
        if (rejection != null) {
            reject(request, rejection);
            return;
        }
        if (request.headers().entries().size() > MAX_HEADERS) {
            reject(
                    request,
                    HttpErrors.reply(
                            431,
                            "RequestHeaderSectionTooLarge",
                            "The request has more than " + MAX_HEADERS + " headers."));
            return;
        }
        Upgrade upgrade = request.canUpgradeToWebSocket() ? upgrades.get(request.path()) : null;
        if (upgrade != null && !connections.acceptsWebSocket()) {
            reject(
                    request,
                    HttpErrors.reply(
                            503,
                            "ServiceUnavailable",
                            "The node has too many WebSockets (max-websockets)."));
            return;
        }
        if (upgrade != null) {
            request.pause();
            upgrade.open(request);
            return;
        }
        Page page = HttpMethod.GET.equals(request.method()) ? pages.get(request.path()) : null;
        HttpRequest head = received(request);
        TransferEndpoint endpoint = transferEndpoint(head, page != null);
        if (endpoint != null) {
            execute(request, new Transfer(vertx.getOrCreateContext(), request, head, endpoint));
        } else if (page != null) {
            answerWithinBudget(request, head, page);
        } else if (declaredLength(request) > LARGEST_BODY_BYTES) {
            refuseBody(request);
        } else {
            Responses.requestBody(request);
            collect(request, head);
        }
    }

    private @Nullable TransferEndpoint transferEndpoint(HttpRequest head, boolean isPage) {
        // A bucket may have the name of one of the node's own paths; only a signed request means
        // it.
        boolean ownPath =
                isPage || OperatorApi.serves(head.path()) || (site != null && site.serves(head));
        if (ownPath && !isSigned(head)) {
            return null;
        }
        for (TransferEndpoint endpoint : transfers) {
            if (endpoint.serves(head)) {
                return endpoint;
            }
        }
        return null;
    }

    private static boolean isSigned(HttpRequest head) {
        String authorization = head.header("authorization");
        String query = head.query();
        return (authorization != null && authorization.startsWith("AWS4-"))
                || (query != null && query.contains("X-Amz-Signature="));
    }

    private void execute(HttpServerRequest request, Runnable handler) {
        try {
            virtualThreads.execute(handler);
        } catch (RejectedExecutionException closing) {
            request.response().setStatusCode(503).end();
        }
    }

    static long declaredLength(HttpServerRequest request) {
        String length = request.getHeader(HttpHeaders.CONTENT_LENGTH);
        try {
            return length == null ? 0 : Long.parseLong(length);
        } catch (NumberFormatException malformed) {
            return 0;
        }
    }

    private void collect(HttpServerRequest request, HttpRequest head) {
        // A connection keeps its last request, so the handlers must not keep the body.
        var parts = new AtomicReference<>(Buffer.buffer());
        request.handler(
                part -> {
                    Buffer body = parts.get();
                    if (body.length() + part.length() <= LARGEST_BODY_BYTES) {
                        body.appendBuffer(part);
                    } else if (!request.response().ended()) {
                        refuseBody(request);
                    }
                });
        request.endHandler(
                end -> {
                    Buffer body = parts.getAndSet(Buffer.buffer());
                    if (!request.response().ended()) {
                        HttpRequest whole = head.withBody(body.getBytes());
                        if (site != null && site.serves(whole)) {
                            answerSite(request, whole, site);
                            return;
                        }
                        if (operators.isDownload(whole)) {
                            send(request, () -> operators.open(whole));
                            return;
                        }
                        answerWithinBudget(
                                request,
                                whole,
                                () ->
                                        OperatorApi.serves(whole.path())
                                                ? operators.reply(whole)
                                                : dispatcher.dispatch(whole));
                    }
                });
    }

    private void answerWithinBudget(HttpServerRequest request, HttpRequest whole, Page page) {
        if (requests.reserve(whole)) {
            answer(request, () -> requests.handle(whole, page::reply));
        } else {
            Responses.write(request, RequestBudget.EXHAUSTED);
        }
    }

    /** A stream outlives the request's share of the budget. */
    private void answerSite(HttpServerRequest request, HttpRequest whole, Site site) {
        if (!requests.reserve(whole)) {
            Responses.write(request, RequestBudget.EXHAUSTED);
            return;
        }
        send(
                request,
                () -> {
                    var content = new AtomicReference<OperatorDownload.@Nullable Content>();
                    HttpReply reply =
                            requests.handle(
                                    whole,
                                    () ->
                                            reply(
                                                    () -> {
                                                        OperatorApi.Download answer =
                                                                site.answer(whole);
                                                        content.set(answer.content());
                                                        return answer.reply();
                                                    }));
                    return new OperatorApi.Download(reply, content.get());
                });
    }

    private void refuseBody(HttpServerRequest request) {
        reject(
                request,
                HttpErrors.reply(
                        413,
                        "RequestEntityTooLargeException",
                        "The request is larger than " + LARGEST_BODY_BYTES + " bytes."));
    }

    private void reject(HttpServerRequest request, HttpReply reply) {
        RequestDrain.start(vertx, request);
        Responses.write(request, reply);
    }

    /** A request as the wire layer sees it; usable after the request has ended. */
    public static HttpRequest received(HttpServerRequest request, byte[] body) {
        // They are asked for by name some twenty times, each of which would go through all of them.
        Map<String, String> headers = new HashMap<>();
        request.headers()
                .forEach(
                        (name, value) ->
                                headers.merge(
                                        name.toLowerCase(Locale.ROOT),
                                        value,
                                        (first, next) -> first + ',' + next));
        if (request.version() == HttpVersion.HTTP_2 && request.authority() != null) {
            // Signatures cover it under this name.
            headers.putIfAbsent("host", request.authority().toString());
        }
        headers.put(HttpRequest.SCHEME, request.isSSL() ? "https" : "http");
        String path = request.path() == null ? "/" : request.path();
        SocketAddress sender = request.remoteAddress();
        String remote = sender == null ? null : sender.hostAddress();
        return new HttpRequest(
                request.method().name(),
                path,
                request.query(),
                name ->
                        name.equals(HttpRequest.NAMES)
                                ? String.join(",", headers.keySet())
                                : headers.get(name),
                body,
                remote == null ? "" : remote,
                request.isSSL());
    }

    /** The same, for requests without a body. */
    public static HttpRequest received(HttpServerRequest request) {
        return received(request, NO_BODY);
    }

    private void answer(HttpServerRequest request, Page page) {
        var context = vertx.getOrCreateContext();
        execute(
                request,
                () -> {
                    HttpReply reply = reply(page);
                    context.runOnContext(go -> Responses.answer(request, reply));
                });
    }

    private void send(HttpServerRequest request, Supplier<OperatorApi.Download> opening) {
        var context = vertx.getOrCreateContext();
        execute(
                request,
                () -> {
                    OperatorApi.Download download = opening.get();
                    var content = download.content();
                    if (content == null) {
                        context.runOnContext(go -> Responses.answer(request, download.reply()));
                    } else {
                        context.runOnContext(
                                go ->
                                        download.reply()
                                                .headers()
                                                .forEach(request.response()::putHeader));
                        new StreamedReply(context, request)
                                .send(download.reply().contentType(), content);
                    }
                });
    }

    /** Whoever asks gets an answer, whatever becomes of the page. */
    private static HttpReply reply(Page page) {
        try {
            return page.reply();
        } catch (RuntimeException | AssertionError failure) {
            log.atError().setCause(failure).log("a page failed");
            byte[] text = "internal error\n".getBytes(StandardCharsets.UTF_8);
            return new HttpReply(500, "text/plain", Map.of(), text);
        }
    }

    /** Stops listening, and lets the requests that have arrived be answered. */
    @Override
    public void close() {
        try {
            Future.all(
                            servers.stream()
                                    .map(each -> each.shutdown(DRAIN_SECONDS, TimeUnit.SECONDS))
                                    .toList())
                    .await(DRAIN_SECONDS + 1, TimeUnit.SECONDS);
        } catch (TimeoutException | RuntimeException late) {
            log.atWarn().setCause(late).log("the HTTP server did not close in time");
        }
    }
}
