package io.gantry.control.services.ecs.stream;

import io.gantry.control.http.PeerSockets;
import io.gantry.control.kernel.tls.NodeTls;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.WebSocket;
import io.vertx.core.http.WebSocketClientOptions;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Opens WebSockets to the APIs of other nodes. */
final class NodeSockets {
    private static final int MAX_CONNECTIONS = 1_000;
    private static final int CONNECT_LIMIT_MILLIS = 3_000;
    private static final int MAX_MESSAGE_BYTES = 4 << 20;

    private final PeerSockets sockets;
    private final Function<String, @Nullable String> addresses;

    /**
     * Opens no connection yet.
     *
     * @param addresses by the names of nodes, {@code host:port}
     */
    NodeSockets(Vertx vertx, Function<String, @Nullable String> addresses, NodeTls tls) {

        this.addresses = addresses;
        sockets = new PeerSockets(
                vertx,
                new WebSocketClientOptions()
                        .setMaxConnections(MAX_CONNECTIONS)
                        .setConnectTimeout(CONNECT_LIMIT_MILLIS)
                        .setMaxMessageSize(MAX_MESSAGE_BYTES)
                        .setMaxFrameSize(MAX_MESSAGE_BYTES),
                tls);
    }

    /** Opens what a node serves at that path, with its query. */
    Future<WebSocket> open(String node, String path) {
        String address = addresses.apply(node);
        int colon = address == null ? -1 : address.lastIndexOf(':');
        if (address == null || colon < 0) {
            return Future.failedFuture("There is no node " + node);
        }
        return sockets.open(address.substring(0, colon), Integer.parseInt(address.substring(colon + 1)), path);
    }
}
