package io.gantry.control.http;

import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.impl.ConnectionBase;
import java.time.Duration;

/**
 * Discards the body of a request that is answered before it was read, then closes the connection.
 * Closing a socket with unread data resets it, which can destroy the answer, and many clients read
 * only after they have sent everything. Runs on the request's event loop.
 */
final class RequestDrain {
    /** After the answer, the body may pause for one to two of these. */
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

    private static final int MAX_CHECKS = 30;
    private static final long MAX_BYTES = 64 << 20;

    private final HttpServerRequest request;
    private boolean received;
    private long bytes;
    private long bytesAtCheck = -1;
    private int checks;

    private RequestDrain(HttpServerRequest request) {
        this.request = request;
    }

    /** Call it before the response's head is written. */
    static void start(Vertx vertx, HttpServerRequest request) {
        var drain = new RequestDrain(request);
        ConnectionLimiter.exemptBody(request.connection());
        long timer = vertx.setPeriodic(CHECK_INTERVAL.toMillis(), _ -> drain.check());
        ((ConnectionBase) request.connection())
                .channel()
                .closeFuture()
                .addListener(_ -> vertx.cancelTimer(timer));
        request.response()
                .putHeader("connection", "close")
                .bodyEndHandler(_ -> drain.closeIfDone());
        request.handler(drain::discard).endHandler(_ -> drain.end());
    }

    private void discard(Buffer part) {
        bytes += part.length();
        closeIfDone();
    }

    private void end() {
        received = true;
        closeIfDone();
    }

    private void check() {
        if (request.response().ended() && (bytes == bytesAtCheck || ++checks >= MAX_CHECKS)) {
            Responses.close(request.connection());
        }
        bytesAtCheck = bytes;
    }

    private void closeIfDone() {
        if (request.response().ended() && (received || bytes > MAX_BYTES)) {
            Responses.close(request.connection());
        }
    }
}
