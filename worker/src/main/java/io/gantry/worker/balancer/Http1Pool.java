package io.gantry.worker.balancer;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.impl.HttpClientConnection;
import io.vertx.core.http.impl.HttpClientRequestImpl;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Supplier;

/**
 * The HTTP/1 connections to one target. A pool of Vert.x takes 100 KB and a timer for each target, and resolves the
 * target again for each request.
 */
final class Http1Pool {
    private final int maxConnections;
    private final Supplier<Future<HttpClientConnection>> connector;

    /** The last one was used last. */
    private final Deque<Member> idle = new ArrayDeque<>(2);

    private final Deque<Promise<Member>> waiting = new ArrayDeque<>(0);
    private int connections;
    private boolean closed;

    Http1Pool(int maxConnections, Supplier<Future<HttpClientConnection>> connector) {
        this.maxConnections = maxConnections;
        this.connector = connector;
    }

    Future<HttpClientRequest> request(HttpMethod method, String uri, boolean fresh) {
        if (fresh && !idle.isEmpty()) {
            // The new connection takes its place, so that the pool does not grow.
            Sockets.closeNow(idle.remove().connection);
        }
        while (!fresh && !idle.isEmpty()) {
            Member member = idle.removeLast();
            if (member.isUsable() && member.connection.isValid()) {
                return member.request(method, uri);
            }
            member.connection.close();
        }
        Promise<Member> free = Promise.promise();
        waiting.add(free);
        connectIfWanted();
        return free.future().compose(member -> member.request(method, uri));
    }

    private void connectIfWanted() {
        while (connections < maxConnections && !waiting.isEmpty()) {
            connections++;
            connector.get().map(Member::new).onComplete(waiting.remove()).onFailure(_ -> vacate());
        }
    }

    private void vacate() {
        connections--;
        connectIfWanted();
    }

    /** Closes the idle connections, and the others after their requests. */
    void close() {
        closed = true;
        while (!idle.isEmpty()) {
            Sockets.closeNow(idle.remove().connection);
        }
    }

    private final class Member {
        final HttpClientConnection connection;
        private boolean evicted;

        Member(HttpClientConnection connection) {
            this.connection = connection;
            connection.evictionHandler(_ -> evicted = true);
            var _ = Sockets.channel(connection).closeFuture().addListener(_ -> {
                idle.remove(this);
                vacate();
            });
        }

        boolean isUsable() {
            return !evicted && Sockets.channel(connection).isOpen();
        }

        Future<HttpClientRequest> request(HttpMethod method, String uri) {
            return connection.createStream(connection.context()).map(stream -> {
                var request = new HttpClientRequestImpl(connection.authority(), connection, stream, true);
                stream.closeHandler(_ -> release());
                return request.setMethod(method).setURI(uri);
            });
        }

        private void release() {
            if (!isUsable()) {
                return;
            }
            if (!waiting.isEmpty()) {
                waiting.remove().complete(this);
            } else if (closed) {
                Sockets.closeNow(connection);
            } else {
                idle.add(this);
            }
        }
    }
}
