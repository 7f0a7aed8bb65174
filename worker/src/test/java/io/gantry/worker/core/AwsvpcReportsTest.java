package io.gantry.worker.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.acs.AcsTask;
import io.gantry.common.model.ImageFallback;
import java.util.List;
import org.junit.jupiter.api.Test;

final class AwsvpcReportsTest {
    private final Scenario scenario = new Scenario();

    @Test
    void theFirstPullAndTheEndOfTheContainersAreReportedSeparately() {
        scenario.assign(AcsTask.run(Scenario.arn("t"), "web", "1")
                .networkMode("awsvpc")
                .containers(List.of(Scenario.container("web").build()))
                .build());
        assertThat(scenario.onlyReport().pullStartedAtMillis()).isNotNull();

        scenario.acknowledge("t").pulled("t", "web").created("t", "web").started("t", "web");
        scenario.acknowledge("t").exited("t", "web", 3);
        assertThat(scenario.lastReport().containers())
                .extracting(TaskReport.ContainerReport::exitCode)
                .containsExactly(3);

        scenario.acknowledge("t").acknowledge("t");
        assertThat(scenario.reports())
                .extracting(report -> report.status().name())
                .containsExactly("PENDING", "RUNNING", "RUNNING", "STOPPED");
    }

    @Test
    void aTaskThatNeverRanIsNotReportedAsRunningWhenItsReportIsLost() {
        AcsTask wanted = AcsTask.run(Scenario.arn("t"), "web", "1")
                .networkMode("awsvpc")
                .containers(List.of(Scenario.container("web").build()))
                .build();
        scenario.assign(wanted).acknowledge("t").assign(AcsTask.stop(wanted.arn()));
        scenario.cancelled("t", "web", AgentEvent.Stage.PULL).acknowledge("t");

        scenario.assign(wanted);

        assertThat(scenario.reports())
                .extracting(report -> report.status().name())
                .containsExactly("PENDING", "STOPPED", "STOPPED");
    }

    @Test
    void anImageFallbackIsReportedOnceAfterTheContainersOwnEntry() {
        scenario.assign(Scenario.task("t", Scenario.container("web").build()));
        scenario.take(new AgentEvent.Pulled(Scenario.key("t", "web"), null, ImageFallback.LOCAL));
        scenario.created("t", "web").started("t", "web");
        assertThat(scenario.onlyReport().containers())
                .extracting(TaskReport.ContainerReport::reason)
                .containsExactly(null, "gantry.cached-image.local");
        assertThat(scenario.acknowledge("t").exited("t", "web", 0).lastReport().containers())
                .hasSize(1);
    }
}
