package io.gantry.worker.balancer;

import io.gantry.worker.balancer.core.AccessLogEntry;
import io.gantry.worker.balancer.core.HttpSettings;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.http.HttpVersion;
import java.time.Instant;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/** The client's side of one request: its idle timeout, the balancer's own responses, and its end. */
final class Exchange implements Upstream.User {
    private static final int HTTP2_INTERNAL_ERROR = 2;

    final HttpFrontend frontend;
    final ClientConnection client;
    final HttpServerRequest request;
    final HttpServerResponse response;
    final HttpSettings settings;

    /** Null without an access log. */
    final @Nullable AccessLogEntry entry;

    /** Null unless the request goes to a target. */
    @Nullable Forwarding forwarding;

    /** Runs once, however the exchange ends. */
    Runnable onFinish = () -> {};

    /** The status for an idle timeout before the response. */
    IntSupplier timeoutStatus = () -> 408;

    /** When the response must be complete. */
    long deadlineMillis = Long.MAX_VALUE;

    private long activeMillis = Balancer.nowMillis();
    private final @Nullable AccessLog accessLog;
    private boolean finished;
    private boolean closeAfter;

    Exchange(HttpFrontend frontend, ClientConnection client, HttpServerRequest request) {
        this.frontend = frontend;
        this.client = client;
        this.request = request;
        response = request.response();
        settings = frontend.settings();
        accessLog = frontend.balancer.accessLog;
        entry = accessLog == null ? null : new AccessLogEntry(Instant.now());
    }

    /** Routes as soon as the client has read enough of the earlier responses. */
    void start(Runnable route) {
        client.exchanges.add(this);
        request.exceptionHandler(_ -> abort());
        response.closeHandler(_ -> finish());
        if (client.isHttp2() || !response.writeQueueFull()) {
            route.run();
            return;
        }
        request.pause();
        response.drainHandler(_ -> {
            response.drainHandler(null);
            if (!finished) {
                request.resume();
                route.run();
            }
        });
    }

    void touch() {
        activeMillis = Balancer.nowMillis();
    }

    /** When bytes last passed in either direction. */
    long activeMillis() {
        return activeMillis;
    }

    @Override
    public void targetUnreachable() {
        if (forwarding != null) {
            forwarding.leaveTarget();
        }
    }

    boolean isFinished() {
        return finished;
    }

    void checkTimeout(long nowMillis) {
        if (nowMillis - activeMillis >= settings.idleMillis() || nowMillis >= deadlineMillis) {
            int status = timeoutStatus.getAsInt();
            if (status == 408) {
                reject(status);
            } else {
                respond(status);
            }
        } else if (forwarding != null) {
            forwarding.checkTarget(nowMillis);
        }
    }

    /** Responds, and closes an HTTP/1 connection, on which the next request cannot be located. */
    void reject(int status) {
        closeAfterResponse();
        respond(status);
    }

    void closeAfterResponse() {
        if (!client.isHttp2()) {
            closeAfter = true;
            client.ignoreFurtherRequests();
        }
    }

    /** Responds with a short page, or aborts if a target's response has begun. */
    void respond(int status) {
        if (!finished && !response.headWritten() && !response.closed()) {
            frontend.balancer.traffic().proxyResponded(status);
        }
        String title = HttpResponseStatus.valueOf(status).toString();
        respond(
                status,
                "text/html",
                "<html><head><title>" + title + "</title></head><body><h1>" + title + "</h1></body></html>\n");
    }

    void respond(int status, String contentType, String body) {
        if (finished || response.headWritten() || response.closed()) {
            abort();
            return;
        }
        response.setStatusCode(status).putHeader("content-type", contentType);
        if (request.headers().contains("expect")) {
            // The client may or may not send the body that it announced.
            closeAfterResponse();
        }
        completeHead();
        end(Buffer.buffer(status == 204 ? "" : body));
    }

    /** Adds the headers that every response of this listener has. */
    void completeHead() {
        if (entry != null) {
            entry.status = response.getStatusCode();
        }
        settings.responseHeaders().forEach(header -> response.putHeader(header.getKey(), header.getValue()));
        if (client.isExpired()) {
            closeAfterResponse();
        }
        if (closeAfter) {
            // Vert.x would offer keep-alive and chunks to an HTTP/1.0 client.
            response.headersEndHandler(_ -> {
                response.headers().set("connection", "close");
                if (request.version() == HttpVersion.HTTP_1_0) {
                    response.headers().remove("transfer-encoding");
                }
            });
        }
    }

    /** Ends the response, and discards what is left of the request. */
    void end(@Nullable Buffer last) {
        if (entry != null && last != null) {
            entry.sentBytes += last.length();
        }
        finish();
        endResponse(last);
        if (!request.isEnded()) {
            request.handler(null).resume();
        }
    }

    /** Ends only the response. The client may still be sending, and must be able to read it. */
    void endResponse(@Nullable Buffer last) {
        var written = last == null ? response.end() : response.end(last);
        if (closeAfter) {
            written.onComplete(_ -> {
                if (request.isEnded()) {
                    client.close();
                } else {
                    Sockets.shutDownOutput(Sockets.channel(client.connection));
                }
            });
        }
    }

    /** Breaks off, so that the client cannot take a partial response for a whole one. */
    @Override
    public void abort() {
        // The connection may already carry the next request while a target still gets this one's body.
        if (finish() && !(request.isEnded() && response.ended())) {
            if (request.version() == HttpVersion.HTTP_2) {
                response.reset(HTTP2_INTERNAL_ERROR);
            } else if (request.version() == HttpVersion.HTTP_1_0) {
                Sockets.reset(Sockets.channel(client.connection));
            } else {
                client.close();
            }
        }
    }

    /** Returns false if the exchange had finished before. */
    boolean finish() {
        if (finished) {
            return false;
        }
        finished = true;
        client.finished(this);
        onFinish.run();
        if (accessLog != null && entry != null) {
            accessLog.write(this, entry);
        }
        return true;
    }
}
