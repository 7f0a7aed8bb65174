package io.gantry.worker.balancer.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.traffic.ListenerRule.Weighted;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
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

    @Test
    void failingOpenLeavesOutDrainingTargets() {
        assertThat(choice(Map.of()).eligible(List.of(HEALTHY, UNHEALTHY, DRAINING)))
                .containsExactly(HEALTHY);
        assertThat(choice(Map.of()).eligible(List.of(UNHEALTHY, DRAINING))).containsExactly(UNHEALTHY);
        assertThat(choice(Map.of(
                                "target_group_health.unhealthy_state_routing.minimum_healthy_targets.percentage", "51"))
                        .eligible(List.of(HEALTHY, UNHEALTHY)))
                .hasSize(2);
    }

    @Test
    void slowStartRaisesTheShareLinearly() {
        var starting = new Target("starting", true, false, 0, 1_000);
        TargetChoice choice = choice(Map.of("slow_start.duration_seconds", "100"));
        Map.of(26_000, 2_000, 51_000, 3_333, 101_000, 5_000)
                .forEach((now, expected) -> assertThat(IntStream.range(0, 10_000)
                                .filter(turn ->
                                        starting.equals(choice.pick(List.of(HEALTHY, starting), turn, now, random)))
                                .count())
                        .isBetween(expected - 200L, expected + 200L));
    }

    @Test
    void aSourceKeepsItsTargetWhenAnotherLeaves() {
        Set<Target> chosen = new HashSet<>();
        for (int i = 0; i < 100; i++) {
            Target before = TargetChoice.bySource(List.of(HEALTHY, UNHEALTHY, DRAINING), "10.0.0." + i);
            chosen.add(before);
            assertThat(before).isIn(DRAINING, TargetChoice.bySource(List.of(UNHEALTHY, HEALTHY), "10.0.0." + i));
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
