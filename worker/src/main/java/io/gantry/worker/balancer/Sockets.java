package io.gantry.worker.balancer;

import io.netty.channel.Channel;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.net.impl.ConnectionBase;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Socket operations that Vert.x's public interface lacks. */
final class Sockets {
    private static final Logger log = LoggerFactory.getLogger(Sockets.class);

    private Sockets() {}

    /** Resets and failed handshakes are routine for a balancer. */
    static void logFailure(Throwable failure) {
        log.debug("connection failed", failure);
    }

    static Channel channel(HttpConnection connection) {
        return ((ConnectionBase) connection).channel();
    }

    /** Closes at once; an orderly close would wait for output that the peer may never read. */
    static void abort(Channel channel) {
        var first = channel.pipeline().firstContext();
        if (first != null) {
            var _ = first.close();
        }
    }
}
