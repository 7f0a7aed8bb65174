package io.gantry.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SimulationTest {
    private static final int SEEDS =
            Integer.getInteger("gantry.seeds", Long.getLong("gantry.seed") == null ? 20 : 2_000);

    private static List<String> traceOf(long seed) {
        var shape = new Plan.Shape(Scenario.ALL, 3, 0, 0, Duration.ofMinutes(2), 6);
        var lines = new ArrayList<String>();
        lines.add(new Simulation(Plan.of(seed, shape), lines::add).run().toString());
        return lines;
    }

    @ParameterizedTest
    @ValueSource(longs = {3, 4})
    void aSeedAlwaysGivesTheSameTrace(long seed) {
        assertThat(traceOf(seed)).hasSizeGreaterThan(100).isEqualTo(traceOf(seed));
    }

    /**
     * Runs seeds 1 to 20. With {@code -Dgantry.seed=N}, as in the suite "simulation", it runs 2,000 from N, or as many
     * as {@code -Dgantry.seeds} says.
     */
    @Test
    @Tag("default")
    @Tag("simulation")
    void everyRunConverges() throws InterruptedException {
        long first = Long.getLong("gantry.seed", 1);
        long last = first + SEEDS - 1;
        System.out.printf("gantry simulate --seeds %d..%d --minutes 1 --faults 6%n", first, last);
        var shape = new Plan.Shape(Scenario.ALL, 0, 0, 0, Duration.ofMinutes(1), 6);
        var bad = new ArrayList<String>();
        new SeedRunner(shape, Runtime.getRuntime().availableProcessors()).run(first, last, found -> {
            if (!found.outcome().isGood()) {
                bad.add("seed %d: %s".formatted(found.plan().seed(), found.outcome()));
            }
        });
        assertThat(bad).isEmpty();
    }
}
