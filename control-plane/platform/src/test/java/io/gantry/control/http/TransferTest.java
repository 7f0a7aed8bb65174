package io.gantry.control.http;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.gantry.common.wire.Authentication;
import io.gantry.common.wire.Dispatcher;
import io.gantry.common.wire.HttpRequest;
import io.gantry.control.aws.TransferEndpoint;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.operator.OperatorApi;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TransferTest implements TransferEndpoint {
    private final Vertx vertx = HttpServer.newVertx();
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final CompletableFuture<IOException> readFailure = new CompletableFuture<>();
    private final HttpServer server = new HttpServer(
            vertx,
            "127.0.0.1",
            0,
            new Dispatcher(Authentication.none(), List.of(), (_, _, _, _) -> {}),
            Map.of(),
            Map.of(),
            new OperatorApi(Authentication.none(), Map.of(), Map.of()),
            null,
            List.of(this),
            () -> null,
            threads,
            new HttpLimits(1 << 20, 10, 1, Duration.ofMinutes(1)));
    private final Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.port());

    TransferTest() throws IOException {
        socket.setSoTimeout(20_000);
    }

    @AfterEach
    void close() throws IOException {
        socket.close();
        threads.shutdownNow();
        vertx.close().await();
    }

    @Override
    public boolean serves(HttpRequest head) {
        return true;
    }

    @Override
    public Reply answer(HttpRequest head, InputStream body) {
        try {
            return switch (head.path()) {
                case "/count" ->
                    Reply.of(
                            200,
                            Map.of(),
                            ("<" + body.transferTo(OutputStream.nullOutputStream()) + ">").getBytes(US_ASCII));
                case "/fail" ->
                    new Reply(200, Map.of(), 9, _ -> {
                        throw new IOException("<no blob>");
                    });
                case "/break" ->
                    new Reply(200, Map.of(), 9, out -> {
                        out.write('<');
                        throw new IOException("no blob");
                    });
                default -> Reply.of(403, Map.of(), "<denied>".getBytes(US_ASCII));
            };
        } catch (IOException failed) {
            readFailure.complete(failed);
            return failure(head, failed);
        }
    }

    private void send(String line, String headers, byte[] body) throws IOException {
        socket.getOutputStream().write((line + " HTTP/1.1\r\nhost: x\r\n" + headers + "\r\n").getBytes(US_ASCII));
        socket.getOutputStream().write(body);
    }

    /** Up to the end of a body, or of the connection. */
    private String response() throws IOException {
        var text = new StringBuilder();
        for (int next = 0; next != '>' && (next = socket.getInputStream().read()) >= 0; ) {
            text.append((char) next);
        }
        return text.toString();
    }

    @Test
    void streamsBodiesOverTheBufferLimitsOnOneConnection() throws IOException {
        send("PUT /count", "content-length: 20000000\r\n", new byte[20_000_000]);
        assertThat(response()).startsWith("HTTP/1.1 200").endsWith("<20000000>");
        send("GET /other", "", new byte[0]);
        assertThat(response()).endsWith("<denied>").doesNotContain("close");
        send(
                "PUT /count",
                "transfer-encoding: chunked\r\n",
                ("1\r\nx\r\n".repeat(100) + "0\r\n\r\n").getBytes(US_ASCII));
        assertThat(response()).endsWith("<100>");
        send("GET /fail", "", new byte[0]);
        assertThat(response()).startsWith("HTTP/1.1 503").endsWith("<no blob>");
        send("GET /break", "", new byte[0]);
        assertThat(response()).startsWith("HTTP/1.1 200").endsWith("\r\n<");
    }

    @Test
    void closesTheConnectionAfterRejectingAnUnreadBody() throws IOException {
        send("PUT /other", "content-length: 100\r\n", new byte[50]);
        assertThat(response()).contains("connection: close").endsWith("<denied>");
        socket.getOutputStream().write(new byte[50]);
        assertThat(response()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "content-length: 2\r\n\r\n{}",
                "connection: close\r\ncontent-length: 2\r\n\r\n{}",
                "transfer-encoding: chunked\r\n\r\n0\r\n\r\n"
            })
    void answersWhenTheUnreadBodyHasArrivedAlready(String rest) throws IOException {
        socket.getOutputStream().write(("PUT /other HTTP/1.1\r\nhost: x\r\n" + rest).getBytes(US_ASCII));
        assertThat(response()).startsWith("HTTP/1.1 403").endsWith("<denied>");
        assertThat(response()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "connection: close\r\n"})
    void answersAClientThatReadsOnlyAfterItHasSentEverything(String header) throws IOException {
        send("PUT /other", header + "content-length: 20000000\r\n", new byte[20_000_000]);
        assertThat(response()).startsWith("HTTP/1.1 403").endsWith("<denied>");
    }

    @Test
    void doesNotAskForTheBodyOfARejectedUpload() throws IOException {
        send("PUT /other", "expect: 100-continue\r\ncontent-length: 5000000000\r\n", new byte[0]);
        assertThat(response()).startsWith("HTTP/1.1 403").contains("connection: close");
    }

    @Test
    void asksForABodyThatIsReadOrEmpty() throws IOException {
        String interim = "HTTP/1.1 100 Continue\r\n\r\n";
        send("PUT /count", "Expect: 100-Continue\r\ncontent-length: 3\r\n", new byte[0]);
        assertThat(socket.getInputStream().readNBytes(interim.length()))
                .asString(US_ASCII)
                .isEqualTo(interim);
        socket.getOutputStream().write(new byte[3]);
        assertThat(response()).startsWith("HTTP/1.1 200").endsWith("<3>");
        send("PUT /other", "expect: 100-continue\r\ncontent-length: 0\r\n", new byte[0]);
        assertThat(response()).startsWith(interim + "HTTP/1.1 403");
    }

    @Test
    void stopsDrainingABodyThatIsTooLong() throws IOException {
        send("PUT /other", "content-length: 1000000000\r\n", new byte[0]);
        assertThat(response()).endsWith("<denied>");
        var part = new byte[1 << 20];
        assertThatIOException().isThrownBy(() -> {
            for (int i = 0; i < 150; i++) {
                socket.getOutputStream().write(part);
            }
        });
    }

    @Test
    void stopsDrainingABodyThatPauses() throws IOException {
        send("PUT /other", "content-length: 100\r\n", new byte[50]);
        assertThat(response()).endsWith("<denied>");
        assertThat(response()).isEmpty();
    }

    @Test
    void failsTheStreamOfAnInterruptedUpload() throws Exception {
        send("PUT /count", "content-length: 3000000\r\n", new byte[2_000_000]);
        socket.close();
        assertThat(readFailure.get(20, TimeUnit.SECONDS)).hasMessageContaining("ended before");
    }
}
