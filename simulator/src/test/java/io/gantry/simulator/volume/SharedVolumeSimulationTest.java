package io.gantry.simulator.volume;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class SharedVolumeSimulationTest {

    @Test
    @Tag("default")
    @Tag("simulation")
    void atMostOneAttachmentCanWriteAndManySucceed() {
        long first = Long.getLong("gantry.seed", 1);
        int seeds = Long.getLong("gantry.seed") == null ? 10 : 500;
        for (long seed = first; seed < first + seeds; seed++) {
            assertThat(new SharedVolumeSimulation(seed).run())
                    .as("attachments of seed %d", seed)
                    .isGreaterThan(10);
        }
    }
}
