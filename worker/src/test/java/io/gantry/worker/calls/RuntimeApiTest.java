package io.gantry.worker.calls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.stream.FunctionCalls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Plays a function's runtime, on the loopback. */
@Timeout(60)
final class RuntimeApiTest {
    private static final String API = "/2018-06-01/runtime/";
    private static final FunctionCalls.Invocation INVOCATION = new FunctionCalls.Invocation("r1", "arn", 30, null);

    @TempDir
    Path directory;

    @AutoClose
    private final ServerSocket server = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());

    private final Environment environment = new Environment();
    private final CompletableFuture<String> relayed = new CompletableFuture<>();
    private String keyStore = "";

    RuntimeApiTest() throws IOException {}

    @AfterEach
    void end() {
        environment.end(Outcome.of(FunctionCalls.GONE));
    }

    private void serveOne() {
        var api = new RuntimeApi(
                environment,
                (path, body) -> {
                    relayed.complete(path + ' ' + text(body));
                    return Outcome.of("200");
                },
                directory,
                keyStore);
        Thread.startVirtualThread(new FutureTask<>(() -> {
            api.serve(server.accept());
            return true;
        }));
    }

    private static String text(Body body) throws IOException {
        return new String(body.stream().readAllBytes(), StandardCharsets.UTF_8);
    }

    private Future<Outcome> invoke() {
        environment.started();
        var outcome =
                new FutureTask<>(() -> environment.invoke(INVOCATION, Body.of("\"event\""), Duration.ofMinutes(1)));
        Thread.startVirtualThread(outcome);
        return outcome;
    }

    /** Returns all that arrives until the worker closes the connection. */
    private String send(String requests) throws IOException {
        serveOne();
        try (var socket = new Socket(server.getInetAddress(), server.getLocalPort())) {
            socket.setSoTimeout(20_000);
            socket.getOutputStream().write(requests.getBytes(StandardCharsets.UTF_8));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private static String post(String path, String headers, String body) {
        return "POST %s%s HTTP/1.1\r\n%sContent-Length: %d\r\nConnection: close\r\n\r\n%s"
                .formatted(API, path, headers, body.length(), body);
    }

    @ParameterizedTest
    @ValueSource(strings = {"HTTP/1.0", "HTTP/1.0\r\nConnection: keep-alive", "HTTP/1.1\r\nConnection: close"})
    void aConnectionThatIsNotPersistentEndsAfterItsResponse(String version) throws Exception {
        var _ = invoke();
        assertThat(send("GET " + API + "invocation/next " + version + "\r\n\r\n"))
                .contains("Connection: close")
                .endsWith("\"event\"");
    }

    @Test
    void anErrorWithALargeHeaderArrives() throws Exception {
        Future<Outcome> outcome = invoke();
        String cause = "Lambda-Runtime-Function-XRay-Error-Cause: " + "x".repeat(1 << 20) + "\r\n";
        assertThat(send("GET " + API + "invocation/next HTTP/1.1\r\n\r\n"
                        + post("invocation/r1/error", cause, "{\"errorType\":\"Deep\"}")))
                .contains("HTTP/1.1 202");
        assertThat(outcome.get().verb()).isEqualTo("error");
        assertThat(text(outcome.get().body())).isEqualTo("{\"errorType\":\"Deep\"}");
    }

    @Test
    void aLargeErrorOfTheInitializationArrivesWhole() throws Exception {
        String report = "{\"errorMessage\":\"" + "x".repeat(200_000) + "\"}";
        assertThat(send(post("init/error", "", report))).contains("HTTP/1.1 202");
        assertThat(text(invoke().get().body())).isEqualTo(report);
    }

    @Test
    void endlessHeadersEndTheConnection() {
        assertThatThrownBy(() -> send(post("init/error", "Cause: " + "x".repeat(64 << 20) + "\r\n", "")))
                .isInstanceOf(SocketException.class);
    }

    @Test
    void aContainerThatDoesNotStartIsNoTimeout() throws Exception {
        assertThat(environment
                        .invoke(INVOCATION, Body.EMPTY, Duration.ofMillis(1))
                        .verb())
                .isEqualTo("not-started");
    }

    /** Python's client with OpenSSL's default trust, as crhelper uses it. */
    @Test
    void thePlainPortTakesAResponseByHttps() throws Exception {
        run("bash", "-ec", """
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout key -out cert -subj '/CN=Gantry CA 1F' -addext subjectAltName=IP:127.0.0.1
openssl pkcs12 -export -inkey key -in cert -passout pass: -out store
""");
        keyStore = Base64.getEncoder().encodeToString(Files.readAllBytes(directory.resolve("store")));
        Files.copy(
                directory.resolve("cert"),
                directory.resolve(LoopbackTls.hashedName(Files.readString(directory.resolve("cert")))));
        serveOne();
        run(
                "env",
                "SSL_CERT_DIR=" + directory + ":/etc/ssl/certs",
                "python3",
                "-c",
                """
import http.client, sys
connection = http.client.HTTPSConnection(sys.argv[1])
connection.request("PUT", "/_custom-resources/1", "SUCCESS")
assert connection.getresponse().status == 200
""",
                "127.0.0.1:" + server.getLocalPort());
        assertThat(relayed).isCompletedWithValue("/_custom-resources/1 SUCCESS");
    }

    private void run(String... command) throws Exception {
        Process process = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
    }
}
