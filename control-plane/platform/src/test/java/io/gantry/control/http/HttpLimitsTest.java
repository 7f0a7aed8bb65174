package io.gantry.control.http;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.wire.Authentication;
import io.gantry.common.wire.Dispatcher;
import io.gantry.common.wire.HttpReply;
import io.gantry.control.operator.OperatorApi;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class HttpLimitsTest {
    private static final Duration LONG = Duration.ofMinutes(5);
    private static final String GET = "GET /page HTTP/1.1\r\nhost: x\r\n\r\n";

    @SuppressWarnings("StringConcatToTextBlock") // HTTP needs exact line ends.
    private static final String UPGRADE =
            "GET /socket HTTP/1.1\r\nhost: x\r\nconnection: upgrade\r\nupgrade: websocket\r\n"
                    + "sec-websocket-version: 13\r\nsec-websocket-key: AAAAAAAAAAAAAAAAAAAAAA==\r\n\r\n";

    private final Vertx vertx = HttpServer.newVertx();
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final List<Socket> sockets = new ArrayList<>();
    private HttpServer server;

    private void start(int connections, Duration timeout) {
        server = new HttpServer(
                vertx,
                "127.0.0.1",
                0,
                new Dispatcher(Authentication.none(), List.of(), (_, _, _, _) -> {}),
                Map.of("/page", () -> page(1), "/large", () -> page(32 << 20)),
                Map.of(
                        "/socket",
                        request -> request.toWebSocket().onSuccess(socket -> socket.textMessageHandler(_ -> {}))),
                new OperatorApi(Authentication.none(), Map.of(), Map.of()),
                threads,
                new HttpLimits(1 << 20, connections, 1, timeout));
    }

    private static HttpReply page(int bytes) {
        return new HttpReply(200, "text/plain", Map.of(), new byte[bytes]);
    }

    @AfterEach
    void close() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
        threads.shutdownNow();
        vertx.close().await();
    }

    private Socket send(String text) throws IOException {
        var socket = new Socket(InetAddress.getLoopbackAddress(), server.port());
        sockets.add(socket);
        socket.setSoTimeout(20_000);
        socket.getOutputStream().write(text.getBytes(US_ASCII));
        return socket;
    }

    private static String status(Socket socket) throws IOException {
        return new String(socket.getInputStream().readNBytes(12), US_ASCII).substring(9);
    }

    /** Everything until the server closes the connection. */
    private static String rest(Socket socket) throws IOException {
        return new String(socket.getInputStream().readAllBytes(), US_ASCII);
    }

    private static String post(int declared, int sent) {
        return "POST / HTTP/1.1\r\nhost: x\r\ncontent-length: " + declared + "\r\n\r\n" + "x".repeat(sent);
    }

    @Test
    void theOldestUnfinishedBodyMakesRoomForANewOne() throws IOException {
        start(100, LONG);
        Socket slow = send(post(600_000, 500_000));
        assertThat(status(send(GET))).isEqualTo("200");
        Socket next = send(post(600_000, 500_000));
        assertThat(rest(slow)).startsWith("HTTP/1.1 503").contains("request-budget");
        next.getOutputStream().write(new byte[100_000]);
        assertThat(status(next)).startsWith("4");
    }

    @Test
    void finishedRequestsReleaseTheirBytes() throws IOException {
        start(100, LONG);
        for (int i = 0; i < 10; i++) {
            assertThat(status(send(post(400_000, 400_000)))).startsWith("4");
        }
    }

    @Test
    void slowSendersTimeOutAndIdleConnectionsStay() throws IOException {
        start(100, Duration.ofMillis(900));
        Socket idle = send(GET);
        assertThat(status(idle)).isEqualTo("200");
        for (Socket slow : List.of(send(""), send("POST / HTTP/1.1\r\nho"), send(post(9, 1)))) {
            assertThat(rest(slow)).startsWith("HTTP/1.1 408").contains("request-timeout");
        }
        idle.getOutputStream()
                .write(GET.replace("host", "connection: close\r\nhost").getBytes(US_ASCII));
        assertThat(rest(idle)).contains("HTTP/1.1 200").doesNotContain("408 Request");
    }

    @Test
    void connectionsWebSocketsAndHeadersAreCounted() throws IOException {
        start(3, LONG);
        assertThat(status(send(UPGRADE))).isEqualTo("101");
        assertThat(status(send(GET))).isEqualTo("200");
        assertThat(status(send(GET))).isEqualTo("200");
        assertThat(status(send(GET))).isEqualTo("200");
        assertThat(rest(send(""))).contains("max-connections");
        Socket second = sockets.get(1);
        second.getOutputStream().write(UPGRADE.getBytes(US_ASCII));
        assertThat(rest(second)).contains("max-websockets");
        Socket third = sockets.get(2);
        third.getOutputStream().write(GET.replace("host", headers(100) + "host").getBytes(US_ASCII));
        assertThat(rest(third)).contains("more than 100 headers");
    }

    private static String headers(int count) {
        return IntStream.range(0, count).mapToObj(i -> "h" + i + ": b\r\n").reduce("", String::concat);
    }

    @Test
    void anUnfinishedWebSocketMessageCounts() throws IOException {
        start(100, LONG);
        Socket socket = send(UPGRADE);
        assertThat(status(socket)).isEqualTo("101");
        var frame =
                ByteBuffer.allocate(3 << 20).put((byte) 0x81).put((byte) 0xFF).putLong(4_000_000);
        try {
            socket.getOutputStream().write(frame.array());
            assertThat(rest(socket)).endsWith("\r\n\r\n");
        } catch (SocketException closedByTheServer) {
            assertThat(status(send(GET))).isEqualTo("200");
        }
    }

    @Test
    void anUnsentResponseCounts() throws IOException {
        start(100, LONG);
        assertThat(rest(send(GET.replace("page", "large"))).length()).isLessThan(32 << 20);
    }
}
