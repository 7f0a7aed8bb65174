package io.gantry.worker.balancer;

import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpVersion;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Times the HTTP connection of a client between requests. Only a complete request head counts as activity, so a client
 * that sends its headers slowly is closed too.
 */
final class ClientConnection implements Balancer.Timed {
    /** How long streams may continue on an expired HTTP/2 connection. */
    private static final Duration MAX_DRAIN = Duration.ofDays(7);

    final HttpConnection connection;
    final Set<Exchange> exchanges = new HashSet<>(2);
    private final HttpFrontend frontend;
    private final long openedMillis = Balancer.nowMillis();
    private long idleSinceMillis = openedMillis;
    private boolean closing;
    private boolean goingAway;

    ClientConnection(HttpFrontend frontend, HttpConnection connection) {
        this.frontend = frontend;
        this.connection = connection;
    }

    boolean isHttp2() {
        return connection.protocolVersion() == HttpVersion.HTTP_2;
    }

    /** Whether further requests, which the client may have pipelined, must be ignored. */
    boolean isClosing() {
        return closing;
    }

    /** Whether the connection has outlived the client keep-alive duration, or its listener. */
    boolean isExpired() {
        return frontend.isShuttingDown()
                || Balancer.nowMillis() - openedMillis >= frontend.settings().keepAliveMillis();
    }

    void ignoreFurtherRequests() {
        closing = true;
    }

    void close() {
        closing = true;
        connection.close();
    }

    void finished(Exchange exchange) {
        exchanges.remove(exchange);
        idleSinceMillis = Balancer.nowMillis();
        if (closing && exchanges.isEmpty() && !Sockets.channel(connection).isOpen()) {
            frontend.balancer.untrack(this);
        }
        if (isHttp2() && !goingAway && isExpired()) {
            goingAway = true;
            connection.shutdown(MAX_DRAIN);
        }
    }

    @Override
    public void checkTimeout(long nowMillis) {
        if (!exchanges.isEmpty()) {
            List.copyOf(exchanges).forEach(exchange -> exchange.checkTimeout(nowMillis));
        } else if (nowMillis - idleSinceMillis >= frontend.settings().idleMillis()) {
            if (closing) {
                // An orderly close waits for output that this client does not read.
                Sockets.abort(Sockets.channel(connection));
            }
            close();
        }
    }
}
