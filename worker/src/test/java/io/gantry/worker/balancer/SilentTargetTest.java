package io.gantry.worker.balancer;

import static io.gantry.worker.balancer.BalancerFixture.await;
import static io.gantry.worker.balancer.BalancerFixture.next;
import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.time.Await;
import io.gantry.common.traffic.BalancerConfig.Protocol;
import io.gantry.common.traffic.TargetGroupConfig;
import io.gantry.common.traffic.TargetGroupConfig.HealthCheck;
import io.gantry.common.traffic.TargetGroupConfig.Target;
import io.gantry.worker.balancer.BalancerFixture.Answer;
import io.gantry.worker.balancer.core.ServiceConnectAttributes;
import io.gantry.worker.network.Shell;
import io.vertx.core.Future;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Drops all packets to a target's port on the loopback. The idle timeout and the health checks would take longer than
 * these tests wait.
 */
@Tag("not-quick")
final class SilentTargetTest {
    @AutoClose
    private final BalancerFixture balancer = new BalancerFixture();

    private final String table = "inet silent_" + balancer.port;
    private final List<String> delivered = new CopyOnWriteArrayList<>();

    private Target target(String name) {
        return balancer.target(request -> {
            delivered.add(name + ' ' + request.method() + request.path());
            request.response().end(name);
        });
    }

    private void silence(Target target) throws IOException {
        new Shell(null).run("""
            table %s { chain input { type filter hook input priority 0; iif lo tcp dport %d drop; }; }
            """.formatted(table, target.port()), "nft", "-f", "-");
    }

    @AfterEach
    void restore() throws IOException {
        new Shell(null).run("add table %1$s\ndelete table %1$s\n".formatted(table), "nft", "-f", "-");
    }

    private List<String> bodies(int count) {
        return Stream.generate(() -> balancer.get("/").body()).limit(count).toList();
    }

    private void warmUp() {
        assertThat(bodies(2)).containsExactlyInAnyOrder("lost", "alive");
        delivered.clear();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aGetOnAPooledConnectionMovesAndTheTargetReturnsLater(boolean serviceConnect) throws Exception {
        Target lost = target("lost");
        Map<String, String> attributes =
                serviceConnect ? Map.of(ServiceConnectAttributes.DISCOVERY_NAME, "g") : Map.of();
        balancer.serve(Protocol.HTTP, BalancerFixture.group("g", attributes, lost, target("alive")));
        warmUp();
        silence(lost);
        assertThat(bodies(20)).containsOnly("alive");

        restore();
        Await.THREADS.until("the target's return", () -> bodies(1).contains("lost"));
    }

    @Test
    void aPostThatWasSentIsNotSentAgainAndLaterOnesAvoidTheTarget() throws Exception {
        var held = new LinkedBlockingQueue<HttpServerRequest>();
        Target lost = balancer.target(held::add);
        balancer.serve(lost);
        Future<Answer> sent = balancer.send(HttpMethod.POST, "/first", "");
        HttpServerRequest request = next(held);
        balancer.serve(lost, target("alive"));
        silence(lost);

        for (int i = 0; i < 30; i++) {
            assertThat(await(balancer.send(HttpMethod.POST, "/" + i, "body")).body())
                    .isEqualTo("alive");
            Thread.sleep(50);
        }
        restore();
        request.response().end("late");
        assertThat(await(sent).body()).isEqualTo("late");
        assertThat(delivered).hasSize(30).doesNotHaveDuplicates().doesNotContain("alive POST/first");
        assertThat(held).isEmpty();
    }

    @Test
    void aPostAfterAQuietTimeDoesNotRelyOnAPooledConnection() throws Exception {
        Target lost = target("lost");
        balancer.serve(lost, target("alive"));
        warmUp();
        silence(lost);
        Thread.sleep(1_600);
        for (int i = 0; i < 2; i++) {
            assertThat(await(balancer.send(HttpMethod.POST, "/" + i, "body")).body())
                    .isEqualTo("alive");
        }
    }

    @Test
    void aSlowTargetStaysIn() throws Exception {
        balancer.serve(
                balancer.target(request ->
                        balancer.peers.setTimer(1_800, _ -> request.response().end("slow"))),
                target("fast"));
        assertThat(bodies(4)).containsExactlyInAnyOrder("slow", "slow", "fast", "fast");
        assertThat(delivered).hasSize(2);
    }

    @Test
    void theLastTargetIsWaitedFor() throws Exception {
        Target first = target("first");
        Target second = target("second");
        balancer.serve(first, second);
        silence(first);
        silence(second);
        Future<Answer> answer = balancer.send(HttpMethod.GET, "/", null);
        Thread.sleep(2_500);
        restore();
        assertThat(await(answer).status()).isEqualTo(200);
    }

    @Test
    void connectionsOfANetworkBalancerAvoidTheTarget() throws Exception {
        Target lost = target("lost");
        var check = new HealthCheck(Protocol.TCP, 0, "", 300, 20, 2, 2, "");
        balancer.serve(
                Protocol.TCP,
                new TargetGroupConfig("g", Protocol.TCP, null, Map.of(), check, List.of(lost, target("alive"))));
        silence(lost);
        // With the usual 10 s for each attempt, these would outlast the wait.
        Await.seconds(20).until("100 connections", () -> {
            for (int i = 0; i < 100; i++) {
                assertThat(balancer.raw("GET / HTTP/1.0\r\n\r\n")).endsWith("alive");
            }
            return true;
        });
    }
}
