package io.gantry.simulator.autoscaling;

import static org.assertj.core.api.Assertions.assertThatCode;

import org.junit.jupiter.api.Test;

final class ScalingSimulationTest {
    @Test
    void theInvariantsHold() {
        int seeds = System.getProperty("gantry.fuzz") == null ? 4 : 500;
        for (long seed = 1; seed <= seeds; seed++) {
            assertThatCode(new ScalingSimulation(seed)::run)
                    .as("seed %d", seed)
                    .doesNotThrowAnyException();
        }
    }
}
