package io.gantry.worker.endpoints.metrics;

import io.gantry.common.http.LateUpgradeFilter;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves {@code /metrics} at a worker's {@code metrics-address}, until Vert.x is closed. */
public final class MetricsServer {
    private static final Logger log = LoggerFactory.getLogger(MetricsServer.class);
    private static final int IDLE_SECONDS = 120;

    private final Vertx vertx;
    private final String token;
    private final Supplier<String> text;

    /** Concurrent requests share one reading. */
    private @Nullable CompletableFuture<String> reading;

    private MetricsServer(Vertx vertx, String token, Supplier<String> text) {
        this.vertx = vertx;
        this.token = token;
        this.text = text;
    }

    /** Logs a warning if the address is taken; {@code text} may block. */
    public static void listen(Vertx vertx, MetricsSettings settings, Supplier<String> text) {
        var server = new MetricsServer(vertx, settings.token(), text);
        vertx.createHttpServer(new HttpServerOptions().setIdleTimeout(IDLE_SECONDS))
                .connectionHandler(LateUpgradeFilter::addTo)
                .requestHandler(server::handle)
                .listen(settings.port(), settings.host())
                .onFailure(failure -> log.atWarn()
                        .addKeyValue("metrics-address", settings)
                        .addKeyValue("error", failure.toString())
                        .log("metrics are not served"));
    }

    private void handle(HttpServerRequest request) {
        var response = request.response();
        if (!"/metrics".equals(request.path())) {
            response.setStatusCode(404).end("The metrics are at /metrics\n");
        } else if (!isAuthorized(request)) {
            response.setStatusCode(401)
                    .putHeader("WWW-Authenticate", "Bearer")
                    .end("This page requires the worker's metrics-token: send Authorization: Bearer TOKEN\n");
        } else {
            if (reading == null || reading.isDone()) {
                reading = CompletableFuture.supplyAsync(text, Thread::startVirtualThread);
            }
            Future.fromCompletionStage(reading, vertx.getOrCreateContext())
                    .onComplete(
                            body -> response.putHeader("content-type", "text/plain; version=0.0.4; charset=utf-8")
                                    .end(body),
                            failure -> response.setStatusCode(500).end(failure + "\n"));
        }
    }

    private boolean isAuthorized(HttpServerRequest request) {
        return token.isEmpty()
                || MessageDigest.isEqual(
                        String.valueOf(request.getHeader("authorization")).getBytes(StandardCharsets.UTF_8),
                        ("Bearer " + token).getBytes(StandardCharsets.UTF_8));
    }
}
