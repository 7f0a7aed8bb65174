package io.gantry.control.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.wire.Authentication;
import io.gantry.common.wire.Dispatcher;
import io.gantry.common.wire.HttpReply;
import io.gantry.common.wire.HttpRequest;
import io.gantry.control.aws.TransferEndpoint;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.operator.OperatorApi;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientAgent;
import io.vertx.core.http.HttpClientConnection;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpConnectOptions;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.http.StreamResetException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
@Tag("not-quick")
class Http2Test implements TransferEndpoint {
    private static final Duration LONG = Duration.ofMinutes(5);
    private static final String PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";
    private static final String SETTINGS = "000000040000000000";

    private final Vertx vertx = HttpServer.newVertx();
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final HttpClientAgent client = vertx.createHttpClient(new HttpClientOptions()
            .setProtocolVersion(HttpVersion.HTTP_2)
            .setHttp2ClearTextUpgrade(false)
            .setHttp2ConnectionWindowSize(1 << 24));
    private final CompletableFuture<IOException> readFailure = new CompletableFuture<>();
    private final CompletableFuture<Integer> stalled = new CompletableFuture<>();
    private HttpServer server;
    private HttpClientConnection connection;

    private void start(int connections, Duration timeout) {
        server = new HttpServer(
                vertx,
                "127.0.0.1",
                0,
                new Dispatcher(Authentication.none(), List.of(), (_, _, _, _) -> {}),
                Map.of(
                        "/page",
                        () -> new HttpReply(200, "text/plain", Map.of(), "ok".getBytes(ISO_8859_1)),
                        "/large",
                        () -> new HttpReply(200, "text/plain", Map.of(), new byte[700_000])),
                Map.of(),
                new OperatorApi(Authentication.none(), Map.of(), Map.of()),
                null,
                List.of(this),
                () -> null,
                threads,
                new HttpLimits(1 << 20, connections, 1, timeout));
        connection = connect();
    }

    private HttpClientConnection connect() {
        return client.connect(new HttpConnectOptions().setHost("127.0.0.1").setPort(server.port()))
                .await();
    }

    @AfterEach
    void close() {
        readFailure.cancel(false);
        threads.shutdownNow();
        vertx.close().await();
    }

    @Override
    public boolean serves(HttpRequest head) {
        return head.method().equals("PUT");
    }

    @Override
    public Reply answer(HttpRequest head, InputStream body) {
        try {
            return switch (head.path()) {
                case "/count" -> text(200, "" + body.transferTo(OutputStream.nullOutputStream()));
                case "/stall" -> {
                    stalled.complete(body.read());
                    yield text(200, readFailure.join().getMessage());
                }
                case "/host" -> text(200, head.header("host"));
                case "/break" ->
                    new Reply(200, Map.of(), 9, out -> {
                        out.write('<');
                        throw new IOException("no blob");
                    });
                default -> text(403, "denied");
            };
        } catch (IOException failed) {
            readFailure.complete(failed);
            return failure(head, failed);
        }
    }

    private static Reply text(int status, String text) {
        return Reply.of(status, Map.of("ETag", "x"), text.getBytes(ISO_8859_1));
    }

    private HttpClientRequest request(HttpMethod method, String path) {
        return connection
                .request(method, server.port(), "127.0.0.1", path)
                .await()
                .setChunked(true);
    }

    private static Future<String> answerOf(HttpClientRequest request) {
        return request.response().compose(response -> response.body().map(body -> response.statusCode() + " " + body));
    }

    private String call(HttpMethod method, String path, int bytes) {
        HttpClientRequest request = request(method, path);
        Future<String> answer = answerOf(request);
        request.end(Buffer.buffer(new byte[bytes]));
        return answer.await();
    }

    private Future<String> unfinished(HttpClientRequest request, int bytes) {
        Future<String> answer = answerOf(request);
        request.write(Buffer.buffer(new byte[bytes])).await();
        return answer;
    }

    private void assertStillServes() {
        assertThat(call(HttpMethod.GET, "/page", 0)).isEqualTo("200 ok");
    }

