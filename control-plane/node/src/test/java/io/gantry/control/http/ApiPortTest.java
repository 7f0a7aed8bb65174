package io.gantry.control.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.http.CaBundle;
import io.gantry.common.http.SystemResolver;
import io.gantry.common.time.Clock;
import io.gantry.common.wire.Authentication;
import io.gantry.common.wire.Dispatcher;
import io.gantry.common.wire.HttpReply;
import io.gantry.control.admin.PeerClient;
import io.gantry.control.kernel.tls.CertificateAuthority;
import io.gantry.control.kernel.tls.CertificateAuthority.Issued;
import io.gantry.control.kernel.tls.CertificateAuthority.Use;
import io.gantry.control.kernel.tls.NodeTls;
import io.gantry.control.kernel.tls.TlsMode;
import io.gantry.control.metrics.Metrics;
import io.gantry.control.operator.OperatorApi;
import io.vertx.core.Vertx;
import io.vertx.core.http.WebSocketClientOptions;
import io.vertx.core.internal.VertxInternal;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLHandshakeException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ApiPortTest {
    private final CertificateAuthority own = CertificateAuthority.generate(Instant.now());
    private final CertificateAuthority other = CertificateAuthority.generate(Instant.now());

    private final NodeTls tls = new NodeTls("n1", List.of("localhost", "127.0.0.1"), Clock.system());
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

    @TempDir
    private Path directory;

    private boolean local;
    private Vertx vertx;
    private ApiPort port;
    private HttpServer server;

    private void serve(OperatorCertificate certificate, String token) {
        port = new ApiPort(tls, certificate, token, _ -> local);
        vertx = port.newVertx();
        HttpServer.Page page = () ->
                new HttpReply(200, "application/json", Map.of(), "{\"node\":\"n1\"}".getBytes(StandardCharsets.UTF_8));
        server = new HttpServer(
                vertx,
                "127.0.0.1",
                0,
                new Dispatcher(Authentication.none(), List.of(), new Metrics()),
                Map.of("/status", page, "/metrics", page, "/healthz", page),
                Map.of(
                        "/acs/ws",
                        request -> request.toWebSocket()
                                .onSuccess(socket -> socket.textMessageHandler(
                                        text -> socket.writeTextMessage(text + socket.isSsl())))),
                new OperatorApi(Authentication.none(), Map.of()),
                threads);
    }

    @AfterEach
    void close() {
        vertx.close().await();
        threads.close();
    }

    @Test
    void theNamesOfPeersGoToTheSystemResolver() {
        vertx = HttpServer.newVertx();
        assertThat(((VertxInternal) vertx).nameResolver().nettyAddressResolverGroup())
                .isInstanceOf(SystemResolver.class);
    }

    private HttpResponse<String> get(CertificateAuthority trusted, String base, String path, String token)
            throws Exception {
        try (HttpClient client = new CaBundle(List.of(trusted.certificate()))
                .configure(HttpClient.newBuilder())
                .build()) {
            return client.send(
                    HttpRequest.newBuilder(URI.create(base + ':' + server.port() + path))
                            .header("Authorization", "Bearer " + token)
                            .timeout(Duration.ofSeconds(20))
                            .build(),
                    BodyHandlers.ofString());
        }
    }

    private int status(CertificateAuthority trusted, String base) throws Exception {
        return get(trusted, base, "/status", "").statusCode();
    }

    @Test
    void servesBothSchemesOnOnePortUntilTlsIsRequired() throws Exception {
        serve(null, "");
        assertThat(status(own, "http://127.0.0.1")).isEqualTo(200);
        assertThatThrownBy(() -> status(own, "https://127.0.0.1")).isInstanceOf(IOException.class);

        tls.update(own, TlsMode.ACCEPT);
        assertThat(status(own, "http://127.0.0.1")).isEqualTo(200);
        assertThat(status(own, "https://127.0.0.1")).isEqualTo(200);
        assertThatThrownBy(() -> status(other, "https://127.0.0.1")).isInstanceOf(SSLHandshakeException.class);

        tls.update(own, TlsMode.REQUIRE);
        assertThat(status(own, "https://localhost")).isEqualTo(200);
        var rejected = get(own, "http://127.0.0.1", "/status", "");
        assertThat(rejected.statusCode()).isEqualTo(403);
        assertThat(rejected.body()).contains("requires HTTPS");
        local = true;
        assertThat(status(own, "http://127.0.0.1")).isEqualTo(200);
    }

    @Test
    void reportsAgentsWithoutTlsAndClosesOnlyTheirSockets() throws Exception {
        serve(null, "");
        var sockets = vertx.createWebSocketClient();
        var peers = new PeerSockets(vertx, new WebSocketClientOptions(), tls);
        tls.update(own, TlsMode.PREFER);
        var secure = peers.open("127.0.0.1", server.port(), "/acs/ws").await();
        assertThat(port.plainAgents()).isEmpty();
        var plain = sockets.connect(server.port(), "127.0.0.1", "/acs/ws").await();
        var closed = new CompletableFuture<Void>();
        plain.closeHandler(closed::complete);
        assertThat(port.plainAgents()).containsExactly("127.0.0.1");

        tls.update(own, TlsMode.REQUIRE);

        closed.get(20, TimeUnit.SECONDS);
        var echo = new CompletableFuture<String>();
        secure.textMessageHandler(echo::complete).writeTextMessage("tls=").await();
        assertThat(echo.get(20, TimeUnit.SECONDS)).isEqualTo("tls=true");
    }

    @Test
    void statusAndMetricsRequireTheTokenOrANodesCertificate() throws Exception {
        serve(null, "s3cret");
        tls.update(own, TlsMode.PREFER);
        for (String path : List.of("/status", "/metrics")) {
            assertThat(get(own, "https://localhost", path, "s3cre").statusCode())
                    .isEqualTo(401);
            assertThat(get(own, "https://localhost", path, "s3cret").statusCode())
                    .isEqualTo(200);
        }
        assertThat(get(own, "https://localhost", "/healthz", "").statusCode()).isEqualTo(200);
        assertThat(peerIsAnswered(tls, "")).isTrue();
        assertThat(peerIsAnswered(NodeTls.off(), "")).isFalse();
        assertThat(peerIsAnswered(NodeTls.off(), "s3cret")).isTrue();
        var foreign = new NodeTls("n2", List.of("localhost"), Clock.system());
        foreign.update(other, TlsMode.PREFER);
        assertThat(peerIsAnswered(foreign, "s3cret")).isFalse();
    }

    private boolean peerIsAnswered(NodeTls peer, String token) {
        try (var client = new PeerClient(peer, token)) {
            return client.status("localhost:" + server.port()) != null;
        }
    }

    private Issued write(Instant issuedAt) throws Exception {
        Issued issued = other.issue(Use.SERVER, "api", List.of("localhost"), issuedAt, Duration.ofDays(1));
        Files.writeString(
                directory.resolve("cert.pem"),
                CertificateAuthority.pem("CERTIFICATE", issued.certificate().getEncoded()));
        Files.writeString(
                directory.resolve("key.pem"),
                CertificateAuthority.pem("PRIVATE KEY", issued.key().getEncoded()));
        return issued;
    }

    private OperatorCertificate read() throws IOException {
        return new OperatorCertificate(directory.resolve("cert.pem"), directory.resolve("key.pem"));
    }

    private Object served() throws Exception {
        return get(other, "https://localhost", "/status", "")
                .sslSession()
                .orElseThrow()
                .getPeerCertificates()[0];
    }

    @Test
    void operatorsCertificateServesItsNamesWhilePeersKeepTheirs() throws Exception {
        write(Instant.now());
        serve(read(), "");
        assertThat(status(other, "https://localhost")).isEqualTo(200);
        assertThatThrownBy(() -> status(other, "https://127.0.0.1"))
                .as("not a name of the certificate")
                .isInstanceOf(SSLHandshakeException.class);

        tls.update(own, TlsMode.REQUIRE);
        assertThat(status(other, "https://localhost")).isEqualTo(200);
        assertThat(status(own, "https://127.0.0.1")).isEqualTo(200);
        assertThat(peerIsAnswered(tls, "")).isTrue();
        var socket = new PeerSockets(vertx, new WebSocketClientOptions(), tls)
                .open("localhost", server.port(), "/acs/ws")
                .await();
        assertThat(socket.sslSession().getPeerCertificates()[0])
                .isEqualTo(tls.certificate().certificate());
        assertThat(socket.sslSession().getLocalCertificates()).isNotEmpty();
    }

    @Test
    void reloadsValidFilesAndKeepsTheCertificateOtherwise() throws Exception {
        write(Instant.now());
        OperatorCertificate certificate = read();
        serve(certificate, "");
        String oldKey = Files.readString(directory.resolve("key.pem"));
        Issued renewed = write(Instant.now());
        certificate.reload(Instant.now());
        assertThat(served()).isEqualTo(renewed.certificate());
        assertThat(certificate.problem()).isNull();

        Map.of(oldKey, "is not the key of", oldKey.substring(0, 60), "truncated", "", "no PEM private key")
                .forEach((text, problem) -> {
                    try {
                        Files.writeString(directory.resolve("key.pem"), text);
                    } catch (IOException failed) {
                        throw new AssertionError(failed);
                    }
                    certificate.reload(Instant.now());
                    assertThat(certificate.problem()).contains("key.pem", problem);
                });
        write(Instant.now().minus(Duration.ofDays(2)));
        certificate.reload(Instant.now());
        assertThat(certificate.problem()).contains("expired");
        assertThat(served()).isEqualTo(renewed.certificate());
    }
}
