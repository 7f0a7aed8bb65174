package io.gantry.launcher.lifecycle;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.gantry.launcher.client.Credentials;
import io.gantry.launcher.client.Remote;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

@Tag("not-quick")
final class RemoteStatusReportTest {
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final List<FakeNode> nodes = new ArrayList<>();

    /** Until it is started, it accepts connections and answers none, like a paused process. */
    private final class FakeNode {
        final String name = "n" + (nodes.size() + 1);
        final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
        final String address = "127.0.0.1:" + server.getAddress().getPort();
        volatile String leader = "";
        volatile int lastTerm = 6;
        volatile int lastIndex = 41;
        volatile boolean ready;
        volatile boolean needsToken;

        FakeNode() throws IOException {
            nodes.add(this);
        }

        FakeNode start() {
            server.createContext("/", this::answer);
            server.start();
            return this;
        }

        FakeNode down() {
            start().server.stop(0);
            return this;
        }

        private void answer(HttpExchange exchange) throws IOException {
            String path = exchange.getRequestURI().getPath();
            int status = path.equals("/status") ? (needsToken ? 401 : 200) : (ready ? 200 : 503);
            String body = switch (path) {
                case "/status" -> needsToken ? "no" : page();
                case "/gantry/headroom" -> "{\"warnings\": [\"the disk is nearly full\"]}";
                case "/gantry/members" -> "{\"nodes\": [{\"id\": \"" + name + "\"}]}";
                default -> "{}";
            };
            exchange.sendResponseHeaders(status, 0);
            exchange.getResponseBody().write(body.getBytes(UTF_8));
            exchange.close();
        }

        private String page() {
            return """
            {"node": "%s", "role": "FOLLOWER", "leader": "%s", "term": 7, "appliedIndex": 3, "workers": 0,
             "lastTerm": %d, "lastIndex": %d, "freeBytes": 1610612736, "members": [%s]}""".formatted(
                            name,
                            leader,
                            lastTerm,
                            lastIndex,
                            nodes.stream()
                                    .map(node -> '"' + node.name + '=' + node.address + '"')
                                    .collect(Collectors.joining(",")));
        }
    }

    @AfterEach
    void stop() {
        nodes.forEach(node -> node.server.stop(0));
        http.shutdownNow();
    }

    private RemoteStatusReport report(FakeNode... endpoints) {
        List<URI> urls =
                Stream.of(endpoints).map(n -> URI.create("http://" + n.address)).toList();
        return new RemoteStatusReport(new Remote(http, urls, new Credentials("key", "secret"), "us-east-1"));
    }

    @Test
    void withoutAQuorumEachMemberIsListedThoughOnlySomeWereNamed() throws IOException {
        FakeNode first = new FakeNode().down();
        FakeNode survivor = new FakeNode().start();
        new FakeNode().down();
        survivor.leader = "n1";

        RemoteStatusReport report = report(first, survivor);

        assertThat(report.hasQuorum()).isFalse();
        assertThat(report.text())
                .containsPattern("(?m)^n1 +no .* cannot connect$")
                .containsPattern("(?m)^n2 +yes +follower +7 +41 +1.5 GiB ")
                .containsPattern("(?m)^n3 +no ")
                .contains("1 of 3; needed: 2", "stop n2 and run \"gantry recover");
        JsonNode json = report.json();
        assertThat(json.path("quorum").booleanValue()).isFalse();
        assertThat(json.path("clusters").isNull()).isTrue();
        assertThat(json.path("nodeStatus").findValuesAsString("reachable")).containsExactly("false", "true", "false");
        assertThat(json.at("/nodeStatus/1/diskFreeBytes").longValue()).isEqualTo(3L << 29);
    }

    @Test
    void theSurvivorWithTheHighestLastTermIsRecommended() throws IOException {
        FakeNode longer = new FakeNode().start();
        longer.lastIndex = 50;
        new FakeNode().start().lastTerm = 7;
        for (int i = 0; i < 3; i++) {
            new FakeNode().down();
        }

        assertThat(report(longer).text()).contains("2 of 5; needed: 3", "stop n2 and run");

        nodes.get(1).needsToken = true;
        assertThat(report(longer).text()).contains("stop a survivor and run");
    }

    @Test
    void aProxyHasNoQuorumOnlyIfItFails() throws IOException {
        var status = new AtomicInteger(503);
        FakeNode proxy = new FakeNode();
        proxy.server.createContext("/", exchange -> {
            exchange.sendResponseHeaders(status.get(), -1);
            exchange.close();
        });
        proxy.server.start();

        assertThat(report(proxy).text()).contains("There is no quorum");
        status.set(404);
        assertThat(report(proxy).hasQuorum()).isTrue();
    }

    @Test
    void aPausedFirstEndpointIsNotCalled() throws IOException {
        FakeNode paused = new FakeNode();
        FakeNode serving = new FakeNode().start();
        serving.leader = "n2";
        serving.ready = true;

        JsonNode json = report(paused, serving).json();

        assertThat(json.at("/nodeStatus/0/problem").stringValue()).isEqualTo("timed out");
        assertThat(json.at("/nodes/0/id").stringValue()).isEqualTo("n2");
        assertThat(json.at("/warnings/0").stringValue()).isEqualTo("Warning: the disk is nearly full");
    }

    @Test
    void endpointsThatAreAllDownAreListedByAddress() throws IOException {
        FakeNode first = new FakeNode().down();
        FakeNode second = new FakeNode().down();

        assertThat(report(first, second).text())
                .contains(first.address, second.address, "No node answers.", "Start or reconnect");
    }

    @Test
    void theStatusTokenIsNeededOnlyForTheDetailsOfNodes() throws IOException {
        FakeNode node = new FakeNode().start();
        node.needsToken = true;
        node.ready = true;
        assertThat(report(node).hasQuorum()).isTrue();

        node.ready = false;
        assertThat(report(node, new FakeNode().down()).text())
                .containsPattern("(?m)^- +yes +- +- .* set GANTRY_STATUS_TOKEN");
    }

    @Test
    void aLateFirstAnswerIsNoOutage() throws IOException {
        FakeNode late = new FakeNode();
        late.leader = "n1";
        late.ready = true;
        CompletableFuture.delayedExecutor(5, TimeUnit.SECONDS).execute(late::start);
        assertThat(report(late).hasQuorum()).isTrue();
    }
}
