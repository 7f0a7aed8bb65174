package io.gantry.worker.balancer;

import io.gantry.common.traffic.ListenerRule.Forward;
import io.gantry.common.traffic.TrafficCounts.Counter;
import io.netty.channel.ConnectTimeoutException;
import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.net.HostAndPort;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Streams one request to a target and its response back. It tries again only if no target can have seen the request, or
 * if an idempotent request without a body has lost its pooled connection or its target. Service Connect also tries such
 * a request on another target after a reset or status 503.
 */
final class Forwarding {
    private static final int MAX_ATTEMPTS = 5;
    private static final int HTTP2_CANCEL = 8;

    /** With the balancer's timer, an attempt to connect lasts from 500 to 750 ms. */
    private static final int MAX_CONNECTING_TICKS = 3;

    /** When the kernel retransmits what a silent target has not acknowledged. */
    private static final long MIN_RETRANSMIT_MILLIS = 200;

    private static final long MAX_RETRANSMIT_MILLIS = 2_000;

    /** After this silence, a request that cannot be repeated is not entrusted to a pooled connection. */
    private static final long MAX_UNHEARD_MILLIS = 1_500;

    private static final Set<String> IDEMPOTENT = Set.of("GET", "HEAD", "OPTIONS", "PUT", "DELETE");

    private static final Set<String> SAFE = Set.of("GET", "HEAD", "OPTIONS");
    private static final Set<String> WITH_BODY = Set.of("POST", "PUT", "PATCH");

    private final Exchange exchange;
    private final HttpServerRequest request;
    private final HttpServerResponse response;
    private final Forward forward;
    private final TargetGroup group;
    private final HostAndPort authority;
    private final MultiMap headers;
    private final List<String> upgrades;
    private final Upload upload;
    private final List<Upstream> unreachable = new ArrayList<>();
    private long sentNanos;
    private @Nullable Upstream target;
    private @Nullable HttpClientRequest outbound;
    private int attempts;
    private int connectingTicks;
    private boolean headSent;
    private boolean bodySent;

    /** Whether the client has ended the request, and its body has been written. */
    private boolean requestEnded;

    private boolean answered;
    private boolean responseEnded;
    private boolean targetCloses;

    private Forwarding(Exchange exchange, Forward forward, TargetGroup group, HostAndPort authority, MultiMap headers) {
        this.exchange = exchange;
        this.forward = forward;
        this.group = group;
        this.authority = ForwardedHeaders.targetAuthority(authority, exchange.frontend.port, exchange.settings);
        this.headers = headers;
        request = exchange.request;
        response = exchange.response;
        upgrades = Upstream.usesHttp2(group.config()) ? List.of() : Upgrades.offered(request);
        Upgrades.name(headers, upgrades);
        upload = new Upload(exchange, this::endRequest);
    }

    static void start(Exchange exchange, Forward forward, HostAndPort authority) {
        HttpServerRequest request = exchange.request;
        TargetGroup group =
                exchange.frontend.balancer.group(forward, Stickiness.groupToken(forward, request.headers()));
        if (group == null) {
            exchange.respond(503);
            return;
        }
        boolean grpc = "GRPC".equals(group.config().protocolVersion());
        if ((group.endpoint == null && Upstream.usesHttp2(group.config()) && request.version() != HttpVersion.HTTP_2)
                || (grpc && !request.method().equals(HttpMethod.POST))) {
            // AWS's status for a request that the group's protocol version cannot carry.
            exchange.respond(464);
            return;
        }
        MultiMap headers;
        try {
            headers = ForwardedHeaders.forTarget(exchange);
        } catch (IllegalArgumentException invalidHeader) {
            exchange.reject(400);
            return;
        }
        new Forwarding(exchange, forward, group, authority, headers).begin();
    }

    private void begin() {
        if (exchange.entry != null) {
            exchange.entry.targetGroupArn = group.config().arn();
            exchange.entry.traceId = headers.get("X-Amzn-Trace-Id");
        }
        exchange.forwarding = this;
        exchange.onFinish = this::finished;
        exchange.timeoutStatus = () -> outbound != null && !requestEnded && !upload.isQueued() ? 408 : 504;
        upload.start();
        if (request.version() != HttpVersion.HTTP_1_0 && "100-continue".equalsIgnoreCase(request.getHeader("expect"))) {
            request.headers().remove("expect");
            response.writeContinue();
        }
        if (group.holdsRequests()) {
            group.held.add(exchange, () -> attempt(503));
        } else {
            attempt(503);
        }
    }

