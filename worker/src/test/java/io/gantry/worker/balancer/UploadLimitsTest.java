package io.gantry.worker.balancer;

import static io.gantry.worker.balancer.BalancerFixture.LOOPBACK;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.net.TestPorts;
import io.gantry.common.traffic.BalancerConfig.Protocol;
import io.gantry.common.traffic.ListenerRule;
import io.gantry.common.traffic.TargetGroupConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Uploads that no target reads are limited in time and in size. */
@Tag("not-quick")
final class UploadLimitsTest {
    private static final Map<String, String> HOLD = Map.of(TargetGroupConfig.HOLD_REQUESTS, "true");

    @AutoClose
    private final BalancerFixture balancer = new BalancerFixture();

    private final List<Socket> sockets = new ArrayList<>();

    @AfterEach
    void closeSockets() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
    }

    private Socket post(BalancerFixture to, int length) throws IOException {
        Socket client = to.connect();
        sockets.add(client);
        write(client, "POST / HTTP/1.1\r\nHost: a\r\nContent-Length: " + length + "\r\n\r\n");
        return client;
    }

    private static void write(Socket socket, String text) throws IOException {
        socket.getOutputStream().write(text.getBytes(ISO_8859_1));
    }

    private static void sendInBackground(Socket client, byte[] body) {
        Thread.startVirtualThread(() -> {
            try {
                client.getOutputStream().write(body);
            } catch (IOException rejected) {
                // The test observes the other side.
            }
        });
    }

    /** For some of the sizes, the kernel takes all but the end of the body, which stays in the balancer. */
    @Test
    void theRestOfABodyIsDiscardedIfATargetThatAcceptedEarlyStopsReading() throws Exception {
        balancer.attributes.put("idle_timeout.timeout_seconds", "2");
        var stalled = new ArrayList<Socket>();
        try (var listener = new ServerSocket(TestPorts.reserve(), 50, InetAddress.ofLiteral(LOOPBACK))) {
            listener.setSoTimeout(30_000);
            balancer.serveUnchecked(Protocol.HTTP, listener.getLocalPort());
            var clients = new ArrayList<Socket>();
            for (int size = 500_000; size <= 8_000_000; size += 250_000) {
                clients.add(post(balancer, size));
                Socket target = listener.accept();
                sockets.add(target);
                stalled.add(target);
                Message.readHead(target.getInputStream());
                write(target, "HTTP/1.1 202 Accepted\r\nContent-Length: 0\r\n\r\n");
                Message.readHead(clients.getLast().getInputStream());
            }
            for (int i = 0; i < clients.size(); i++) {
                sendInBackground(clients.get(i), new byte[500_000 + i * 250_000]);
            }
        }
        assertThat(stalled).allMatch(UploadLimitsTest::isResetSoon, "closed by the balancer");
    }

    /** Without reading, a socket learns that its peer has closed only from the reset that answers a write. */
    private static boolean isResetSoon(Socket target) {
        try {
            for (int round = 0; round < 150; round++) {
                target.sendUrgentData(0);
                Thread.sleep(100);
            }
            return false;
        } catch (IOException reset) {
            return true;
        } catch (InterruptedException failure) {
            throw new AssertionError(failure);
        }
    }

    @Test
    @Tag("slow")
    void aboveTheTotalTheOldestUploadsOfTheLargestBalancerAreRejected() throws Exception {
        var body = new byte[200_000];
        try (var modest = new BalancerFixture()) {
            modest.serve(Protocol.HTTP, BalancerFixture.group("g", HOLD));
            Socket other = post(modest, body.length);
            sendInBackground(other, body);
            modest.awaitReports(reports -> !reports.isEmpty());

            List<String> groups = List.of("a", "b", "c", "d");
            var forward = new ListenerRule.Forward(
                    groups.stream()
                            .map(arn -> new ListenerRule.Weighted(arn, 1))
                            .toList(),
                    0);
            var listener = balancer.listener(
                    Protocol.HTTP, null, List.of(new ListenerRule("default", List.of(), forward, null, null)));
            balancer.apply(
                    listener,
                    groups.stream().map(arn -> BalancerFixture.group(arn, HOLD)).toArray(TargetGroupConfig[]::new));
            Socket oldest = post(balancer, body.length);
            oldest.getOutputStream().write(body, 0, 1_000);
            balancer.awaitReports(reports -> !reports.isEmpty());
            for (int i = 0; i < 2_400; i++) {
                sendInBackground(post(balancer, body.length), body);
            }
            assertThat(Message.readHead(oldest.getInputStream()).start()).startsWith("503");

            var counting = modest.target(request ->
                    request.body().onSuccess(all -> request.response().end(Integer.toString(all.length()))));
            modest.serve(Protocol.HTTP, BalancerFixture.group("g", HOLD, counting));
            assertThat(Message.read(other.getInputStream(), false).body()).isEqualTo("200000");
        }
    }
}
