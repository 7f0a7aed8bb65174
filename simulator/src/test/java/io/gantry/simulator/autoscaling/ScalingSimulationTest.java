package io.gantry.simulator.autoscaling;

import static org.assertj.core.api.Assertions.assertThatCode;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class ScalingSimulationTest {
    @Test
    @Tag("default")
    void aNewLeaderDoesNotOvershootAfterSeveralScaleOuts() {
        assertThatCode(new ScalingSimulation(1_798_448_291L)::run).doesNotThrowAnyException();
    }

    @Test
    @Tag("default")
    void repeatedScaleInsConvergeDespiteANewLeader() {
        assertThatCode(new ScalingSimulation(1_798_685_395L)::run).doesNotThrowAnyException();
    }

    @Test
    @Tag("default")
    @Tag("simulation")
    void theInvariantsHold() {
        long first = Long.getLong("gantry.seed", 1);
        int seeds = Long.getLong("gantry.seed") == null ? 4 : 500;
        for (long seed = first; seed < first + seeds; seed++) {
            assertThatCode(new ScalingSimulation(seed)::run).as("seed %d", seed).doesNotThrowAnyException();
        }
    }
}
