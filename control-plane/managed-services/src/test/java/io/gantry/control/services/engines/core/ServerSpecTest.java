package io.gantry.control.services.engines.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class ServerSpecTest {
    @Test
    void networkWithoutReaderNamesHasTheTextOfStoredFingerprints() {
        assertThat(new ServerSpec.Network("v", List.of("s"), List.of("g"), 1, false, List.of("n")))
                .hasToString("Network[vpcId=v, subnets=[s], groups=[g], port=1, isPublic=false, names=[n]]");
    }
}
