package io.gantry.control.services.acm;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.gantry.common.config.Settings;
import io.gantry.common.http.CaBundle;
import io.gantry.common.net.TestPorts;
import io.gantry.common.time.Await;
import io.gantry.common.time.Clock;
import io.gantry.control.config.ControlPlaneConfig;
import io.gantry.control.kernel.tls.CertificateAuthority;
import io.gantry.control.kernel.tls.NodeTls;
import io.gantry.control.kernel.tls.TlsMode;
import io.gantry.control.services.acm.acme.AcmeSettings;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Debian's Pebble on the loopback, which validates challenges and requires an external account binding. A server in
 * front of its directory adds what that version lacks: renewal information and rate limits.
 */
final class Pebble implements AutoCloseable {
    static final Duration LIFETIME = Duration.ofMinutes(10);
    private static final String KEY = "dGhlLWtleS1vZi10aGUtZXh0ZXJuYWwtYWNjb3VudC1pbi10ZXN0cw";

    /** If set, the renewal window that is suggested. */
    volatile Instant window;

    /** If set, new orders get this status, and {@link #retryAfter}. */
    volatile int refusal;

    volatile Instant retryAfter;
    final AtomicInteger refused = new AtomicInteger();

    private final Path directory;
    private final int port = TestPorts.reserve(3);
    private final int dnsPort;
    private final HttpClient client;
    private final HttpsServer front;
    private final Process process;

    Pebble(Path directory, int dnsPort) throws Exception {
        this.directory = directory;
        this.dnsPort = dnsPort;
        var authority = CertificateAuthority.generate(Instant.now());
        var tls = new NodeTls("pebble", List.of("127.0.0.1"), Clock.system());
        tls.update(authority, TlsMode.OFF);
        Files.writeString(directory.resolve("ca.pem"), authority.toPem());
        Files.writeString(
                directory.resolve("cert.pem"),
                CertificateAuthority.pem(
                        "CERTIFICATE", tls.certificate().certificate().getEncoded()));
        Files.writeString(
                directory.resolve("key.pem"),
                CertificateAuthority.pem("PRIVATE KEY", tls.certificate().key().getEncoded()));
        Files.writeString(directory.resolve("eab"), KEY + '\n');
        Files.writeString(directory.resolve("pebble.json"), """
                {"pebble": {"listenAddress": "127.0.0.1:%d", "managementListenAddress": "127.0.0.1:%d", "httpPort": 80,
                 "certificate": "cert.pem", "privateKey": "key.pem", "certificateValidityPeriod": %d,
                 "externalAccountBindingRequired": true, "externalAccountMACKeys": {"kid": "%s"}}}
                """.formatted(port, port + 1, LIFETIME.toSeconds(), KEY));
        client = new CaBundle(List.of(authority.certificate()))
                .configure(HttpClient.newBuilder())
                .build();
        front = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), port + 2), 0);
        front.setHttpsConfigurator(new HttpsConfigurator(tls.peerContext()));
        front.createContext("/", this::answer);
        front.start();
        var builder = new ProcessBuilder("pebble", "-config", "pebble.json", "-dnsserver", "127.0.0.1:" + dnsPort)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("log").toFile());
        builder.environment().putAll(Map.of("PEBBLE_VA_NOSLEEP", "1", "PEBBLE_AUTHZREUSE", "0"));
        process = builder.start();
        Await.PROCESSES.until("Pebble listens", () -> count("ACME directory available") > 0);
    }

    AcmeSettings settings(String domains) {
        return ControlPlaneConfig.from(Settings.of(
                        null,
                        Map.of(
                                "GANTRY_DATA_DIR",
                                "data",
                                "GANTRY_ACME_DIRECTORY",
                                frontUrl("dir"),
                                "GANTRY_ACME_EMAIL",
                                "admin@example.test",
                                "GANTRY_ACME_DOMAINS",
                                domains,
                                "GANTRY_ACME_CA_FILE",
                                directory.resolve("ca.pem").toString(),
                                "GANTRY_ACME_EAB_KEY_ID",
                                "kid",
                                "GANTRY_ACME_EAB_KEY_FILE",
                                directory.resolve("eab").toString(),
                                "GANTRY_ACME_RESOLVER",
                                "127.0.0.1:" + dnsPort)))
                .acme();
    }

    private String frontUrl(String path) {
        return "https://127.0.0.1:%d/%s".formatted(port + 2, path);
    }

    private void answer(HttpExchange exchange) throws IOException {
        String path = exchange.getRequestURI().getPath();
        exchange.getRequestBody().readAllBytes();
        if (path.equals("/dir")) {
            var json = (ObjectNode) JsonMapper.shared().readTree(get(port, "dir"));
            if (window != null) {
                json.put("renewalInfo", frontUrl("renewal"));
            }
            if (refusal != 0) {
                json.put("newOrder", frontUrl("order"));
            }
            send(exchange, 200, "application/json", json.toString());
        } else if (path.startsWith("/renewal/")) {
            send(
                    exchange,
                    200,
                    "application/json",
                    "{\"suggestedWindow\": {\"start\": \"%s\", \"end\": \"%s\"}}"
                            .formatted(window, window.plusSeconds(1)));
        } else {
            refused.incrementAndGet();
            exchange.getResponseHeaders()
                    .set(
                            "Retry-After",
                            DateTimeFormatter.RFC_1123_DATE_TIME.format(retryAfter.atOffset(ZoneOffset.UTC)));
            send(
                    exchange,
                    refusal,
                    refusal == 429 ? "application/problem+json" : "text/plain",
                    "{\"type\": \"urn:ietf:params:acme:error:rateLimited\", \"detail\": \"too many orders\"}");
        }
    }

    private static void send(HttpExchange exchange, int status, String type, String body) throws IOException {
        try (exchange) {
            exchange.getResponseHeaders().set("Content-Type", type);
            exchange.sendResponseHeaders(status, body.length());
            exchange.getResponseBody().write(body.getBytes(StandardCharsets.US_ASCII));
        }
    }

    private String get(int from, String path) {
        var request = HttpRequest.newBuilder(URI.create("https://127.0.0.1:%d/%s".formatted(from, path)));
        return client.sendAsync(request.timeout(Duration.ofSeconds(10)).build(), BodyHandlers.ofString())
                .join()
                .body();
    }

    X509Certificate root() throws Exception {
        var pem = new ByteArrayInputStream(get(port + 1, "roots/0").getBytes(StandardCharsets.US_ASCII));
        return (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(pem);
    }

    long orders() {
        return count("Added order");
    }

    /** The lines of Pebble's log that contain a text. */
    long count(String text) {
        try {
            return Files.readAllLines(directory.resolve("log")).stream()
                    .filter(line -> line.contains(text))
                    .count();
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
        front.stop(0);
        client.shutdownNow();
    }
}