    /** Responds with the given status if no target is left to try. */
    private void attempt(int status) {
        releaseTarget();
        Upstream chosen = ++attempts > maxAttempts()
                ? null
                : group.pick(
                        unreachable,
                        Stickiness.targetToken(group, request.headers()),
                        request.remoteAddress().hostAddress());
        if (chosen == null) {
            exchange.respond(status);
            return;
        }
        target = chosen;
        chosen.acquire(exchange);
        if (attempts == 1) {
            group.traffic().increment(Counter.REQUESTS);
        }
        if (exchange.entry != null) {
            exchange.entry.target = chosen.target.address() + ':' + chosen.target.port();
        }
        String uri = request.uri().startsWith("/")
                ? request.uri()
                : request.path() + (request.query() == null ? "" : "?" + request.query());
        int number = attempts;
        connectingTicks = 0;
        chosen.request(request.method(), uri, needsNewConnection(chosen))
                .onComplete(
                        opened -> {
                            if (number == attempts) {
                                send(chosen, opened);
                            } else {
                                cancel(opened.exceptionHandler(Sockets::logFailure), false);
                            }
                        },
                        failure -> {
                            if (number == attempts && !exchange.isFinished()) {
                                notConnected(chosen, failure instanceof ConnectTimeoutException ? 504 : 502);
                            }
                        });
    }

    private int maxAttempts() {
        return group.endpoint == null ? MAX_ATTEMPTS : ServiceConnectGroup.MAX_ATTEMPTS;
    }

    /** Only a handshake shows that the target's machine is still there. */
    private boolean needsNewConnection(Upstream chosen) {
        return exchange.activeMillis() - chosen.state.heardMillis() > MAX_UNHEARD_MILLIS
                && !SAFE.contains(request.method().name())
                && group.canTakeOutTargets();
    }

    private void notConnected(Upstream chosen, int status) {
        group.traffic().increment(Counter.TARGET_CONNECTION_ERRORS);
        group.observe(chosen, false);
        group.suspect(chosen);
        unreachable.add(chosen);
        attempt(status);
    }

    /** Notices a target that has gone silent; called on each tick of the balancer's timer. */
    void checkTarget(long nowMillis) {
        Upstream current = target;
        if (current == null || answered) {
            return;
        }
        if (outbound == null) {
            if (++connectingTicks == MAX_CONNECTING_TICKS && hasAlternative(current)) {
                notConnected(current, 504);
            }
            return;
        }
        long waited = nowMillis - exchange.activeMillis();
        if (waited >= MIN_RETRANSMIT_MILLIS
                && waited < MAX_RETRANSMIT_MILLIS
                && TcpInfo.isRetransmitting(Sockets.channel(outbound.connection()))) {
            group.suspect(current);
        }
    }

    /** Moves the request from an unreachable target to another, if it may be sent again. */
    void leaveTarget() {
        Upstream current = target;
        if (current != null && !answered && (outbound == null || isRepeatable()) && hasAlternative(current)) {
            unreachable.add(current);
            attempt(504);
        }
    }

    private boolean hasAlternative(Upstream current) {
        return attempts < maxAttempts() && group.hasAlternative(current, unreachable);
    }

    private void send(Upstream chosen, HttpClientRequest opened) {
        opened.exceptionHandler(Sockets::logFailure);
        boolean pooled = exchange.frontend.balancer.pooled.acquire(opened.connection(), exchange.frontend);
        outbound = opened;
        headSent = false;
        if (exchange.isFinished()) {
            releaseTarget();
            return;
        }
        sentNanos = System.nanoTime();
        if (exchange.entry != null) {
            exchange.entry.sentToTarget = Instant.now();
        }
        if (!chosen.http2() && group.endpoint == null) {
            opened.putHeader("Host", authority.toString());
        }
        opened.earlyHintsHandler(marked -> InterimResponses.relay(exchange, marked));
        opened.authority(authority).headers().addAll(headers);
        opened.response().onComplete(answer -> relay(chosen, answer), _ -> {
            if (opened.equals(outbound)) {
                retryOrFail(chosen, pooled);
            }
        });
        if (chosen.http2()
                && (request.method().equals(HttpMethod.POST)
                        || request.headers().contains("te", "trailers", true))) {
            opened.putHeader("te", "trailers");
        }
        if (requestEnded) {
            sendEnd();
            return;
        }
        upload.sendTo(data -> sendBody(opened, data));
        if (!headSent && !request.method().equals(HttpMethod.GET) && upgrades.isEmpty()) {
            Sockets.afterRead(opened.connection(), () -> sendHead(opened));
        }
    }

    /** The target may respond, or send the first message of a stream, before there is any body. */
    private void sendHead(HttpClientRequest opened) {
        if (opened.equals(outbound) && !headSent) {
            headSent = true;
            opened.setChunked(!headers.contains("content-length")).writeHead();
        }
    }

    private void retryOrFail(Upstream chosen, boolean pooled) {
        if (pooled && isRepeatable()) {
            attempt(502);
            return;
        }
        group.observe(chosen, false);
        if (!retryElsewhere(chosen, 502)) {
            exchange.respond(502);
        }
    }

    private boolean isRepeatable() {
        return !bodySent && (!headSent || IDEMPOTENT.contains(request.method().name()));
    }