    /** Everything until the server closes the connection. */
    private String raw(String text, String hex) throws IOException {
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), server.port())) {
            socket.setSoTimeout(20_000);
            socket.getOutputStream().write(text.getBytes(ISO_8859_1));
            socket.getOutputStream().write(HexFormat.of().parseHex(hex));
            return new String(socket.getInputStream().readAllBytes(), ISO_8859_1);
        }
    }

    @Test
    void oneConnectionCarriesCallsTransfersAndTheirFailures() {
        start(10, LONG);
        assertThat(call(HttpMethod.PUT, "/host", 0)).isEqualTo("200 127.0.0.1:" + server.port());
        assertThat(call(HttpMethod.PUT, "/count", 5_000_000)).isEqualTo("200 5000000");
        assertThat(call(HttpMethod.PUT, "/other", 5_000_000)).isEqualTo("403 denied");
        assertThat(call(HttpMethod.HEAD, "/", 0)).matches("4.. ");
        assertThatThrownBy(() -> call(HttpMethod.PUT, "/break", 0))
                .isInstanceOfSatisfying(
                        StreamResetException.class,
                        reset -> assertThat(reset.getCode()).isEqualTo(2));
        assertThat(unfinished(request(HttpMethod.POST, "/").putHeader("content-length", "5000000"), 1)
                        .await())
                .startsWith("413");
        HttpClientRequest crowded = request(HttpMethod.POST, "/");
        for (int i = 0; i <= 100; i++) {
            crowded.putHeader("h" + i, "x");
        }
        assertThat(unfinished(crowded, 1).await()).startsWith("431");
        assertStillServes();
    }

    @Test
    void aCancelledUploadFailsItsStream() throws Exception {
        start(10, LONG);
        HttpClientRequest upload = request(HttpMethod.PUT, "/count");
        upload.write(Buffer.buffer(new byte[200_000])).await();
        upload.reset(8).await();
        assertThat(readFailure.get()).hasMessageContaining("ended before");
        assertStillServes();
    }

    @Test
    void javasClientIsUpgradedUnlessItSendsABody() throws Exception {
        start(10, LONG);
        var count = java.net.http.HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.port() + "/count"));
        var empty = count.PUT(BodyPublishers.noBody()).build();
        var large = count.PUT(BodyPublishers.ofByteArray(new byte[5_000_000])).build();
        try (var upgraded = HttpClient.newHttpClient();
                var declined = HttpClient.newHttpClient()) {
            assertThat(List.of(
                            upgraded.send(empty, BodyHandlers.ofString()),
                            upgraded.send(large, BodyHandlers.ofString()),
                            declined.send(large, BodyHandlers.ofString()),
                            declined.send(empty, BodyHandlers.ofString())))
                    .extracting(response -> response.version() + " " + response.body())
                    .containsExactly("HTTP_2 0", "HTTP_2 5000000", "HTTP_1_1 5000000", "HTTP_1_1 0");
        }
        assertThat(raw("GET /page HTTP/1.1\r\nhost: x\r\nupgrade: h2c\r\nconnection: close\r\n\r\n", ""))
                .startsWith("HTTP/1.1 200");
    }

    @Test
    void concurrentStreamsCountAsConnections() throws IOException {
        start(3, LONG);
        connection = connect();
        HttpClientRequest first = request(HttpMethod.PUT, "/count");
        Future<String> answer = unfinished(first, 1);
        var _ = unfinished(request(HttpMethod.PUT, "/count"), 1);
        assertThat(call(HttpMethod.GET, "/page", 0)).startsWith("503").contains("max-connections");
        first.end();
        assertThat(answer.await()).isEqualTo("200 1");
        assertThat(raw("GET /page HTTP/1.0\r\n\r\n", "")).startsWith("HTTP/1.0 200");
    }

    @Test
    void theOldestUnfinishedBodyMakesRoomForANewOne() {
        start(10, LONG);
        Future<String> slow = unfinished(request(HttpMethod.POST, "/"), 600_000);
        for (int i = 0; i < 3; i++) {
            assertThat(call(HttpMethod.POST, "/", 600_000)).startsWith("4");
        }
        assertThat(slow.await()).startsWith("503").contains("request-budget");
    }

    @Test
    void anUnreadResponseMakesRoomForANewOne() throws Exception {
        start(10, LONG);
        var reset = new CompletableFuture<Throwable>();
        HttpClientRequest unread = request(HttpMethod.GET, "/large");
        var paused = unread.response().map(response -> response.pause().exceptionHandler(reset::complete));
        unread.end();
        paused.await();
        assertThat(call(HttpMethod.GET, "/large", 0).length()).isEqualTo("200 ".length() + 700_000);
        assertThat(reset.get()).isInstanceOf(StreamResetException.class);
    }

    @Test
    void slowSendersTimeOutAndIdleConnectionsStay() throws IOException {
        start(10, Duration.ofSeconds(3));
        Future<String> slow = unfinished(request(HttpMethod.POST, "/"), 1);
        String headersWithoutEnd = "00000101000000000182";
        assertThat(raw(PREFACE, SETTINGS + headersWithoutEnd)).contains("request-timeout");
        assertThat(raw(PREFACE, "")).doesNotContain("HTTP/1.1");
        assertThat(slow.await()).startsWith("408");
        assertStillServes();
    }

    @Test
    void tinyFramesOfAnUploadCountAgainstTheBudget() {
        start(10, LONG);
        HttpClientRequest upload = request(HttpMethod.PUT, "/stall");
        Future<String> answer = unfinished(upload, 1);
        stalled.join();
        for (int frame = 0; frame < 8_000 && !answer.isComplete(); frame++) {
            upload.write("x").otherwiseEmpty().await();
        }
        assertThat(call(HttpMethod.POST, "/", 600_000)).startsWith("4");
        assertThat(answer.await()).startsWith("503").contains("request-budget");
    }

    @Test
    void aStreamDoesNotCountOnceItsResponseHasArrived() throws IOException {
        for (int round = 0; round < 20; round++) {
            start(2, LONG);
            HttpClientRequest first = request(HttpMethod.PUT, "/count");
            Future<String> answer = unfinished(first, 1);
            HttpClientRequest second = request(HttpMethod.PUT, "/count");
            Future<String> last = unfinished(second, 1);
            first.end();
            assertThat(answer.await()).isEqualTo("200 1");
            assertThat(raw("GET /page HTTP/1.0\r\n\r\n", "")).startsWith("HTTP/1.0 200");
            second.end();
            assertThat(last.await()).isEqualTo("200 1");
            connection.close().await();
            server.close();
        }
    }
}
