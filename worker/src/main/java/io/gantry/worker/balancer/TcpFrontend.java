package io.gantry.worker.balancer;

import io.gantry.common.traffic.BalancerConfig.Listener;
import io.gantry.common.traffic.BalancerConfig.Protocol;
import io.gantry.common.traffic.ListenerRule.Forward;
import io.gantry.common.traffic.TrafficCounts.Counter;
import io.gantry.worker.balancer.core.Attributes;
import io.gantry.worker.balancer.core.ProxyProtocol;
import io.vertx.core.Future;
import io.vertx.core.net.NetServer;
import io.vertx.core.net.NetServerOptions;
import io.vertx.core.net.NetSocket;
import io.vertx.core.net.SocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A TCP or TLS listener: relays each connection to one target. */
final class TcpFrontend implements Frontend {
    private static final int MAX_ATTEMPTS = 3;

    private final Balancer balancer;
    private final Network front;
    private final @Nullable ListenerTls tls;
    private final NetServer server;
    private final ListeningSocket socket;
    private Listener listener;

    TcpFrontend(Balancer balancer, Network front, BoundListener bound, Listener listener) {
        this.balancer = balancer;
        this.front = front;
        this.listener = listener;
        socket = bound.socket;
        tls = bound.tls;
        var options = new NetServerOptions();
        if (tls != null) {
            tls.install(options);
        }
        server = front.call(vertx -> vertx.createNetServer(options));
    }

    @Override
    public Future<Integer> listen(String address, int port) {
        return server.connectHandler(this::accept)
                .exceptionHandler(Sockets::logFailure)
                .listen(port, address)
                .map(NetServer::actualPort);
    }

    @Override
    public void update(Listener wanted, Attributes balancerAttributes) {
        listener = wanted;
    }

    @Override
    public Future<?> close() {
        return server.close();
    }

    @Override
    public Future<?> shutdown(Duration grace) {
        return socket.close().andThen(_ -> server.shutdown(grace));
    }

    private void accept(NetSocket client) {
        socket.accepted(Sockets.channel(client));
        Forward forward = listener.rules().getLast().forward();
        TargetGroup group = forward == null ? null : balancer.group(forward, null);
        if (group == null
                || !balancer.admits(front, "tcp", client.remoteAddress().hostAddress(), listener.port())) {
            client.close();
            return;
        }
        long idleMillis = new Attributes(listener.attributes()).millis("tcp.idle_timeout.seconds", 350);
        var tunnel = new Tunnel(
                balancer, group, () -> idleMillis, tls == null && group.config().protocol() != Protocol.TLS);
        if (group.endpoint == null) {
            tunnel.countKeepalives();
        }
        tunnel.attach(Sockets.channel(client));
        group.traffic().increment(Counter.NEW_CONNECTIONS);
        SocketAddress source = client.remoteAddress();
        byte[] preface = group.proxyProtocol()
                ? ProxyProtocol.relayed(
                        false,
                        source.hostAddress(),
                        source.port(),
                        client.localAddress().hostAddress(),
                        listener.port())
                : new byte[0];
        connect(tunnel, group, source.hostAddress(), preface, new ArrayList<>());
    }

    private void connect(Tunnel tunnel, TargetGroup group, String clientAddress, byte[] preface, List<Upstream> tried) {
        Upstream target =
                tunnel.isFinished() || tried.size() == MAX_ATTEMPTS ? null : group.pick(tried, null, clientAddress);
        if (target == null) {
            tunnel.abort();
            return;
        }
        tried.add(target);
        tunnel.use(target);
        boolean hasAlternative = tried.size() < MAX_ATTEMPTS && group.hasAlternative(target, tried);
        target.network
                .connect(
                        target.target.address(),
                        target.target.port(),
                        preface,
                        group.config().protocol() == Protocol.TLS,
                        hasAlternative ? Reachability.CONNECT_TIMEOUT_MILLIS : target.connectTimeoutMillis)
                .andThen(result -> group.observe(target, result.succeeded()))
                .onComplete(
                        connected -> {
                            target.state.heard(Balancer.nowMillis());
                            tunnel.attach(Sockets.channel(connected));
                        },
                        _ -> {
                            group.suspect(target);
                            connect(tunnel, group, clientAddress, preface, tried);
                        });
    }
}
