package io.gantry.launcher.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.gantry.launcher.text.Patience;
import io.gantry.launcher.text.Progress;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.util.List;
import org.junit.jupiter.api.Test;

class MembershipTest {
    /** Longer than other calls wait. */
    private static final long LEADER_DELAY_MILLIS = 16_000;

    @Test
    void aChangeWaitsForASlowLeader() throws IOException {
        var server =
                HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
        String address = "127.0.0.1:" + server.getAddress().getPort();
        byte[] reply =
                """
                {"leader": "n1", "nodes": [{"id": "n1", "address": "%s"}],
                 "begun": true, "change": {"progress": "DONE"}}
                """
                        .formatted(address)
                        .getBytes(UTF_8);
        server.createContext(
                "/",
                exchange -> {
                    try (exchange) {
                        if (exchange.getRequestURI().getPath().equals("/gantry/members-remove")) {
                            Patience.rest(LEADER_DELAY_MILLIS);
                        }
                        exchange.sendResponseHeaders(200, reply.length);
                        exchange.getResponseBody().write(reply);
                    }
                });
        server.start();
        var output = new ByteArrayOutputStream();
        try (HttpClient http = HttpClient.newHttpClient()) {
            var remote =
                    new Remote(
                            http,
                            List.of(URI.create("http://" + address)),
                            new Credentials("key", "secret"),
                            "us-east-1");
            new Membership(remote, new Progress(new PrintStream(output, true, UTF_8))).remove("n2");
        } finally {
            server.stop(0);
        }
        assertThat(output.toString(UTF_8)).contains("n2 is no member any more");
    }
}
