package io.gantry.worker.endpoints.http;

import io.gantry.common.time.Clock;
import io.vertx.core.http.HttpConnection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Limits the requests and connections of each task. Tasks of one VPC, and those in the host's network, share an
 * address, so a task is known by the secret id in its request. Whatever has no such id counts against its address.
 */
public final class TaskShares {
    private static final int MAX_CONNECTIONS = 256;
    static final int MAX_RELAYED_CONNECTIONS = 2_048;
    private static final String RELAYED = "relayed ";

    private final RateLimit rate;
    private final Function<Request, @Nullable String> taskOf;
    private final Map<HttpConnection, String> owners = new HashMap<>();

    /** By owner, the least recently used first. */
    private final Map<String, SequencedSet<HttpConnection>> connections = new HashMap<>();

    /** {@code taskOf} gets requests without their bodies, and must not block. */
    public TaskShares(Clock clock, Function<Request, @Nullable String> taskOf) {
        rate = new RateLimit(clock);
        this.taskOf = taskOf;
    }

    void opened(HttpConnection connection) {
        connection.closeHandler(_ -> release(connection));
        assign(connection, connection.remoteAddress().hostAddress());
    }

    /** Counts a connection that carries AWS calls apart from those for metadata. */
    void relays(HttpConnection connection) {
        if (release(connection)) {
            assign(connection, RELAYED + connection.remoteAddress().hostAddress());
        }
    }

    /** Whether a request is to be served; counts it if so. */
    boolean admits(HttpConnection connection, Request request) {
        String task = taskOf.apply(request);
        if (task == null) {
            // The worker that forwards a request has counted it.
            return request.forwarded() || rate.admits(request.client());
        }
        if (release(connection)) {
            assign(connection, task);
        }
        return rate.admits(task);
    }

    /** Closes the oldest connection, as the newest may be that of a neighbour at the same address. */
    private synchronized void assign(HttpConnection connection, String owner) {
        owners.put(connection, owner);
        SequencedSet<HttpConnection> owned = connections.computeIfAbsent(owner, _ -> new LinkedHashSet<>());
        owned.add(connection);
        if (owned.size() > (owner.startsWith(RELAYED) ? MAX_RELAYED_CONNECTIONS : MAX_CONNECTIONS)) {
            HttpConnection oldest = owned.getFirst();
            release(oldest);
            oldest.close();
        }
    }

    /** Returns whether the connection had an owner. */
    private synchronized boolean release(HttpConnection connection) {
        String owner = owners.remove(connection);
        SequencedSet<HttpConnection> owned = connections.get(owner);
        if (owned != null && owned.remove(connection) && owned.isEmpty()) {
            connections.remove(owner);
        }
        return owner != null;
    }
}
