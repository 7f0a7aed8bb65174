package io.gantry.worker.balancer;

import static io.gantry.worker.balancer.BalancerFixture.LOOPBACK;
import static io.gantry.worker.balancer.BalancerFixture.await;
import static io.gantry.worker.balancer.BalancerFixture.next;
import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.net.TestPorts;
import io.gantry.common.time.Await;
import io.gantry.common.traffic.ServiceConnectNamespace.Alias;
import io.gantry.common.traffic.ServiceConnectNamespace.AppProtocol;
import io.gantry.common.traffic.ServiceConnectNamespace.Endpoint;
import io.gantry.common.traffic.ServiceConnectNamespace.Pool;
import io.gantry.common.traffic.ServiceConnectNamespace.Server;
import io.gantry.common.traffic.ServiceConnectNamespace.Settings;
import io.gantry.common.traffic.TargetGroupConfig.Target;
import io.gantry.common.traffic.TrafficCounts;
import io.gantry.worker.balancer.core.OutlierState;
import io.gantry.worker.linux.SocketTable;
import io.gantry.worker.serviceconnect.EgressConfig;
import io.vertx.core.Handler;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.http.WebSocketClient;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class ServiceConnectProxyTest {
    private final BalancerFixture fixture = new BalancerFixture();
    private final BalancerServer proxy = new BalancerServer(new BalancerServer.Environment(
            fixture.peers, fixture.peers, 1, LOOPBACK, _ -> fixture.port, (_, _, _) -> true, _ -> {}));
    private Settings settings = settings(AppProtocol.HTTP, 15);

    @AfterEach
    void close() {
        await(proxy.close());
        fixture.close();
    }

    private static Settings settings(AppProtocol protocol, int requestSeconds) {
        return new Settings("back", protocol, 0, requestSeconds, "x-test", "Ye.s");
    }

    private static Pool pool(String id, int production, int test, Target... targets) {
        return new Pool(
                id,
                production,
                test,
                Stream.of(targets)
                        .map(each -> new Server(each.key(), each.address(), each.port(), !each.draining()))
                        .toList());
    }

    private void serve(Target... targets) {
        serve(pool("all", 1, 1, targets));
    }

    private EgressConfig egress = EgressConfig.NONE;

    private void serve(Pool... pools) {
        var endpoints = List.of(new Endpoint(new Alias("back", 80), settings, List.of(pools)));
        egress = egress.next(endpoints);
        await(proxy.apply(egress.balancer()));
    }

    private List<String> bodies(int count, String... headers) {
        return Stream.generate(() -> fixture.get("/", headers).body())
                .limit(count)
                .toList();
    }

    @Test
    void takesTurnsAndSkipsTasksThatRefuse() {
        Target a = fixture.named("a");
        Target b = fixture.named("b");
        serve(a, b);
        assertThat(bodies(4)).containsExactly("a", "b", "a", "b");

        serve(a, BalancerFixture.targetAt(TestPorts.reserve()), BalancerFixture.draining(b));
        assertThat(bodies(12)).containsOnly("a");
    }

    @Test
    void leavesTheHeadersAsTheyAre() {
        serve(fixture.target(request -> request.response()
                .end(request.getHeader("host")
                        + " "
                        + new TreeSet<>(request.headers().names()))));

        assertThat(fixture.get("/", "x-own", "1").body()).isEqualTo(LOOPBACK + ":" + fixture.port + " [host, x-own]");
    }

    @Test
    void retriesAndThenEjectsATaskThatFails() {
        var unavailable = new AtomicInteger();
        var resets = new AtomicInteger();
        serve(
                fixture.named("good"),
                fixture.target(request -> {
                    unavailable.incrementAndGet();
                    request.response().setStatusCode(503).end("bad");
                }),
                fixture.target(request -> {
                    resets.incrementAndGet();
                    request.connection().close();
                }));

        assertThat(bodies(60)).containsOnly("good");
        assertThat(unavailable).hasValue(5);
        assertThat(resets).hasValue(5);
    }

    @Test
    void neverRepeatsARequestWithABody() {
        var seen = new AtomicInteger();
        Handler<HttpServerRequest> unavailable = request -> request.body()
                .onSuccess(_ -> request.response().setStatusCode(503).end("call " + seen.incrementAndGet()));
        serve(fixture.target(unavailable), fixture.target(unavailable));

        assertThat(await(fixture.send(HttpMethod.POST, "/", "order")).body()).isEqualTo("call 1");
        // With all tasks ejected, each is still tried.
        assertThat(bodies(10)).allMatch(body -> body.startsWith("call "));
    }

    @Test
    void anEjectionEndsAndGrowsWhenRepeated() {
        OutlierState state = OutlierState.HEALTHY;
        for (int i = 0; i < 10; i++) {
            state = state.after(false, i < 5 ? 1_000 : 31_000);
            assertThat(state.isEjected(30_999)).isEqualTo(i == 4 || i == 9);
        }
        assertThat(state.isEjected(90_999)).isTrue();
        assertThat(state.isEjected(91_000)).isFalse();
        assertThat(state.after(true, 91_000)).isEqualTo(OutlierState.HEALTHY);
    }

    @Test
    void timesOutARequestAndCountsStatuses() {
        settings = settings(AppProtocol.HTTP, 1);
        serve(fixture.target(request -> {
            if (!request.path().equals("/hang")) {
                request.response()
                        .setStatusCode(Integer.parseInt(request.path().substring(1)))
                        .end();
            }
        }));

        assertThat(Stream.of("/200", "/201", "/302", "/404", "/hang")
                        .map(path -> fixture.get(path).status()))
                .containsExactly(200, 201, 302, 404, 504);
        assertThat(traffic().counters())
                .containsOnly(
                        Map.entry("REQUESTS", 5L),
                        Map.entry("TARGET_2XX", 2L),
                        Map.entry("TARGET_3XX", 1L),
                        Map.entry("TARGET_4XX", 1L));
    }

    private TrafficCounts traffic() {
        return proxy.takeTraffic("task").await().stream()
                .filter(each -> each.target().equals("back"))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void aDrainingTaskFinishesItsRequests() throws InterruptedException {
        var arrived = new LinkedBlockingQueue<HttpServerRequest>();
        Target old = fixture.target(arrived::add);
        serve(old);
        var slow = fixture.send(HttpMethod.GET, "/", null);
        HttpServerRequest held = next(arrived);

        serve(BalancerFixture.draining(old), fixture.named("new"));
        assertThat(bodies(4)).containsOnly("new");
        assertThat(SocketTable.hasConnection(List.of(old.port()))).isTrue();
        held.response().end("old");
        assertThat(await(slow).body()).isEqualTo("old");
        Await.THREADS.until("the connection's end", () -> !SocketTable.hasConnection(List.of(old.port())));
    }

    @Test
    void followsTheWeightsAndTheTestHeader() {
        Target blue = fixture.named("blue");
        Target green = fixture.named("green");
        serve(pool("1", 1000, 0, blue), pool("2", 0, 1000, green));
        assertThat(bodies(5, "X-Test", "Ye.s")).containsOnly("green");
        for (String other : List.of("ye.s", "Yeas", "Ye.s!")) {
            assertThat(bodies(5, "X-Test", other)).containsOnly("blue");
        }

        serve(pool("1", 750, 0, blue), pool("2", 250, 1000, green));
        // Six standard deviations.
        assertThat(Collections.frequency(bodies(400), "green")).isBetween(48, 152);

        serve(pool("1", 750, 0, blue), pool("2", 250, 1000, BalancerFixture.draining(green)));
        assertThat(bodies(30)).containsOnly("blue");
    }

    @Test
    void speaksHttp2WithTrailersToBothKindsOfClient() {
        settings = settings(AppProtocol.GRPC, 15);
        serve(fixture.target(request -> request.body()
                .onSuccess(body ->
                        request.response().putTrailer("grpc-status", "0").end(request.version() + " " + body))));
        var client = fixture.peers.createHttpClient(
                new HttpClientOptions().setProtocolVersion(HttpVersion.HTTP_2).setHttp2ClearTextUpgrade(false));

        String answer = await(fixture.onLoop(() -> client.request(HttpMethod.POST, fixture.port, LOOPBACK, "/a.B/C")
                .compose(request -> request.send("ping"))
                .compose(response -> response.body()
                        .map(body -> response.version() + " " + body + " " + response.getTrailer("grpc-status")))));

        assertThat(answer).isEqualTo("HTTP_2 HTTP_2 ping 0");
        assertThat(await(fixture.send(HttpMethod.POST, "/", "ping")).body()).isEqualTo("HTTP_2 ping");
        await(client.close());
    }

    @Test
    void declinesAnUpgradeToHttp2AfterTheFirstRequest() throws IOException {
        settings = settings(AppProtocol.GRPC, 15);
        serve(fixture.named("blue"));

        String head = "GET / HTTP/1.1\r\nHost: back\r\n";
        String answers = fixture.raw(head + "\r\n" + head + "Upgrade: h2c\r\nConnection: close\r\n\r\n");

        assertThat(answers.split("HTTP/1.1 200", -1)).hasSize(3);
    }

    @Test
    void relaysWebSockets() throws InterruptedException {
        serve(fixture.target(request -> request.toWebSocket()
                .onSuccess(socket -> socket.textMessageHandler(text -> socket.writeTextMessage("echo " + text)))));
        var received = new LinkedBlockingQueue<String>();
        WebSocketClient client = fixture.peers.createWebSocketClient();

        await(fixture.onLoop(() -> client.connect(fixture.port, LOOPBACK, "/")
                .compose(socket -> socket.textMessageHandler(received::add).writeTextMessage("hi"))));

        assertThat(next(received)).isEqualTo("echo hi");
        await(client.close());
    }

    @Test
    void relaysTcpUntilItIsIdle() throws IOException {
        settings = new Settings("back", AppProtocol.TCP, 1, 0, "x-test", null);
        serve(BalancerFixture.targetAt(TestPorts.reserve()), fixture.named("tcp"));

        assertThat(fixture.raw("TRACE / HTTP/1.1\r\nHost: back\r\n\r\n"))
                .startsWith("HTTP/1.1 200")
                .endsWith("tcp");
        assertThat(traffic().get(TrafficCounts.Counter.NEW_CONNECTIONS)).isEqualTo(1);
    }
}
