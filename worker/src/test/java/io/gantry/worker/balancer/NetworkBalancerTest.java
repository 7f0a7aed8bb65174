package io.gantry.worker.balancer;

import static io.gantry.worker.balancer.BalancerFixture.LOOPBACK;
import static io.gantry.worker.balancer.BalancerFixture.await;
import static io.gantry.worker.balancer.BalancerFixture.targetAt;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.net.TestPorts;
import io.gantry.common.traffic.BalancerConfig.Protocol;
import io.gantry.common.traffic.TargetGroupConfig;
import io.gantry.common.traffic.TargetGroupConfig.HealthCheck;
import io.gantry.common.traffic.TargetGroupConfig.Target;
import io.vertx.core.datagram.DatagramSocketOptions;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class NetworkBalancerTest {
    private static final InetAddress ADDRESS = InetAddress.ofLiteral(LOOPBACK);

    @AutoClose
    private final BalancerFixture balancer = new BalancerFixture();

    @AutoClose
    private final ServerSocket target = new ServerSocket(TestPorts.reserve(), 50, ADDRESS);

    NetworkBalancerTest() throws IOException {
        target.setSoTimeout(30_000);
    }

    /** Checks go to another port, so that the target accepts only relayed connections. */
    private void serve(Protocol protocol, Map<String, String> attributes, Target... targets) {
        var check = new HealthCheck(Protocol.TCP, balancer.named("").port(), "", 300, 20, 2, 2, "");
        balancer.serve(protocol, new TargetGroupConfig("g", protocol, null, attributes, check, List.of(targets)));
    }

    private Socket accept() throws IOException {
        Socket socket = target.accept();
        socket.setSoTimeout(30_000);
        return socket;
    }

    @Test
    void theAnswerArrivesAfterTheClientHasClosedItsOutput() throws Exception {
        serve(Protocol.TCP, Map.of(), targetAt(TestPorts.reserve()), targetAt(target.getLocalPort()));
        for (int size : new int[] {1, 16 << 20}) {
            byte[] sent = new byte[size];
            new Random(1).nextBytes(sent);
            var echo = new FutureTask<Void>(() -> {
                try (Socket accepted = accept()) {
                    accepted.getOutputStream().write(accepted.getInputStream().readAllBytes());
                    return null;
                }
            });
            Thread.startVirtualThread(echo);
            try (Socket client = balancer.connect()) {
                client.getOutputStream().write(sent);
                client.shutdownOutput();
                assertThat(Arrays.mismatch(client.getInputStream().readAllBytes(), sent))
                        .isEqualTo(-1);
            }
            echo.get();
        }
    }

    @Test
    void theProxyHeaderNamesClientAndListener() throws Exception {
        serve(Protocol.TCP, Map.of("proxy_protocol_v2.enabled", "true"), targetAt(target.getLocalPort()));
        try (Socket client = balancer.connect();
                Socket accepted = accept()) {
            client.getOutputStream().write('!');
            assertThat(accepted.getInputStream().readNBytes(29))
                    .asHexString()
                    .isEqualTo("0D0A0D0A000D0A515549540A2111000C7F0000017F000001%04X005021"
                            .formatted(client.getLocalPort()));
        }
    }

    @Test
    void aConnectionOutlivesItsTargetsRegistrationButNotTheIdleTimeout() throws Exception {
        balancer.listenerAttributes.put("tcp.idle_timeout.seconds", "2");
        serve(Protocol.TCP, Map.of(), targetAt(target.getLocalPort()));
        try (Socket client = balancer.connect();
                Socket accepted = accept()) {
            serve(Protocol.TCP, Map.of());
            accepted.getOutputStream().write(7);
            assertThat(client.getInputStream().read()).isEqualTo(7);
            assertThat(balancer.raw("")).isEmpty();
            assertThat(client.getInputStream().read()).isEqualTo(-1);
            assertThat(accepted.getInputStream().read()).isEqualTo(-1);
        }
    }

    @Test
    void datagramsOfOneClientStayWithOneTarget() throws Exception {
        serve(Protocol.TCP_UDP, Map.of(), udpTarget("a"), udpTarget("b"));
        String large = "x".repeat(20_000);
        try (var first = new DatagramSocket(0, ADDRESS);
                var second = new DatagramSocket(0, ADDRESS)) {
            assertThat(List.of(ask(first, "1"), ask(first, large), ask(second, "3"), ask(first, "4")))
                    .containsExactly("a1", "a" + large, "b3", "a4");
        }
    }

    private Target udpTarget(String name) {
        int port = TestPorts.reserve();
        var socket = balancer.peers.createDatagramSocket(new DatagramSocketOptions().setReceiveBufferSize(65_536));
        await(socket.handler(packet ->
                        socket.send(name + packet.data(), packet.sender().port(), LOOPBACK))
                .listen(port, LOOPBACK));
        return targetAt(port);
    }

    private String ask(DatagramSocket client, String text) throws IOException {
        client.setSoTimeout(30_000);
        client.send(new DatagramPacket(text.getBytes(ISO_8859_1), text.length(), ADDRESS, balancer.port));
        var answer = new DatagramPacket(new byte[65_536], 65_536);
        client.receive(answer);
        return new String(answer.getData(), 0, answer.getLength(), ISO_8859_1);
    }
}
