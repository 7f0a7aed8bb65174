package io.gantry.worker.balancer;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.traffic.BalancerConfig.Protocol;
import io.gantry.common.traffic.TargetGroupConfig;
import io.gantry.common.traffic.TargetGroupConfig.Target;
import io.vertx.core.Future;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.PoolOptions;
import java.util.Map;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class HeldRequestsTest {
    @AutoClose
    private final BalancerFixture balancer = new BalancerFixture();

    private void serve(Target... targets) {
        balancer.serve(
                Protocol.HTTP, BalancerFixture.group("g", Map.of(TargetGroupConfig.HOLD_REQUESTS, "true"), targets));
    }

    private void awaitHeld(boolean held) throws InterruptedException {
        balancer.awaitReports(
                reports -> reports.stream().anyMatch(report -> report.key().equals("g")) == held);
    }

    @Test
    void aRequestAndItsBodyWaitUntilATargetPassesACheck() throws Exception {
        serve();
        Future<BalancerFixture.Answer> answer = balancer.send(HttpMethod.POST, "/", "the body");
        awaitHeld(true);
        var checks = new AtomicInteger();
        Target slow = balancer.target(new HttpServerOptions(), request -> {
            if (request.path().equals("/health")) {
                request.response()
                        .setStatusCode(checks.incrementAndGet() < 3 ? 500 : 200)
                        .end();
            } else {
                request.body().onSuccess(body -> request.response().end(body + " " + (checks.get() >= 3)));
            }
        });
        serve(new Target(slow.key(), slow.address(), slow.port(), true, false, false));

        assertThat(BalancerFixture.await(answer).body()).isEqualTo("the body true");
        awaitHeld(false);
    }

    @Test
    void theIdleTimeoutEndsTheWait() throws Exception {
        balancer.attributes.put("idle_timeout.timeout_seconds", "1");
        serve();
        assertThat(balancer.get("/").status()).isEqualTo(504);
        awaitHeld(true);
        awaitHeld(false);
    }

    @Test
    @Tag("slow")
    void requestsAboveTheLimitAreRejectedAtOnce() throws Exception {
        serve();
        var statuses = new LinkedBlockingQueue<Integer>();
        var client = balancer.peers.createHttpClient(new PoolOptions().setHttp1MaxSize(HeldRequests.MAX_REQUESTS + 1));
        balancer.peers.runOnContext(_ -> {
            for (int i = 0; i <= HeldRequests.MAX_REQUESTS; i++) {
                client.request(HttpMethod.GET, balancer.port, BalancerFixture.LOOPBACK, "/")
                        .compose(request -> request.send())
                        .onSuccess(response -> statuses.add(response.statusCode()));
            }
        });
        assertThat(BalancerFixture.next(statuses)).isEqualTo(503);
        serve(balancer.named("a"));
        for (int i = 0; i < HeldRequests.MAX_REQUESTS; i++) {
            assertThat(BalancerFixture.next(statuses)).isEqualTo(200);
        }
        BalancerFixture.await(client.close());
    }
}
