package io.gantry.worker.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.acs.AcsContainer;
import io.gantry.common.acs.AcsContainerBuilder;
import io.gantry.common.acs.AcsTask;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class FirelensOrderTest {
    private static AcsContainer source(String name) {
        return Scenario.container(name)
                .essential(false)
                .dockerConfig(new AcsContainer.DockerConfig(null, null, "{\"LogConfig\":{\"Type\":\"awsfirelens\"}}"))
                .build();
    }

    private static AcsContainerBuilder router() {
        return Scenario.container("router")
                .firelensConfiguration(new AcsContainer.FirelensConfiguration("fluentbit", Map.of()));
    }

    @Test
    void theRouterStartsFirstAndStopsLast() {
        var scenario = new Scenario()
                .assign(Scenario.task("t", source("app"), router().build()))
                .pulled("t", "app")
                .pulled("t", "router")
                .created("t", "router");
        assertThat(scenario.done("create")).containsExactly("router");

        scenario.started("t", "router").created("t", "app").started("t", "app").assign(AcsTask.stop(Scenario.arn("t")));
        assertThat(scenario.done("stop")).containsExactly("app");

        assertThat(scenario.exited("t", "app", 0).done("stop")).containsExactly("app", "router");
    }

    @Test
    void aContainerThatTheRouterNeedsDoesNotWaitForIt() {
        AcsContainer router = router().dependsOn(List.of(new AcsContainer.ContainerDependency("init", "SUCCESS")))
                .build();
        var scenario = new Scenario()
                .assign(Scenario.task("t", source("app"), source("init"), router))
                .pulled("t", "app")
                .pulled("t", "init")
                .pulled("t", "router");

        scenario.created("t", "init")
                .started("t", "init")
                .exited("t", "init", 0)
                .created("t", "router")
                .started("t", "router");

        assertThat(scenario.done("create")).containsExactly("init", "router", "app");
    }
}
