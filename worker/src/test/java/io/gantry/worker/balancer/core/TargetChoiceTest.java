package io.gantry.worker.balancer.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.traffic.ListenerRule.Weighted;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class TargetChoiceTest {
    private record Target(String token, boolean healthy, boolean draining, int outstanding, long slowStartSinceMillis)
            implements TargetChoice.Candidate {}

    private static final Target HEALTHY = new Target("healthy", true, false, 0, 0);
    private static final Target UNHEALTHY = new Target("unhealthy", false, false, 0, 0);
    private static final Target DRAINING = new Target("draining", true, true, 0, 0);

    private final Random random = new Random(1);

    private static TargetChoice choice(Map<String, String> attributes) {
        return TargetChoice.of(new Attributes(attributes));
    }

    @Test
    void aWeightOfTenPercentGetsTenPercent() {
        var groups = List.of(new Weighted("off", 0), new Weighted("canary", 10), new Weighted("stable", 90));
        List<String> picks = IntStream.range(0, 10_000)
                .mapToObj(_ ->
                        WeightedChoice.pick(groups, Weighted::weight, random).targetGroupArn())
                .toList();
        assertThat(Collections.frequency(picks, "canary")).isBetween(800, 1200);
        assertThat(picks).doesNotContain("off");
    }

    private static List<Target> eligible(Map<String, String> attributes, Target... targets) {
        var eligible = new EligibleTargets<Target>();
        List.of(targets).forEach(eligible::update);
        return eligible.all(choice(attributes));
    }

    @Test
    void failingOpenLeavesOutDrainingTargets() {
        assertThat(eligible(Map.of(), HEALTHY, UNHEALTHY, DRAINING)).containsExactly(HEALTHY);
        assertThat(eligible(Map.of(), UNHEALTHY, DRAINING)).containsExactly(UNHEALTHY);
        assertThat(eligible(
                        Map.of("target_group_health.unhealthy_state_routing.minimum_healthy_targets.percentage", "51"),
                        HEALTHY,
                        UNHEALTHY))
                .hasSize(2);
    }

    @Test
    void slowStartRaisesTheShareLinearly() {
        var starting = new Target("starting", true, false, 0, 1_000);
        TargetChoice choice = choice(Map.of("slow_start.duration_seconds", "100"));
        var turns = new AtomicLong();
        Map.of(26_000, 2_000, 51_000, 3_333, 101_000, 5_000)
                .forEach((now, expected) -> assertThat(IntStream.range(0, 10_000)
                                .filter(_ -> starting.equals(choice.pick(
                                        List.of(HEALTHY, starting), _ -> true, turns::getAndIncrement, now, random)))
                                .count())
                        .isBetween(expected - 200L, expected + 200L));
    }

    @Test
    void theLeastBusyUsableTargetIsPicked() {
        List<Target> targets = IntStream.of(3, 0, 2, 1)
                .mapToObj(busy -> new Target("t" + busy, true, false, busy, 0))
                .toList();
        TargetChoice choice = choice(Map.of("load_balancing.algorithm.type", "least_outstanding_requests"));
        var turns = new AtomicLong();
        for (int i = 0; i < targets.size(); i++) {
            assertThat(choice.pick(targets, each -> each.outstanding() > 0, turns::getAndIncrement, 1, random)
                            .token())
                    .isEqualTo("t1");
        }
        assertThat(choice.pick(targets, _ -> false, turns::getAndIncrement, 1, random))
                .isNull();
    }

    @Test
    void aSourceKeepsItsTargetWhenAnotherLeaves() {
        Set<Target> chosen = new HashSet<>();
        for (int i = 0; i < 100; i++) {
            Target before = TargetChoice.bySource(List.of(HEALTHY, UNHEALTHY, DRAINING), _ -> true, "10.0.0." + i);
            chosen.add(before);
            assertThat(before)
                    .isIn(DRAINING, TargetChoice.bySource(List.of(UNHEALTHY, HEALTHY), _ -> true, "10.0.0." + i));
        }
        assertThat(chosen).hasSize(3);
    }

    @Test
    void aCookieExpires() {
        List<String> cookie = List.of(StickyCookie.TARGET.issue("token", 5_000).getFirst());
        assertThat(StickyCookie.TARGET.read(cookie, 4_999)).isEqualTo("token");
        assertThat(StickyCookie.TARGET.read(cookie, 5_000)).isNull();
    }
}
