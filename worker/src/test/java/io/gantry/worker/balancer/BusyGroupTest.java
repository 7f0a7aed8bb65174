package io.gantry.worker.balancer;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.traffic.TargetGroupConfig.Target;
import io.vertx.core.Future;
import io.vertx.core.http.HttpMethod;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Replaces the targets of a large group under as much load as the machine allows. */
final class BusyGroupTest {
    private static final int TARGETS = 100;
    private static final int BATCH = 100;

    @AutoClose
    private final BalancerFixture balancer = new BalancerFixture();

    @Test
    void drainingTargetsGetNoFurtherRequests() {
        List<Integer> ports =
                List.of(balancer.named("0").port(), balancer.named("1").port());
        for (int revision = 0; revision < 10; revision++) {
            int current = revision;
            balancer.serve(IntStream.range((current - 1) * TARGETS, (current + 1) * TARGETS)
                    .mapToObj(number -> new Target(
                            "t" + number,
                            BalancerFixture.LOOPBACK,
                            ports.get(Math.floorDiv(number, TARGETS) & 1),
                            true,
                            number < current * TARGETS,
                            true))
                    .toArray(Target[]::new));

            assertThat(bodies(3_000)).containsExactly(Integer.toString(revision % 2));
        }
    }

    private Set<String> bodies(int requests) {
        var bodies = new HashSet<String>();
        for (int sent = 0; sent < requests; sent += BATCH) {
            List<Future<BalancerFixture.Answer>> answers = IntStream.range(0, BATCH)
                    .mapToObj(_ -> balancer.send(HttpMethod.GET, "/", null))
                    .toList();
            answers.forEach(answer -> bodies.add(BalancerFixture.await(answer).body()));
        }
        return bodies;
    }
}