    /** Returns false if the request cannot go to another task of a Service Connect endpoint. */
    private boolean retryElsewhere(Upstream failed, int status) {
        if (group.endpoint == null
                || !isRepeatable()
                || attempts >= ServiceConnectGroup.MAX_ATTEMPTS
                || unreachable.size() + 1 >= group.eligibleCount()) {
            return false;
        }
        unreachable.add(failed);
        attempt(status);
        return true;
    }

    private Future<Void> sendBody(HttpClientRequest to, Buffer data) {
        if (!headSent && !headers.contains("content-length")) {
            to.setChunked(true);
        }
        headSent = true;
        bodySent = true;
        exchange.touch();
        group.traffic().add(Counter.BYTES, data.length());
        return to.write(data);
    }

    private void endRequest() {
        requestEnded = true;
        exchange.deadlineMillis = Balancer.nowMillis() + exchange.settings.requestMillis();
        sendEnd();
    }

    private void sendEnd() {
        if (outbound == null) {
            return;
        }
        if (!headSent
                && outbound.version() != HttpVersion.HTTP_2
                && !headers.contains("content-length")
                && (request.headers().contains("transfer-encoding")
                        || (exchange.client.isHttp2()
                                && WITH_BODY.contains(request.method().name())))) {
            outbound.putHeader("Content-Length", "0");
        }
        headSent = true;
        exchange.touch();
        outbound.end();
        if (responseEnded) {
            exchange.finish();
        }
    }

    private void relay(Upstream chosen, HttpClientResponse answer) {
        answer.exceptionHandler(Sockets::logFailure);
        int status = answer.statusCode();
        var relay = new ResponseRelay(exchange, group, answer);
        boolean upgraded = status == 101 && requestEnded && !upgrades.isEmpty();
        if (exchange.isFinished() || (status < 200 && !upgraded)) {
            relay.fail();
            return;
        }
        group.observe(chosen, status < 502 || status > 504);
        if (status == 503 && retryElsewhere(chosen, status)) {
            return;
        }

        answered = true;
        exchange.touch();
        chosen.state.heard(exchange.activeMillis());
        if (!relay.copyHead()) {
            relay.fail();
            return;
        }
        targetCloses = ForwardedHeaders.hasConnectionOption(answer.headers(), "close");
        if (targetCloses) {
            // Vert.x would close before the end of the request.
            answer.headers().set("connection", "keep-alive");
        }
        group.traffic().targetResponded(status, (System.nanoTime() - sentNanos) / 1_000);
        if (exchange.entry != null) {
            exchange.entry.targetResponded = Instant.now();
            exchange.entry.targetStatus = Integer.toString(status);
            exchange.entry.status = status;
        }
        Stickiness.setCookies(forward, group, chosen, request.headers(), response.headers());
        if (upgraded) {
            outbound = null;
            Upgrades.tunnel(exchange, group, chosen, answer);
        } else {
            relay.stream(() -> endResponse(status < 300 && !chosen.http2()));
        }
    }

    /** A target that has accepted a request early still gets the rest of its body. */
    private void endResponse(boolean accepted) {
        responseEnded = true;
        if (accepted && !requestEnded) {
            response.closeHandler(null);
            request.exceptionHandler(_ -> sendQueuedBody());
            exchange.endResponse(null);
        } else {
            exchange.end(null);
        }
    }

    /** Vert.x reports the client's close ahead of the body that it has queued, which resuming delivers in a task. */
    private void sendQueuedBody() {
        if (!request.isEnded()) {
            upload.readRest();
            Sockets.afterRead(exchange.client.connection, () -> {
                if (!request.isEnded()) {
                    exchange.abort();
                }
            });
        }
    }

    private void finished() {
        upload.close();
        group.held.remove(exchange);
        if (target != null && !answered && response.getStatusCode() == 504) {
            group.observe(target, false);
        }
        releaseTarget();
    }

    private void releaseTarget() {
        HttpClientRequest sent = outbound;
        outbound = null;
        upload.sendTo(null);
        if (sent != null) {
            release(sent);
        }
        if (target != null) {
            group.requestEnded(target, responseEnded && response.getStatusCode() < 500);
            target.release(exchange);
            target = null;
        }
    }

    /** A request that is incomplete in either direction takes its HTTP/1 connection with it. */
    private void release(HttpClientRequest sent) {
        exchange.frontend.balancer.pooled.release(sent.connection());
        if (requestEnded && responseEnded) {
            // A server that has refused an upgrade may no longer read HTTP.
            if (targetCloses || !upgrades.isEmpty()) {
                sent.connection().close();
            }
        } else {
            cancel(sent, headSent);
        }
    }

    private static void cancel(HttpClientRequest sent, boolean begun) {
        if (sent.version() == HttpVersion.HTTP_2) {
            if (!begun) {
                // Vert.x's pool never gets back the place of a stream that has not begun.
                sent.headers().clear();
                sent.setMethod(HttpMethod.OPTIONS).setURI("*").setChunked(true).writeHead();
            }
            sent.reset(HTTP2_CANCEL);
        } else {
            Sockets.abort(Sockets.channel(sent.connection()));
        }
    }
}
