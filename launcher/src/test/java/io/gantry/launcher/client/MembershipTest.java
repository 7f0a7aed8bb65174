package io.gantry.launcher.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import io.gantry.launcher.text.Failure;
import io.gantry.launcher.text.Patience;
import io.gantry.launcher.text.Progress;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("not-quick")
class MembershipTest {
    /** Longer than other calls wait. */
    private static final long LEADER_DELAY_MILLIS = 16_000;

    private final ByteArrayOutputStream output = new ByteArrayOutputStream();
    private final Queue<String> staleLeaders = new ConcurrentLinkedQueue<>();
    private final HttpClient http = HttpClient.newHttpClient();
    private final List<HttpServer> servers = new ArrayList<>();
    private volatile long delayMillis;
    private Membership membership;

    @BeforeEach
    void start() throws IOException {
        var remote = new Remote(
                http,
                List.of(URI.create("http://" + serve(this::answer))),
                new Credentials("key", "secret"),
                "us-east-1");
        membership = new Membership(remote, new Progress(new PrintStream(output, true, UTF_8)));
    }

    @AfterEach
    void stop() {
        http.close();
        servers.forEach(server -> server.stop(0));
    }

    @Test
    void aChangeWaitsForASlowLeader() {
        delayMillis = LEADER_DELAY_MILLIS;
        membership.remove("n2", false);
        assertThat(output.toString(UTF_8)).contains("n2 is no member any more");
    }

    @Test
    void aChangeGoesToTheSuccessorOfADeadLeader() throws IOException {
        staleLeaders.add(serve(HttpExchange::close));
        membership.remove("n2", false);
        assertThat(output.toString(UTF_8)).contains("n2 is no member any more");
    }

    @Test
    void aChangeIsAskedForAgainWhenItsLeaderIsDeposed() throws IOException {
        var asked = new AtomicInteger();
        String leader = serve(exchange -> {
            String path = exchange.getRequestURI().getPath();
            if (path.equals("/gantry/members-sync")) {
                reply(exchange, 200, "{}");
                return;
            }
            if (path.equals("/gantry/members-add")) {
                asked.incrementAndGet();
            }
            reply(exchange, 200, """
                    {"begun": true, "change": {"progress": "%s", "deposed": %s}}
                    """.formatted(asked.get() == 1 ? "FAILED" : "DONE", asked.get() == 1));
        });
        staleLeaders.addAll(List.of(leader, leader, leader));
        membership.add("n4", "127.0.0.1:1");
        assertThat(asked).hasValue(2);
        assertThat(output.toString(UTF_8)).contains("n4 (127.0.0.1:1) is a member");
    }

    @Test
    void aTransferGoesToTheSuccessorOfAnUnavailableOrDeposedLeader() throws IOException {
        staleLeaders.add(serve(exchange -> reply(exchange, 503, "{}")));
        staleLeaders.add(serve(exchange -> reply(exchange, 409, "{}")));
        membership.transfer("");
        assertThat(output.toString(UTF_8)).contains("leads now, after n1");
    }

    @Test
    void aRejectionByTheLeaderIsNotRetried() throws IOException {
        String leader = serve(exchange -> reply(exchange, 409, "{\"message\": \"no quorum\"}"));
        staleLeaders.addAll(List.of(leader, leader));
        assertThatThrownBy(() -> membership.remove("n2", false))
                .isInstanceOf(ApiClient.RefusedException.class)
                .hasMessageContaining("no quorum");
    }

    @Test
    void aRejectionAfterALostReplyIsAnUnknownOutcome() throws IOException {
        String leader = serve(exchange -> reply(exchange, 409, "{\"message\": \"is a member\"}"));
        staleLeaders.addAll(List.of(serve(HttpExchange::close), leader, leader));
        assertThatThrownBy(() -> membership.add("n4", "127.0.0.1:1"))
                .isInstanceOf(Failure.class)
                .hasMessageContainingAll("may have taken effect", "is a member");
    }

    /** Names each stale leader once, and then itself. */
    private void answer(HttpExchange exchange) throws IOException {
        if (exchange.getRequestURI().getPath().equals("/gantry/members-remove")) {
            Patience.rest(delayMillis);
        }
        String stale = staleLeaders.poll();
        String self = "127.0.0.1:" + exchange.getLocalAddress().getPort();
        reply(exchange, 200, """
                {"leader": "%1$s", "nodes": [{"id": "%1$s", "address": "%2$s"}],
                 "begun": true, "change": {"progress": "DONE"}}
                """.formatted(stale == null ? "n1" : "n0", stale == null ? self : stale));
    }

    private String serve(HttpHandler handler) throws IOException {
        var address = new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0);
        var server = HttpServer.create(address, 0, "/", handler);
        servers.add(server);
        server.start();
        return "127.0.0.1:" + server.getAddress().getPort();
    }

    private static void reply(HttpExchange exchange, int status, String body) throws IOException {
        try (exchange) {
            exchange.sendResponseHeaders(status, 0);
            exchange.getResponseBody().write(body.getBytes(UTF_8));
        }
    }
}
