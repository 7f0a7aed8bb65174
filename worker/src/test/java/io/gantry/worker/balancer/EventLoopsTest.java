package io.gantry.worker.balancer;

import static io.gantry.worker.balancer.BalancerFixture.EVENT_LOOPS;
import static io.gantry.worker.balancer.BalancerFixture.await;
import static io.gantry.worker.balancer.BalancerFixture.draining;
import static io.gantry.worker.balancer.BalancerFixture.group;
import static io.gantry.worker.balancer.BalancerFixture.next;
import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.traffic.BalancerConfig.Protocol;
import io.gantry.common.traffic.TargetGroupConfig;
import io.gantry.common.traffic.TargetGroupConfig.HealthCheck;
import io.gantry.common.traffic.TargetGroupConfig.Target;
import io.gantry.common.traffic.TargetReport;
import io.gantry.common.traffic.TrafficCounts.Counter;
import io.vertx.core.Future;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Each new connection goes to the next of the balancer's event loops. */
final class EventLoopsTest {
    @AutoClose
    private final BalancerFixture balancer = new BalancerFixture();

    /** The bodies of requests that each have a connection of their own. */
    private List<String> get(int times) throws IOException {
        var bodies = new ArrayList<String>();
        while (bodies.size() < times) {
            String response = balancer.raw("GET / HTTP/1.1\r\nHost: b\r\nConnection: close\r\n\r\n");
            bodies.add(response.substring(response.indexOf("\r\n\r\n") + 4));
        }
        return bodies;
    }

    @Test
    void allLoopsServeInOneRoundRobinAndCountTogether() throws Exception {
        Set<String> threads = balancer.servingThreads();
        balancer.serve(balancer.named("a"), balancer.named("b"));

        assertThat(get(2 * EVENT_LOOPS)).containsExactly("a", "b", "a", "b", "a", "b");
        assertThat(threads).hasSize(EVENT_LOOPS);
        assertThat(balancer.takeTraffic())
                .filteredOn(counts -> counts.target().equals("g"))
                .singleElement()
                .satisfies(counts -> {
                    assertThat(counts.get(Counter.REQUESTS)).isEqualTo(6);
                    assertThat(counts.latency().buckets().values().stream()
                                    .mapToLong(each -> each)
                                    .sum())
                            .isEqualTo(6);
                });
    }

    @Test
    void aTargetIsCheckedOnceAndAllLoopsFollowTheResult() throws Exception {
        var checks = new AtomicInteger();
        Target failing = balancer.target(new HttpServerOptions(), request -> {
            checks.incrementAndGet();
            request.response().setStatusCode(500).end("failing");
        });
        var check = new HealthCheck(Protocol.HTTP, 0, "/health", 300, 20, 2, 1, "200");
        balancer.serve(
                Protocol.HTTP,
                new TargetGroupConfig(
                        "g", Protocol.HTTP, "HTTP1", Map.of(), check, List.of(failing, balancer.named("a"))));
        balancer.awaitReports(all -> all.stream().anyMatch(report -> !report.healthy()));

        assertThat(get(2 * EVENT_LOOPS)).containsOnly("a");
        assertThat(checks).hasValue(1);
    }

    @Test
    void aRequestOnOneLoopCountsAsOutstandingOnTheOthers() throws Exception {
        var requests = new LinkedBlockingQueue<HttpServerRequest>();
        Target busy = balancer.target(requests::add);
        var attributes = Map.of("load_balancing.algorithm.type", "least_outstanding_requests");
        balancer.serve(Protocol.HTTP, group("g", attributes, busy));
        var answer = balancer.send(HttpMethod.GET, "/", null);
        HttpServerRequest waiting = next(requests);
        balancer.serve(Protocol.HTTP, group("g", attributes, busy, balancer.named("free")));

        assertThat(get(2 * EVENT_LOOPS)).containsOnly("free");
        waiting.response().end();
        assertThat(await(answer).status()).isEqualTo(200);
    }

    @Test
    void aDrainLastsUntilTheLastLoopIsIdle() throws Exception {
        var requests = new LinkedBlockingQueue<HttpServerRequest>();
        Target busy = balancer.target(requests::add);
        balancer.serve(busy);
        var answers = new ArrayList<Future<BalancerFixture.Answer>>();
        var waiting = new ArrayList<HttpServerRequest>();
        while (waiting.size() < EVENT_LOOPS) {
            answers.add(balancer.send(HttpMethod.GET, "/", null));
            waiting.add(next(requests));
        }

        for (int ended = 0; ended < EVENT_LOOPS; ended++) {
            // Its report follows any that the requests before have caused.
            Target quiet = balancer.named("quiet");
            balancer.serve(draining(busy), draining(quiet));
            assertThat(balancer.awaitReports(all -> all.contains(TargetReport.idle(quiet.key()))))
                    .doesNotContain(TargetReport.idle(busy.key()));
            waiting.get(ended).response().end();
            await(answers.get(ended));
        }
        balancer.awaitReports(all -> all.contains(TargetReport.idle(busy.key())));
    }
}
