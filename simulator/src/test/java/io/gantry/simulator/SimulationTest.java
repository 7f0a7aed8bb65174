package io.gantry.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.simulator.blob.NodeReplacementSimulation;
import io.gantry.simulator.rule.InvariantViolation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SimulationTest {
    private static final int SEEDS =
            Integer.getInteger("gantry.seeds", Long.getLong("gantry.seed") == null ? 20 : 2_000);

    /** Servers take longer, so the default suite runs fewer of their seeds. */
    private static final int RECOVERY_SEEDS = Long.getLong("gantry.seed") == null ? Math.ceilDiv(SEEDS, 4) : SEEDS;

    private static List<String> traceOf(Scenario scenario, long seed) {
        var shape = new Plan.Shape(scenario, 3, 0, 0, Duration.ofMinutes(2), 6);
        var lines = new ArrayList<String>();
        lines.add(new Simulation(Plan.of(seed, shape), lines::add).run().toString());
        return lines;
    }

    @ParameterizedTest
    @CsvSource({"ALL,3", "ALL,4", "RECOVERY,5"})
    void aSeedAlwaysGivesTheSameTrace(Scenario scenario, long seed) {
        assertThat(traceOf(scenario, seed)).hasSizeGreaterThan(100).isEqualTo(traceOf(scenario, seed));
    }

    /**
     * Runs seeds 1 to 20. With {@code -Dgantry.seed=N}, as in the suite "simulation", it runs 2,000 from N, or as many
     * as {@code -Dgantry.seeds} says. It runs tasks, servers and the replacement of nodes.
     */
    @Test
    @Tag("default")
    @Tag("simulation")
    void everyRunConverges() throws InterruptedException {
        long first = Long.getLong("gantry.seed", 1);
        long last = first + SEEDS - 1;
        var bad = new ArrayList<String>();
        for (Scenario scenario : List.of(Scenario.ALL, Scenario.RECOVERY)) {
            long end = scenario == Scenario.ALL ? last : first + RECOVERY_SEEDS - 1;
            String name = scenario.name().toLowerCase(Locale.ROOT);
            System.out.printf(
                    "gantry simulate --scenario %s --seeds %d..%d --minutes 1 --faults 6%n", name, first, end);
            var shape = new Plan.Shape(scenario, 0, 0, 0, Duration.ofMinutes(1), 6);
            new SeedRunner(shape, Runtime.getRuntime().availableProcessors()).run(first, end, found -> {
                if (!found.outcome().isGood()) {
                    bad.add("%s, seed %d: %s".formatted(name, found.plan().seed(), found.outcome()));
                }
            });
        }
        int departures = 0;
        for (long seed = first; seed <= last; seed++) {
            try {
                departures += new NodeReplacementSimulation(seed).run();
            } catch (InvariantViolation violation) {
                bad.add("replaced nodes, seed %d: %s".formatted(seed, violation.getMessage()));
            }
        }

        assertThat(bad).isEmpty();
        assertThat(departures).isPositive();
    }
}
