package io.gantry.worker.balancer;

import io.netty.channel.Channel;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.internal.ContextInternal;
import org.jspecify.annotations.Nullable;

/**
 * Closes a server's socket ahead of its shutdown. Vert.x would keep accepting for a moment after it has begun to shut
 * down, and close those connections without an answer.
 */
final class ListeningSocket {
    private volatile @Nullable Channel socket;

    /** Vert.x exposes the socket only as the parent of a connection. */
    void accepted(Channel connection) {
        socket = connection.parent();
    }

    /** Completes on the caller's event loop, after that has seen each of its accepted connections. */
    Future<Void> close() {
        Channel listening = socket;
        if (listening == null) {
            return Future.succeededFuture();
        }
        ContextInternal context = ContextInternal.current();
        Promise<Void> closed = context.promise();
        var _ = listening.close().addListener(_ -> context.runOnContext(_ -> closed.complete()));
        return closed.future();
    }
}
