package io.gantry.worker.balancer;

import static io.gantry.worker.balancer.BalancerFixture.LOOPBACK;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.net.TestPorts;
import io.gantry.common.traffic.BalancerConfig.Protocol;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import jdk.net.ExtendedSocketOptions;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what each side receives when the other responds early, stalls or closes. */
@Tag("not-quick")
final class ConnectionEndTest {
    private static final int LARGE = 16 << 20;
    private static final String UPLOAD = "POST / HTTP/1.1|Host: a|Content-Length: " + LARGE + "||";
    private static final String GET = "GET / HTTP/1.1|Host: a||";
    private static final String EMPTY = "HTTP/1.1 200 OK|Content-Length: 0||";

    @AutoClose
    private final BalancerFixture balancer = new BalancerFixture();

    @AutoClose
    private final ServerSocket listener = new ServerSocket(TestPorts.reserve(), 50, InetAddress.ofLiteral(LOOPBACK));

    @AutoClose
    private Socket client;

    @AutoClose
    private Socket target;

    ConnectionEndTest() throws IOException {
        listener.setSoTimeout(30_000);
    }

    /** Connects, and lets the target read the head of a request. */
    private void begin(Protocol protocol, String head) throws IOException {
        balancer.serveUnchecked(protocol, listener.getLocalPort());
        client = balancer.connect();
        write(client, head);
        target = listener.accept();
        target.setSoTimeout(30_000);
        readHead(target);
    }

    private static void write(Socket socket, String text) throws IOException {
        socket.getOutputStream().write(text.replace("|", "\r\n").getBytes(ISO_8859_1));
    }

    private static String readHead(Socket socket) throws IOException {
        return Message.readHead(socket.getInputStream()).start();
    }

    private static FutureTask<Void> send(Socket socket, int bytes, boolean close) {
        var sending = new FutureTask<Void>(() -> {
            socket.getOutputStream().write(new byte[bytes]);
            if (close) {
                socket.close();
            }
            return null;
        });
        Thread.startVirtualThread(sending);
        return sending;
    }

    private static byte[] readSlowly(Socket socket) throws IOException, InterruptedException {
        var received = new ByteArrayOutputStream();
        while (true) {
            byte[] part = socket.getInputStream().readNBytes(64 << 10);
            if (part.length == 0) {
                return received.toByteArray();
            }
            received.writeBytes(part);
            Thread.sleep(1);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"1.1", "1.0"})
    void aRejectedUploadGetsTheTargetsResponse(String version) throws Exception {
        for (int round = 0; round < 5; round++) {
            begin(Protocol.HTTP, UPLOAD.replace("1.1", version));
            var sending = send(client, LARGE, false);
            target.getInputStream().skipNBytes(100_000);
            write(target, "HTTP/1.1 413 Too Large|Connection: close|Content-Length: 2||no");
            target.close();
            sending.get(30, TimeUnit.SECONDS);
            assertThat(Message.read(client.getInputStream(), false))
                    .extracting(Message::start, Message::body)
                    .containsExactly("413 Too Large", "no");
            client.close();
        }
    }

    @Test
    void aTargetThatAcceptsEarlyGetsTheWholeBody() throws Exception {
        begin(Protocol.HTTP, UPLOAD);
        write(target, EMPTY);
        assertThat(readHead(client)).isEqualTo("200 OK");
        var sending = send(client, LARGE, false);
        assertThat(target.getInputStream().readNBytes(LARGE).length).isEqualTo(LARGE);
        sending.get();
        write(client, GET);
        assertThat(readHead(target)).isEqualTo("GET /");
    }

    @ParameterizedTest
    @ValueSource(strings = {"HTTP/1.1 202 Accepted|Connection: close", "HTTP/1.0 202 Accepted"})
    void theBodyArrivesAlthoughBothSidesCloseAfterAnEarlyResponse(String head) throws Exception {
        begin(Protocol.HTTP, UPLOAD);
        write(target, head + "|Content-Length: 0||");
        readHead(client);
        var sending = send(client, LARGE, true);
        assertThat(target.getInputStream().readAllBytes().length).isEqualTo(LARGE);
        sending.get();
    }

