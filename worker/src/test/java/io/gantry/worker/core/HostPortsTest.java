package io.gantry.worker.core;

import static io.gantry.worker.core.Scenario.arn;
import static io.gantry.worker.core.Scenario.container;
import static io.gantry.worker.core.Scenario.task;
import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.acs.AcsContainer.PortMapping;
import io.gantry.common.acs.AcsTask;
import java.util.List;
import org.junit.jupiter.api.Test;

class HostPortsTest {
    private final Scenario worker = new Scenario();

    private static AcsTask publishing(String id, int hostPort) {
        return task(
                id,
                container(id)
                        .portMappings(List.of(new PortMapping(80, hostPort, null, "tcp")))
                        .build());
    }

    @Test
    void aTaskWaitsUntilTheSurplusTaskWithItsPortHasStopped() {
        worker.running(publishing("old", 8080))
                .assign(publishing("new", 8080))
                .assign(AcsTask.stop(arn("old")))
                .take(new AgentEvent.Tick());
        assertThat(worker.done("pull")).containsExactly("old");

        worker.exited("old", "old", 143);
        assertThat(worker.done("pull")).containsExactly("old", "new");
    }

    @Test
    void dynamicPortsNeverWait() {
        worker.running(publishing("old", 0)).assign(publishing("new", 0));
        assertThat(worker.done("pull")).containsExactly("old", "new");
    }
}
