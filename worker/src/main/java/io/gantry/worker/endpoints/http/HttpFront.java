package io.gantry.worker.endpoints.http;

import io.gantry.common.stream.FunctionCalls;
import io.netty.handler.timeout.IdleStateHandler;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.net.impl.ConnectionBase;
import java.io.IOException;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves HTTP with a handler that may block. */
public final class HttpFront {
    private static final Logger log = LoggerFactory.getLogger(HttpFront.class);
    private static final int TIMEOUT_SECONDS = 5;
    private static final int MAX_BODY_BYTES = 64 << 10;
    private static final int MAX_HEAD_BYTES = 16 << 10;

    /** Proves that another worker of this machine passes a request on. */
    public static final String FORWARDED = "x-gantry-forwarded";

    /** In the answer to such a request: the id in it is unknown here. */
    public static final String UNKNOWN_ID = "x-gantry-stranger";

    /** Where workers of one machine ask who serves an address. No task's requests may limit it. */
    public static final String IDENTITY_PATH = "/gantry/worker";

    private final Vertx vertx;
    private final Function<Request, Reply> answer;
    private final @Nullable TaskShares limit;
    private final String token;
    private @Nullable ApiRelay relay;
    private BooleanSupplier relayEnabled = () -> false;

    /**
     * Serves what {@code answer} answers.
     *
     * @param limit null for none
     * @param token that only workers of this machine know
     */
    public HttpFront(Vertx vertx, Function<Request, Reply> answer, @Nullable TaskShares limit, String token) {
        this.vertx = vertx;
        this.answer = answer;
        this.limit = limit;
        this.token = token;
    }

    /** Passes signed AWS requests to a relay, outside the rate limit. Call it before {@link #listen}. */
    public HttpFront relaying(@Nullable ApiRelay to, BooleanSupplier enabled) {
        relayEnabled = enabled;
        relay = to;
        return this;
    }

    /** Begins to listen; blocks until it does. Port 0 takes any. */
    public HttpServer listen(String address, int port) throws IOException {
        HttpServerOptions options = new HttpServerOptions()
                .setIdleTimeout(TIMEOUT_SECONDS)
                .setMaxInitialLineLength(MAX_HEAD_BYTES)
                .setMaxHeaderSize(MAX_HEAD_BYTES)
                .setMaxChunkSize(ApiRelay.MAX_CHUNK_BYTES)
                // No container asks for it, and it would be loaded all the same.
                .setHttp2ClearTextEnabled(false);
        try {
            return vertx.createHttpServer(options)
                    .connectionHandler(limit == null ? _ -> {} : limit::opened)
                    .requestHandler(this::received)
                    .listen(port, address)
                    .toCompletionStage()
                    .toCompletableFuture()
                    .get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException failure) {
            throw new IOException(address + ':' + port + ": " + failure.getMessage(), failure);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", interrupted);
        }
    }

    private void received(HttpServerRequest request) {
        if (relay != null && limit != null && ApiRelay.accepts(request) && relayEnabled.getAsBoolean()) {
            limit.relays(request.connection());
            setRelayIdleTimeout(request);
            relay.relay(request);
            return;
        }
        String client = request.remoteAddress().hostAddress();
        boolean forwarded = token.equals(request.getHeader(FORWARDED));
        if (limit != null
                && !IDENTITY_PATH.equals(request.path())
                && !limit.admits(request.connection(), complete(request, client, "", forwarded))) {
            send(request, Reply.text(429, RateLimit.REFUSAL), false);
            return;
        }
        Context context = vertx.getOrCreateContext();
        long timer = vertx.setTimer(
                TimeUnit.SECONDS.toMillis(TIMEOUT_SECONDS),
                _ -> request.connection().close());
        StringBuilder body = new StringBuilder();
        request.handler(part -> {
            if (body.length() + part.length() > MAX_BODY_BYTES) {
                request.connection().close();
            } else {
                body.append(part);
            }
        });
        request.endHandler(_ -> {
            vertx.cancelTimer(timer);
            Request complete = complete(request, client, body.toString(), forwarded);
            Thread.startVirtualThread(() -> {
                Reply reply = guarded(complete);
                context.runOnContext(_ -> send(request, reply, forwarded));
            });
        });
        request.exceptionHandler(_ -> vertx.cancelTimer(timer));
    }

    /** Replaces the channel's handler, as Vert.x has no idle timeout for a single connection. */
    private static void setRelayIdleTimeout(HttpServerRequest request) {
        boolean invocation = String.valueOf(request.path()).endsWith("/invocations");
        int idleSeconds = invocation ? FunctionCalls.MAX_SILENT_SECONDS : ApiRelay.IDLE_SECONDS;
        ((ConnectionBase) request.connection())
                .channel()
                .pipeline()
                .replace(IdleStateHandler.class, "idle", new IdleStateHandler(0, 0, idleSeconds));
    }

    private static Request complete(HttpServerRequest request, String client, String body, boolean forwarded) {
        Map<String, String> parameters = new TreeMap<>();
        request.params().forEach(parameters::put);
        String path = request.path();
        String query = request.query();
        return new Request(
                request.method().name().toUpperCase(Locale.ROOT),
                path == null ? "/" : path,
                query == null ? "" : query,
                parameters,
                client,
                body,
                forwarded);
    }

    private Reply guarded(Request request) {
        try {
            return answer.apply(request);
        } catch (RuntimeException | Error failure) {
            log.atError().setCause(failure).log("request of a container failed");
            return Reply.message(500, "internal error");
        }
    }

    private void send(HttpServerRequest request, Reply reply, boolean forwarded) {
        HttpServerResponse response = request.response();
        if (response.ended() || response.closed()) {
            return;
        }
        response.setStatusCode(reply.status()).putHeader("Content-Type", reply.contentType());
        if (reply.status() == 404 && reply.contentType().startsWith("text/")) {
            response.putHeader("X-Content-Type-Options", "nosniff");
        }
        if (limit != null) {
            response.putHeader("X-Rate-Limit-Duration", "1")
                    .putHeader("X-Rate-Limit-Limit", RateLimit.PER_SECOND + ".00")
                    .putHeader("X-Rate-Limit-Request-Forwarded-For", "")
                    .putHeader(
                            "X-Rate-Limit-Request-Remote-Addr",
                            request.remoteAddress().toString());
        }
        if (forwarded && reply.unknownId()) {
            response.putHeader(UNKNOWN_ID, "true");
        }
        response.end(reply.body());
    }
}
