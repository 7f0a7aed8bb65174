package io.gantry.worker.balancer;

import static io.gantry.worker.balancer.BalancerFixture.LOOPBACK;
import static io.gantry.worker.balancer.BalancerFixture.await;
import static io.gantry.worker.balancer.BalancerFixture.draining;
import static io.gantry.worker.balancer.BalancerFixture.group;
import static io.gantry.worker.balancer.BalancerFixture.next;
import static io.gantry.worker.balancer.BalancerFixture.targetAt;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.net.TestPorts;
import io.gantry.common.traffic.BalancerConfig;
import io.gantry.common.traffic.BalancerConfig.Protocol;
import io.gantry.common.traffic.ListenerRule;
import io.gantry.common.traffic.TargetGroupConfig;
import io.gantry.common.traffic.TargetGroupConfig.HealthCheck;
import io.gantry.common.traffic.TargetGroupConfig.Target;
import io.gantry.common.traffic.TargetReport;
import io.gantry.worker.balancer.BalancerFixture.Answer;
import io.vertx.core.Future;
import io.vertx.core.http.HttpClosedException;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.WebSocket;
import io.vertx.core.http.WebSocketClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class HttpForwardingTest {
    @AutoClose
    private final BalancerFixture balancer = new BalancerFixture();

    private List<String> bodies(int count, String... headers) {
        return Stream.generate(() -> balancer.get("/", headers).body())
                .limit(count)
                .toList();
    }

    private Target headerEcho() {
        return balancer.target(request -> request.response()
                .end(request.uri() + "\n" + request.headers().toString().toLowerCase(Locale.ROOT)));
    }

    @Test
    void targetsTakeTurns() {
        balancer.serve(balancer.named("a"), balancer.named("b"));
        assertThat(bodies(4)).containsExactly("a", "b", "a", "b");
    }

    @Test
    void theTargetLearnsWhoAskedAndGetsNoHopByHopHeaders() {
        balancer.serve(headerEcho());
        String seen = balancer.get(
                        "/a%20b?x=1",
                        "Host",
                        "shop.test:80",
                        "X-Forwarded-For",
                        "10.1.1.1",
                        "X-Forwarded-Proto",
                        "https",
                        "Connection",
                        "x-hop",
                        "X-Hop",
                        "1")
                .body();
        assertThat(seen)
                .startsWith("/a%20b?x=1\n")
                .contains(
                        "host=shop.test\n",
                        "x-forwarded-for=10.1.1.1, 127.0.0.1\n",
                        "x-forwarded-proto=http\n",
                        "x-forwarded-port=80\n",
                        "x-amzn-trace-id=root=1-")
                .doesNotContain("x-hop", "content-length", "transfer-encoding", "https");
    }

    @Test
    void routingAttributesChangeTheHeaders() {
        balancer.attributes.putAll(Map.of(
                "routing.http.preserve_host_header.enabled",
                "true",
                "routing.http.xff_header_processing.mode",
                "remove",
                "routing.http.drop_invalid_header_fields.enabled",
                "true"));
        balancer.listenerAttributes.put("routing.http.response.x_frame_options.header_value", "DENY");
        balancer.serve(headerEcho());
        Answer answer = balancer.get("/", "Host", "shop.test:81", "X-Forwarded-For", "10.1.1.1", "under_score", "1");
        assertThat(answer.body()).contains("host=shop.test:81\n").doesNotContain("x-forwarded-for", "under_score");
        assertThat(answer.headers().get("X-Frame-Options")).isEqualTo("DENY");
    }

    @Test
    void rulesRedirectAndRespond() {
        var old = new ListenerRule.Condition(
                ListenerRule.Field.PATH, List.of(new ListenerRule.Match(null, "/old/*", false)));
        balancer.apply(balancer.listener(
                Protocol.HTTP,
                null,
                List.of(
                        new ListenerRule(
                                "1",
                                List.of(old),
                                null,
                                new ListenerRule.Redirect(301, "HTTPS", "#{host}", "443", "/#{path}", "#{query}"),
                                null),
                        new ListenerRule(
                                "default",
                                List.of(),
                                null,
                                null,
                                new ListenerRule.FixedResponse(404, "text/plain", "nö")))));
        Answer moved = balancer.get("/old/$1?a=b", "Host", "shop.test");
        assertThat(moved.status()).isEqualTo(301);
        assertThat(moved.headers().get("location")).isEqualTo("https://shop.test:443/old/$1?a=b");
        assertThat(await(balancer.send(HttpMethod.POST, "/", "x".repeat(500_000))))
                .extracting(Answer::status, Answer::body)
                .containsExactly(404, "nö");
        assertThat(balancer.get("/").status()).isEqualTo(404);
    }

    @Test
    void failuresHaveTheStatusesOfAws() {
        balancer.attributes.put("idle_timeout.timeout_seconds", "1");
        balancer.serve();
        assertThat(balancer.get("/").status()).isEqualTo(503);
        balancer.serve(targetAt(TestPorts.reserve()));
        assertThat(balancer.get("/").status()).isEqualTo(502);
        balancer.serve(balancer.target(request -> request.connection().close()));
        assertThat(balancer.get("/").status()).isEqualTo(502);
        balancer.serve(balancer.target(_ -> {}));
        assertThat(balancer.get("/").status()).isEqualTo(504);
    }

    @Test
    void aResponseThatBreaksOffIsNotTakenForWhole() {
        balancer.serve(balancer.target(request -> request.response()
                .setChunked(true)
                .write("part")
                .onComplete(_ -> request.connection().close())));
        assertThatThrownBy(() -> balancer.get("/")).isInstanceOf(HttpClosedException.class);
    }

    @Test
    void aRefusedConnectIsRetriedWithTheBody() {
        balancer.serve(
                targetAt(TestPorts.reserve()),
                balancer.target(request -> request.body().onSuccess(request.response()::end)));
        for (int i = 0; i < 4; i++) {
            assertThat(await(balancer.send(HttpMethod.POST, "/", "order")).body())
                    .isEqualTo("order");
        }
    }

    @Test
    void aStalePooledConnectionRepeatsAGetButNotAPost() {
        Set<HttpConnection> used = ConcurrentHashMap.newKeySet();
        var posts = new AtomicInteger();
        balancer.serve(balancer.target(request -> {
            posts.addAndGet(request.method().equals(HttpMethod.POST) ? 1 : 0);
            var _ = used.add(request.connection())
                    ? request.response().end("ok")
                    : request.connection().close();
        }));
        assertThat(bodies(3)).containsOnly("ok");
        assertThat(await(balancer.send(HttpMethod.POST, "/", "")).status()).isEqualTo(502);
        assertThat(posts).hasValue(1);
    }

    @Test
    void aDrainingTargetFinishesItsRequestAndGetsNoOther() throws Exception {
        var held = new LinkedBlockingQueue<HttpServerRequest>();
        Target old = balancer.target(held::add);
        balancer.serve(old);
        Future<Answer> underWay = balancer.send(HttpMethod.GET, "/", null);
        HttpServerRequest request = next(held);
        balancer.serve(draining(old), balancer.named("new"));
        assertThat(bodies(3)).containsOnly("new");
        balancer.serve(Protocol.HTTP, group("other", Map.of(), balancer.named("other")));
        assertThat(bodies(1)).containsOnly("other");
        request.response().end("old");
        assertThat(await(underWay).body()).isEqualTo("old");
    }

    @Test
    void noRequestFailsWhileTargetsAreReplaced() {
        Target current = balancer.named("ok");
        balancer.serve(current);
        List<Future<Answer>> answers = new ArrayList<>();
        for (int round = 0; round < 10; round++) {
            for (int i = 0; i < 30; i++) {
                answers.add(balancer.send(HttpMethod.POST, "/", "body"));
            }
            await(answers.get(answers.size() - 20));
            Target next = balancer.named("ok");
            balancer.serve(draining(current), next);
            current = next;
        }
        assertThat(answers)
                .allSatisfy(answer -> assertThat(await(answer).body()).isEqualTo("ok"));
    }

    @Test
    void leastOutstandingRequestsAvoidsTheBusyTarget() throws Exception {
        var held = new LinkedBlockingQueue<HttpServerRequest>();
        balancer.serve(
                Protocol.HTTP,
                group(
                        "g",
                        Map.of("load_balancing.algorithm.type", "least_outstanding_requests"),
                        balancer.target(held::add),
                        balancer.named("free")));
        balancer.send(HttpMethod.GET, "/", null);
        next(held);
        assertThat(bodies(4)).containsOnly("free");
    }

    @Test
    void aCookieKeepsAClientWithItsTargetUntilThatDrains() {
        Target a = balancer.named("a");
        Target b = balancer.named("b");
        Map<String, String> sticky = Map.of("stickiness.enabled", "true", "stickiness.type", "lb_cookie");
        balancer.serve(Protocol.HTTP, group("g", sticky, a, b));
        String cookie = balancer.get("/").headers().get("set-cookie").split(";", 2)[0];
        assertThat(cookie).startsWith("AWSALB=");
        assertThat(bodies(4, "Cookie", "x=y; " + cookie)).containsOnly("a");
        assertThat(bodies(2, "Cookie", "AWSALB=x.y")).containsOnly("a", "b");
        balancer.serve(Protocol.HTTP, group("g", sticky, draining(a), b));
        assertThat(bodies(2, "Cookie", cookie)).containsOnly("b");
    }

    @Test
    void aCookieKeepsAClientWithItsGroupWhenWeightsChange() {
        TargetGroupConfig[] groups = {
            group("blue", Map.of(), balancer.named("blue")), group("green", Map.of(), balancer.named("green"))
        };
        balancer.apply(weights(100, 0), groups);
        String cookie = balancer.get("/").headers().get("set-cookie").split(";", 2)[0];
        balancer.apply(weights(0, 100), groups);
        assertThat(bodies(3, "Cookie", cookie)).containsOnly("blue");
        assertThat(bodies(3)).containsOnly("green");
    }

    private BalancerConfig.Listener weights(int blue, int green) {
        var forward = new ListenerRule.Forward(
                List.of(new ListenerRule.Weighted("blue", blue), new ListenerRule.Weighted("green", green)), 60);
        return balancer.listener(
                Protocol.HTTP, null, List.of(new ListenerRule("default", List.of(), forward, null, null)));
    }

    @Test
    void checksGiveReasonsAndTrafficFailsOpen() throws Exception {
        Target good = balancer.named("good");
        Target wrong = balancer.target(
                new HttpServerOptions(),
                request -> request.response().setStatusCode(404).end("wrong"));
        Target silent = balancer.target(new HttpServerOptions(), _ -> {});
        var check = new HealthCheck(Protocol.HTTP, 0, "/health", 300, 2, 2, 1, "200-299");
        balancer.serve(
                Protocol.HTTP,
                new TargetGroupConfig(
                        "g",
                        Protocol.HTTP,
                        "HTTP1",
                        Map.of(),
                        check,
                        List.of(good, wrong, silent, targetAt(TestPorts.reserve()))));
        List<TargetReport> reports = balancer.awaitReports(all -> all.size() == 4);
        assertThat(reports)
                .extracting(TargetReport::reason)
                .containsExactly(null, "Target.ResponseCodeMismatch", "Target.Timeout", "Target.FailedHealthChecks");
        assertThat(reports.get(1).description()).isEqualTo("Health checks failed with these codes: [404]");
        assertThat(reports.get(3).description()).matches("Health checks failed: connection refused on port [0-9]+");
        assertThat(bodies(4)).containsOnly("good");
        balancer.serve(
                Protocol.HTTP, new TargetGroupConfig("g", Protocol.HTTP, "HTTP1", Map.of(), check, List.of(wrong)));
        assertThat(bodies(1)).containsOnly("wrong");
    }

    @Test
    void webSocketsPassAndOutliveANewConfiguration() throws Exception {
        var closed = new LinkedBlockingQueue<Boolean>();
        balancer.serve(balancer.target(request -> request.toWebSocket().onSuccess(socket -> {
            socket.closeHandler(_ -> closed.add(true)).writeTextMessage("hello");
            socket.textMessageHandler(socket::writeTextMessage);
        })));
        var messages = new LinkedBlockingQueue<String>();
        WebSocketClient client = balancer.peers.createWebSocketClient();
        WebSocket socket =
                await(client.webSocket().textMessageHandler(messages::add).connect(balancer.port, LOOPBACK, "/"));
        assertThat(next(messages)).isEqualTo("hello");
        balancer.serve(Protocol.HTTP, group("other", Map.of()));
        socket.writeTextMessage("x".repeat(100_000));
        assertThat(next(messages)).hasSize(100_000);
        await(socket.close());
        next(closed);
        await(client.close());
    }

    @Test
    void securityGroupsCloseTheConnection() throws Exception {
        balancer.serve(balancer.named("secret"));
        balancer.admitted = false;
        assertThat(balancer.raw("GET / HTTP/1.1\r\nHost: a\r\n\r\n")).isEmpty();
    }
}
