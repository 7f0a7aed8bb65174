package io.gantry.worker.balancer;

import io.vertx.core.http.HttpConnection;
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
                .filter(each -> each.getValue().requests == 0
                        && millis - each.getValue().releasedMillis
                                >= each.getValue().frontend.settings().idleMillis())
                .map(Map.Entry::getKey)
                .toList()
                .forEach(connection -> {
                    connection.close();
                    // An orderly close waits for output that the target may never read.
                    Sockets.abort(Sockets.channel(connection));
                });
    }
}
