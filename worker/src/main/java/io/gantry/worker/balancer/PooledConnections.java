package io.gantry.worker.balancer;

import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.impl.http1.Http1ClientConnection;
import java.util.HashMap;
import java.util.Map;

/**
 * Closes connections to targets before they have been idle for the balancer's timeout. Servers are set up to wait just
 * longer than that.
 */
final class PooledConnections {
    private static final class Use {
        final HttpFrontend frontend;
        int requests;
        long releasedMillis;

        Use(HttpFrontend frontend) {
            this.frontend = frontend;
        }
    }

    private final Map<HttpConnection, Use> uses = new HashMap<>();

    /** Records that a connection carries a request, and returns whether it did so before. */
    boolean acquire(HttpConnection connection, HttpFrontend frontend) {
        Use known = uses.get(connection);
        Use use = known == null ? new Use(frontend) : known;
        use.requests++;
        if (known == null) {
            uses.put(connection, use);
            var _ = Sockets.channel(connection).closeFuture().addListener(_ -> uses.remove(connection));
        }
        return known != null;
    }

    void release(HttpConnection connection) {
        Use use = uses.get(connection);
        if (use != null) {
            use.requests--;
            use.releasedMillis = Balancer.nowMillis();
        }
    }

    void closeIdleAt(long millis) {
        uses.entrySet().stream()
                .filter(each -> each.getValue().requests == 0 && isExpired(each.getKey(), each.getValue(), millis))
                .map(Map.Entry::getKey)
                .toList()
                .forEach(Sockets::closeNow);
    }

    /** An HTTP/1 connection also expires after the timeout that its target has announced. */
    private static boolean isExpired(HttpConnection connection, Use use, long millis) {
        return millis - use.releasedMillis >= use.frontend.settings().idleMillis()
                || (connection instanceof Http1ClientConnection http1 && !http1.isValid());
    }

    boolean isEmpty() {
        return uses.isEmpty();
    }
}
