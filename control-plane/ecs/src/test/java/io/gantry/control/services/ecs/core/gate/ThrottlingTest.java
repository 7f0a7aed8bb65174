package io.gantry.control.services.ecs.core.gate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.gantry.control.aws.core.Limit;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ThrottlingTest {

    @ParameterizedTest
    @ValueSource(strings = {"on", "ecs*0", "ecs*x", "service-modify=0/1", "service-modify=5", "web=5/1"})
    void whatIsNoLimitIsRefused(String text) {
        assertThatIllegalArgumentException().isThrownBy(() -> Throttling.parse(text));
    }

    @Test
    void ownFiguresGoBeforeThoseOfEcs() {
        var throttling = Throttling.of(List.of(Throttling.parse("ecs*0.1"), Throttling.parse("service-modify=7/0.5")));
        assertThat(throttling.limits())
                .hasSize(ActionClass.values().length)
                .containsEntry(ActionClass.SERVICE_MODIFY, new Limit(7, 0.5))
                .containsEntry(ActionClass.CLUSTER_RESOURCE_MODIFY, new Limit(10, 4));
        assertThat(Throttling.parse("ecs").limits()).containsEntry(ActionClass.AGENT_MODIFY, new Limit(200, 120));
        assertThat(Throttling.parse("off")).isEqualTo(Throttling.OFF);
    }
}
