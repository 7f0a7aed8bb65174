package io.gantry.worker.balancer;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientAgent;
import io.vertx.core.internal.ContextInternal;
import io.vertx.core.net.ClientSSLOptions;
import io.vertx.core.net.ConnectOptions;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetSocket;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

/** Opens sockets in one network namespace, and runs their events on one event loop of the balancer. */
final class Network {
    static final int CONNECT_TIMEOUT_MILLIS = 10_000;

    private final ContextInternal context;
    private final NetClient client;
    private final Map<TargetClient, HttpClientAgent> httpClients = new HashMap<>();

    Network(ContextInternal context) {
        this.context = context;
        client = call(Vertx::createNetClient);
    }

    /** Runs an action of this namespace's Vert.x; only on one event loop of the balancer. */
    <T> T call(Function<Vertx, T> action) {
        ContextInternal previous = context.beginDispatch();
        try {
            return action.apply(context.owner());
        } finally {
            context.endDispatch(previous);
        }
    }

    /** Connects, writes the preface if there is one, and then starts TLS if asked to. */
    Future<NetSocket> connect(String address, int port, byte[] preface, boolean tls) {
        return connect(address, port, preface, tls, CONNECT_TIMEOUT_MILLIS);
    }

    Future<NetSocket> connect(String address, int port, byte[] preface, boolean tls, int timeoutMillis) {
        // As in AWS, the certificates of targets are not validated.
        var trustAll = new ClientSSLOptions().setTrustAll(true).setHostnameVerificationAlgorithm("");
        var options = new ConnectOptions()
                .setSslOptions(trustAll)
                .setHost(address)
                .setPort(port)
                .setTimeout(timeoutMillis);
        return call(_ -> client.connect(options)).compose(socket -> {
            if (preface.length == 0 && !tls) {
                return Future.succeededFuture(socket);
            }
            Future<Void> written = socket.write(Buffer.buffer(preface));
            return tls
                    ? written.compose(_ -> socket.upgradeToSsl()).map(socket).onFailure(_ -> socket.close())
                    : Future.succeededFuture(socket);
        });
    }

    /** The client that all targets of a kind share. */
    HttpClientAgent shared(TargetClient kind) {
        return httpClients.computeIfAbsent(kind, _ -> call(kind::create));
    }

    Future<?> close() {
        return Future.join(Stream.concat(
                        Stream.of(client.close()), httpClients.values().stream().map(HttpClientAgent::close))
                .toList());
    }
}
