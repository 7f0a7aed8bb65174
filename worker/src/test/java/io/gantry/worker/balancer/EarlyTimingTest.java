package io.gantry.worker.balancer;

import static io.gantry.worker.balancer.BalancerFixture.await;
import static io.gantry.worker.balancer.BalancerFixture.draining;
import static io.gantry.worker.balancer.BalancerFixture.next;
import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.traffic.BalancerConfig.Protocol;
import io.gantry.common.traffic.TargetGroupConfig;
import io.gantry.common.traffic.TargetGroupConfig.HealthCheck;
import io.gantry.common.traffic.TargetGroupConfig.Target;
import io.gantry.common.traffic.TargetReport;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import java.util.List;
import java.util.Map;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** The groups' own checks are 300 s apart, so all that these tests see comes before them. */
final class EarlyTimingTest {
    @AutoClose
    private final BalancerFixture balancer = new BalancerFixture();

    private final AtomicInteger checks = new AtomicInteger();

    private Target startingFor(int failedChecks) {
        Target target = balancer.target(
                new HttpServerOptions(),
                request -> request.response()
                        .setStatusCode(checks.incrementAndGet() > failedChecks ? 200 : 503)
                        .end());
        return new Target(target.key(), target.address(), target.port(), true, false, false);
    }

    private void serve(int unhealthyThreshold, Map<String, String> attributes, Target... targets) {
        var check = new HealthCheck(Protocol.HTTP, 0, "/health", 300, 20, 5, unhealthyThreshold, "200");
        balancer.serve(
                Protocol.HTTP, new TargetGroupConfig("g", Protocol.HTTP, "HTTP1", attributes, check, List.of(targets)));
    }

    @Test
    void earlyFailuresDoNotCount() throws Exception {
        serve(2, Map.of(), startingFor(4));
        assertThat(balancer.awaitReports(all -> !all.isEmpty())).singleElement().matches(TargetReport::healthy);
        assertThat(checks).hasValue(5);
    }

    @Test
    void aSlowStarterNeedsOnlyOneSuccess() throws Exception {
        serve(1, Map.of(), startingFor(3));
        assertThat(balancer.awaitReports(all -> !all.isEmpty())).noneMatch(TargetReport::healthy);
        balancer.awaitReports(all -> all.getFirst().healthy());
        assertThat(checks).hasValue(4);
    }

    @Test
    void awsTimingChecksOnlyAtTheIntervalAndEndsNoDrain() throws Exception {
        Target old = balancer.named("old");
        Map<String, String> aws = Map.of(TargetGroupConfig.AWS_TIMING, "true");
        serve(1, aws, startingFor(1), draining(old));
        assertThat(balancer.awaitReports(all -> !all.isEmpty())).noneMatch(TargetReport::saysIdle);
        Thread.sleep(700);
        assertThat(checks).hasValue(1);
    }

    @Test
    void aDrainingTargetIsIdleAfterItsLastRequest() throws Exception {
        var requests = new LinkedBlockingQueue<HttpServerRequest>();
        Target busy = balancer.target(requests::add);
        Target quiet = balancer.named("quiet");
        balancer.serve(busy);
        var answer = balancer.send(HttpMethod.GET, "/", null);
        HttpServerRequest download = next(requests);
        download.response().setChunked(true).write("first ");

        balancer.serve(draining(busy), draining(quiet));
        assertThat(balancer.awaitReports(all -> all.contains(TargetReport.idle(quiet.key()))))
                .doesNotContain(TargetReport.idle(busy.key()));
        download.response().end("last");
        assertThat(await(answer).body()).isEqualTo("first last");
        balancer.awaitReports(all -> all.contains(TargetReport.idle(busy.key())));
    }
}
