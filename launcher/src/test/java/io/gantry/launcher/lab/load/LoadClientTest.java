package io.gantry.launcher.lab.load;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LoadClientTest {
    private static final InetAddress LISTENING = InetAddress.ofLiteral("127.0.0.1");
    private static final InetAddress REFUSING = InetAddress.ofLiteral("127.0.0.2");
    private static final Load LOAD = new Load(20, Duration.ofSeconds(30), 1, false);

    private HttpServer server;

    @BeforeEach
    void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress(LISTENING, 0), 0);
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    private LoadClient client(Load load, HttpHandler handler, InetAddress... addresses) {
        server.createContext("/", handler);
        return new LoadClient(
                URI.create("http://web.test:" + server.getAddress().getPort() + "/a?b"), load, _ -> addresses);
    }

    private static void answer(HttpExchange exchange, int status) throws IOException {
        exchange.sendResponseHeaders(status, -1);
        exchange.close();
    }

    @Test
    void triesTheNextAddressAndKeepsTheName() {
        var seen = new CopyOnWriteArrayList<String>();
        HttpHandler handler = exchange -> {
            seen.add(exchange.getRequestHeaders().getFirst("Host") + exchange.getRequestURI());
            answer(exchange, seen.size() == 1 ? 302 : 404);
        };
        try (LoadClient client = client(LOAD, handler, REFUSING, LISTENING)) {
            assertThat(client.probe()).isNull();
            assertThat(client.probe()).isEqualTo("HTTP 404");
        }
        assertThat(seen).containsOnly("web.test:" + server.getAddress().getPort() + "/a?b");
    }

    @Test
    void warmsUpEveryAddressOnNewConnections() throws IOException {
        InetAddress other = InetAddress.ofLiteral("127.0.0.3");
        var reached = new CopyOnWriteArrayList<InetAddress>();
        var clients = new CopyOnWriteArrayList<InetSocketAddress>();
        HttpHandler handler = exchange -> {
            reached.add(exchange.getLocalAddress().getAddress());
            clients.add(exchange.getRemoteAddress());
            answer(exchange, 200);
        };
        var second = HttpServer.create(
                new InetSocketAddress(other, server.getAddress().getPort()), 0, "/", handler);
        second.start();
        try (LoadClient client = client(LOAD, handler, LISTENING, other)) {
            client.warmUp();
        } finally {
            second.stop(0);
        }
        assertThat(reached).contains(LISTENING, other);
        assertThat(Set.copyOf(clients)).hasSizeGreaterThan(2);
    }

    @Test
    void aBodyThatNeverEndsTimesOut() {
        var load = new Load(1, Duration.ofMillis(200), 1, false);
        try (LoadClient client = client(load, exchange -> exchange.sendResponseHeaders(200, 10), LISTENING)) {
            assertThat(client.probe()).isEqualTo("timeout");
        }
    }

    @Test
    void unansweredRequestsDelayNoOthers() throws InterruptedException {
        var held = new ArrayList<HttpExchange>();
        var probed = new AtomicBoolean();
        HttpHandler answerOnceAllHaveArrived = exchange -> {
            held.add(exchange);
            if (!probed.getAndSet(true) || held.size() == 20) {
                for (var each : held) {
                    answer(each, 200);
                }
                held.clear();
            }
        };
        try (LoadClient client = client(LOAD, answerOnceAllHaveArrived, LISTENING)) {
            assertThat(client.probe()).isNull();
            var totals = client.run(new Stopwatch()).totals();

            assertThat(totals.errorsByCause()).isEmpty();
            // The first request waited for the last, which was scheduled 950 ms later.
            assertThat(totals.p99Millis()).isGreaterThanOrEqualTo(950);
        }
    }
}
