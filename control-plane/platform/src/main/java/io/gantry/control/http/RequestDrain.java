package io.gantry.control.http;

import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.net.impl.ConnectionBase;
import java.time.Duration;

/**
 * Discards the body of a request that is answered before it was read, then closes the connection or the HTTP/2 stream.
 * Closing a socket with unread data resets it, which can destroy the answer, and many clients read only after they have
 * sent everything. Runs on the request's event loop.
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
        if (request.response().closed()) {
            return;
        }
        var drain = new RequestDrain(request);
        ConnectionLimiter.exemptBody(request);
        long timer = vertx.setPeriodic(CHECK_INTERVAL.toMillis(), _ -> drain.check());
        if (request.version() == HttpVersion.HTTP_2) {
            request.response().closeHandler(_ -> vertx.cancelTimer(timer));
        } else {
            ((ConnectionBase) request.connection()).channel().closeFuture().addListener(_ -> vertx.cancelTimer(timer));
            request.response().putHeader("connection", "close");
        }
        request.response().bodyEndHandler(_ -> drain.closeIfDone());
        request.handler(drain::discard).endHandler(_ -> drain.end());
    }

    private void discard(Buffer part) {
        StreamLimiter.frameRead(request);
        bytes += part.length();
        closeIfDone();
    }

    private void end() {
        received = true;
        closeIfDone();
    }

    private void check() {
        if (request.response().ended() && !received && (bytes == bytesAtCheck || ++checks >= MAX_CHECKS)) {
            Responses.close(request);
        }
        bytesAtCheck = bytes;
    }

    private void closeIfDone() {
        // A stream closes by itself, once its response is sent too.
        boolean done = received ? request.version() != HttpVersion.HTTP_2 : bytes > MAX_BYTES;
        if (request.response().ended() && done) {
            Responses.close(request);
        }
    }
}
