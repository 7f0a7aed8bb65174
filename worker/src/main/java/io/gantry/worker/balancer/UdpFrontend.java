package io.gantry.worker.balancer;

import io.gantry.common.traffic.BalancerConfig.Listener;
import io.gantry.common.traffic.ListenerRule.Forward;
import io.gantry.common.traffic.TrafficCounts.Counter;
import io.gantry.worker.balancer.core.Attributes;
import io.gantry.worker.balancer.core.ProxyProtocol;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.datagram.DatagramPacket;
import io.vertx.core.datagram.DatagramSocket;
import io.vertx.core.datagram.DatagramSocketOptions;
import io.vertx.core.net.SocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A UDP listener: the datagrams of one client address and port go to one target. */
final class UdpFrontend implements Frontend {
    private static final int MAX_FLOWS = 16_384;

    /** Datagrams that wait for a socket; further ones are dropped. */
    private static final int MAX_QUEUED = 1_024;

    private static final long IDLE_MILLIS = 120_000;

    /** Vert.x truncates a datagram to this size. */
    private static final int RECEIVE_BUFFER_BYTES = 128 * 1024;

    private final Balancer balancer;
    private final Network front;
    private final DatagramSocket socket;
    private final String balancerAddress;
    private final Map<SocketAddress, Flow> flows = new HashMap<>();
    private Listener listener;
    private int queued;

    UdpFrontend(Balancer balancer, Network front, Listener listener, String balancerAddress) {
        this.balancerAddress = balancerAddress;
        this.balancer = balancer;
        this.front = front;
        this.listener = listener;
        socket = open(front, balancerAddress.contains(":"));
    }

    private static DatagramSocket open(Network network, boolean ipv6) {
        return network.call(vertx -> vertx.createDatagramSocket(new DatagramSocketOptions()
                .setIpV6(ipv6)
                .setReusePort(true)
                .setReceiveBufferSize(RECEIVE_BUFFER_BYTES)));
    }

    @Override
    public Future<Integer> listen(String address, int port) {
        return socket.handler(this::receive)
                .listen(port, address)
                .map(bound -> bound.localAddress().port());
    }

    @Override
    public void update(Listener wanted, Attributes balancerAttributes) {
        listener = wanted;
    }

    @Override
    public Future<?> close() {
        List.copyOf(flows.values()).forEach(Flow::abort);
        return socket.close();
    }

    private void receive(DatagramPacket packet) {
        Flow flow = flows.get(packet.sender());
        if (flow != null && flow.target.isRemoved()) {
            flow.abort();
            flow = null;
        }
        flow = flow == null ? startFlow(packet.sender()) : flow;
        if (flow != null) {
            flow.toTarget(packet.data());
        }
    }

    private @Nullable Flow startFlow(SocketAddress client) {
        Forward forward = listener.rules().getLast().forward();
        if (forward == null
                || flows.size() >= MAX_FLOWS
                || !balancer.admits(front, "udp", client.hostAddress(), listener.port())) {
            return null;
        }
        TargetGroup group = balancer.group(forward, null);
        Upstream target = group == null ? null : group.pick(List.of(), null, client.hostAddress());
        if (group == null || target == null) {
            return null;
        }
        byte[] header = group.proxyProtocol()
                ? ProxyProtocol.relayed(true, client.hostAddress(), client.port(), balancerAddress, listener.port())
                : new byte[0];
        var flow = new Flow(client, group, target, header);
        flows.put(client, flow);
        group.traffic().increment(Counter.NEW_CONNECTIONS);
        balancer.track(flow);
        target.acquire(flow);
        flow.bound.onComplete(bound -> bound.handler(flow::toClient), _ -> flow.abort());
        return flow;
    }

    private void send(Future<DatagramSocket> from, Buffer data, String address, int port) {
        if (queued < MAX_QUEUED) {
            queued++;
            from.compose(bound -> bound.send(data, port, address)).onComplete(_ -> queued--);
        }
    }

    /** One client and its socket towards the target. */
    private final class Flow implements Balancer.Timed, Upstream.User {
        private final SocketAddress client;
        private final TargetGroup group;
        private final Upstream target;
        private final byte[] header;
        private final DatagramSocket outbound;
        private final Future<DatagramSocket> bound;
        private long activeMillis = Balancer.nowMillis();

        Flow(SocketAddress client, TargetGroup group, Upstream target, byte[] header) {
            this.client = client;
            this.group = group;
            this.target = target;
            this.header = header;
            outbound = open(target.network, false);
            bound = target.network.call(_ -> outbound.listen(0, "0.0.0.0"));
        }

        void toTarget(Buffer data) {
            group.traffic().add(Counter.BYTES, data.length());
            activeMillis = Balancer.nowMillis();
            send(
                    bound,
                    header.length == 0 ? data : Buffer.buffer(header).appendBuffer(data),
                    target.target.address(),
                    target.target.port());
        }

        void toClient(DatagramPacket packet) {
            if (packet.sender().port() == target.target.port()
                    && packet.sender().hostAddress().equals(target.target.address())) {
                activeMillis = Balancer.nowMillis();
                group.traffic().add(Counter.BYTES, packet.data().length());
                send(Future.succeededFuture(socket), packet.data(), client.hostAddress(), client.port());
            }
        }

        @Override
        public void checkTimeout(long nowMillis) {
            if (nowMillis - activeMillis >= IDLE_MILLIS) {
                abort();
            }
        }

        @Override
        public void abort() {
            flows.remove(client, this);
            balancer.untrack(this);
            target.release(this);
            outbound.close();
        }
    }
}
