package io.gantry.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.simulator.Shrinker.RunResult;
import io.gantry.simulator.fault.Fault;
import io.gantry.simulator.fault.FaultKind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ShrinkerTest {
    private static final Duration LENGTH = Duration.ofMinutes(8);
    private final List<String> progress = new ArrayList<>();

    /** Fails when a zone is lost after a clock was wrong, with at least two users. */
    private static Outcome run(Plan plan) {
        @Nullable Fault clock = first(plan, FaultKind.NODE_CLOCK_WRONG, 0);
        @Nullable Fault zone = clock == null ? null : first(plan, FaultKind.ZONE_LOST, clock.atMillis());
        if (zone == null || plan.users() < 2 || zone.atMillis() >= plan.length().toMillis()) {
            return new Outcome(null, plan.length(), 0, 0, "");
        }
        Duration then = Duration.ofMillis(zone.atMillis() + 1);
        return new Outcome(new IllegalStateException("lost"), then, 0, 0, "");
    }

    private static @Nullable Fault first(Plan plan, FaultKind kind, long afterMillis) {
        return plan.faults().stream()
                .filter(fault -> fault.kind() == kind && fault.atMillis() >= afterMillis)
                .findFirst()
                .orElse(null);
    }

    private static Plan plan() {
        var base = Plan.of(1, new Plan.Shape(Scenario.CALM, 3, 5, 6, LENGTH, 0));
        var faults = new ArrayList<Fault>();
        for (int i = 1; i <= 40; i++) {
            FaultKind kind = switch (i) {
                case 7 -> FaultKind.NODE_CLOCK_WRONG;
                case 11 -> FaultKind.ZONE_LOST;
                default -> FaultKind.NODE_KILLED;
            };
            faults.add(new Fault(i, kind, i * 10_000L, 1_000, i));
        }
        return base.with(faults);
    }

    private RunResult shrink(int maxRuns) {
        return new Shrinker(ShrinkerTest::run, progress::add).shrink(new RunResult(plan(), run(plan())), maxRuns);
    }

    @Test
    void onlyWhatMattersIsLeft() {
        RunResult smallest = shrink(200);
        assertThat(smallest.plan().faults())
                .extracting(Fault::kind)
                .containsExactly(FaultKind.NODE_CLOCK_WRONG, FaultKind.ZONE_LOST);
        assertThat(smallest.plan().users()).isEqualTo(2);
        assertThat(smallest.plan().length()).isLessThan(LENGTH);
        assertThat(smallest.outcome().isGood()).isFalse();
        assertThat(progress).last().asString().startsWith("2 users, 2 faults");
    }

    @Test
    void withoutATryOnlyWhatCameAfterTheFailureIsLeftOut() {
        assertThat(shrink(0).plan().faults()).hasSize(11);
    }
}
