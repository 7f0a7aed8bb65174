package io.gantry.worker.balancer;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.patch.KeyedList;
import io.gantry.common.traffic.BalancerConfig.Protocol;
import io.gantry.common.traffic.TargetGroupConfig;
import io.gantry.common.traffic.TargetGroupConfig.HealthCheck;
import io.gantry.common.traffic.TargetGroupConfig.Target;
import io.gantry.common.traffic.TargetReport;
import io.vertx.core.http.HttpServerOptions;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Changes targets at random, and compares where requests go with what the whole list calls for. */
final class TargetChangesTest {
    private static final int SERVERS = 8;

    @AutoClose
    private final BalancerFixture balancer = new BalancerFixture();

    private final List<Integer> ports = IntStream.range(0, SERVERS)
            .mapToObj(index -> balancer.target(
                            new HttpServerOptions(),
                            request -> request.response()
                                    .setStatusCode(request.path().equals("/health") && index % 2 == 1 ? 500 : 200)
                                    .end(Integer.toString(request.localAddress().port())))
                    .port())
            .toList();

    private boolean passes(Target target) {
        return ports.indexOf(target.port()) % 2 == 0;
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void requestsAndReportsFollowEachChange(long seed) throws Exception {
        var random = new Random(seed);
        var check = new HealthCheck(Protocol.HTTP, 0, "/health", 300, 20, 1, 1, "200");
        KeyedList<Target> targets = KeyedList.empty();
        Set<String> reported = Set.of();
        for (int step = 0; step < 60; step++) {
            int port = ports.get(random.nextInt(SERVERS));
            Target old = targets.find("p" + port);
            Target next = old == null || random.nextInt(4) == 0
                    ? new Target("r" + step, BalancerFixture.LOOPBACK, port, true, false, random.nextBoolean())
                    : old.draining() ? null : BalancerFixture.draining(old);
            targets = targets.with("p" + port, next);
            // A node of an older release sends plain lists.
            List<Target> sent = random.nextInt(5) == 0 ? List.copyOf(targets) : targets;
            balancer.serve(Protocol.HTTP, new TargetGroupConfig("g", Protocol.HTTP, "HTTP1", Map.of(), check, sent));

            Set<String> keys = targets.stream().map(Target::key).collect(Collectors.toSet());
            if (!keys.equals(reported)) {
                balancer.awaitReports(all -> all.stream()
                        .map(TargetReport::key)
                        .collect(Collectors.toSet())
                        .equals(keys));
            }
            reported = keys;
            assertRouting(targets, "step " + step);
        }
    }

    private void assertRouting(List<Target> targets, String step) {
        var expected = new ArrayList<>(targets);
        expected.removeIf(Target::draining);
        if (expected.stream().anyMatch(this::passes)) {
            expected.removeIf(target -> !passes(target));
        }
        if (expected.isEmpty()) {
            assertThat(balancer.get("/").status()).as(step).isEqualTo(503);
        }
        var answered = new HashSet<Integer>();
        expected.forEach(_ -> answered.add(Integer.valueOf(balancer.get("/").body())));
        assertThat(answered)
                .as(step)
                .isEqualTo(expected.stream().map(Target::port).collect(Collectors.toSet()));
    }
}