    /** The sizes vary how much of the body is still queued when the client's close arrives. */
    @ParameterizedTest
    @ValueSource(strings = {"keep-alive", "close"})
    void aSlowTargetThatAcceptedEarlyGetsAllThatAClientSentBeforeItClosed(String connection) throws Exception {
        for (int size = 6_000_000; size < 7_200_000; size += 100_000) {
            begin(
                    Protocol.HTTP,
                    "POST / HTTP/1.1|Host: a|Connection: %s|Content-Length: %d||".formatted(connection, size));
            write(target, "HTTP/1.1 202 Accepted|Connection: close|Content-Length: 0||");
            readHead(client);
            var sending = send(client, size, true);
            assertThat(readSlowly(target).length).isEqualTo(size);
            sending.get();
            target.close();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aSlowTargetThatAcceptedEarlyGetsALastChunkOnlyIfTheClientSentOne(boolean complete) throws Exception {
        for (int size = 6_000_000; size < 7_200_000; size += 100_000) {
            begin(Protocol.HTTP, "POST / HTTP/1.1|Host: a|Transfer-Encoding: chunked||");
            write(target, "HTTP/1.1 202 Accepted|Connection: close|Content-Length: 0||");
            readHead(client);
            var reading = new FutureTask<>(() -> new String(readSlowly(target), ISO_8859_1));
            Thread.startVirtualThread(reading);
            write(client, "%x|%s|%s".formatted(size, "x".repeat(size), complete ? "0||" : ""));
            client.close();
            assertThat(reading.get().endsWith("\r\n0\r\n\r\n"))
                    .as("last chunk after %d bytes", size)
                    .isEqualTo(complete);
            target.close();
        }
    }

    @Test
    void aTcpConnectionOutlivesItsListener() throws IOException {
        begin(Protocol.TCP, GET);
        balancer.stopListening();
        client.setSoTimeout(500);
        assertThatThrownBy(() -> client.getInputStream().read()).isInstanceOf(SocketTimeoutException.class);
        write(client, GET);
        assertThat(readHead(target)).isEqualTo("GET /");
    }

    @Test
    void aSlowClientGetsAllThatATargetSentBeforeItClosed() throws Exception {
        begin(Protocol.HTTP, GET);
        write(target, "HTTP/1.1 200 OK|Connection: close|Content-Length: " + LARGE + "||");
        assertThat(readHead(client)).isEqualTo("200 OK");
        var sending = send(target, LARGE, true);
        for (int part = 0; part < 256; part++) {
            assertThat(client.getInputStream().readNBytes(LARGE / 256).length).isEqualTo(LARGE / 256);
            Thread.sleep(2);
        }
        sending.get();
    }

    @Test
    void closeCountsAmongOtherOptions() throws IOException {
        begin(Protocol.HTTP, "GET / HTTP/1.1|Host: a|Connection: TE, close||");
        write(target, "HTTP/1.1 200 OK|Connection: Upgrade, close|Content-Length: 0||");
        readHead(client);
        assertThat(client.getInputStream().read()).isEqualTo(-1);
        assertThat(target.getInputStream().read()).isEqualTo(-1);
    }

    @Test
    void aPooledConnectionEndsWithTheIdleTimeout() throws IOException {
        begin(Protocol.HTTP, GET);
        write(target, "HTTP/1.1 200 OK|Keep-Alive: timeout=600|Content-Length: 0||");
        readHead(client);
        balancer.attributes.put("idle_timeout.timeout_seconds", "1");
        balancer.serveUnchecked(Protocol.HTTP, listener.getLocalPort());
        assertThat(target.getInputStream().read()).isEqualTo(-1);
    }

    @Test
    void aPooledConnectionEndsWithTheTimeoutThatItsTargetAnnounces() throws IOException {
        begin(Protocol.HTTP, GET);
        write(target, "HTTP/1.1 200 OK|Keep-Alive: timeout=1|Content-Length: 0||");
        readHead(client);
        assertThat(target.getInputStream().read()).isEqualTo(-1);
    }

    @Test
    void aPooledConnectionEndsWhenItsTargetIsRemoved() throws IOException {
        begin(Protocol.HTTP, GET);
        balancer.serve();
        write(target, EMPTY);
        assertThat(readHead(client)).isEqualTo("200 OK");
        assertThat(target.getInputStream().read()).isEqualTo(-1);
    }

    @Test
    void anUpgradedConnectionCanBeHalfClosed() throws IOException {
        begin(Protocol.HTTP, "POST / HTTP/1.1|Host: a|Connection: Upgrade|Upgrade: tcp||");
        write(target, "HTTP/1.1 101 OK|Connection: Upgrade|Upgrade: tcp||first ");
        assertThat(readHead(client)).startsWith("101");
        write(client, "echo");
        client.shutdownOutput();
        target.getOutputStream().write(target.getInputStream().readAllBytes());
        target.close();
        assertThat(client.getInputStream()).hasContent("first echo");
    }

    @Test
    void aNetworkBalancerPassesOnAReset() throws IOException {
        begin(Protocol.TCP, GET);
        write(target, EMPTY);
        target.setSoLinger(true, 0);
        target.close();
        assertThat(readHead(client)).isEqualTo("200 OK");
        assertThatThrownBy(() -> client.getInputStream().read()).isInstanceOf(SocketException.class);
    }

    @Test
    void keepalivesRestartTheIdleTimeoutOfANetworkBalancer() throws IOException {
        balancer.listenerAttributes.put("tcp.idle_timeout.seconds", "2");
        begin(Protocol.TCP, GET);
        client.setOption(ExtendedSocketOptions.TCP_KEEPIDLE, 1);
        client.setOption(ExtendedSocketOptions.TCP_KEEPINTERVAL, 1);
        client.setKeepAlive(true);
        client.setSoTimeout(4_000);
        assertThatThrownBy(() -> client.getInputStream().read()).isInstanceOf(SocketTimeoutException.class);
        client.setKeepAlive(false);
        assertThat(target.getInputStream().read()).isEqualTo(-1);
    }
}
