package io.gantry.simulator.forecast;

import static io.gantry.simulator.forecast.ForecastRequest.Assumptions.DEFAULT;
import static io.gantry.simulator.forecast.WebStack.forecast;
import static io.gantry.simulator.forecast.WebStack.withoutBalancerNode;
import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.control.services.applicationautoscaling.core.decision.Timing;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.simulator.forecast.Report.TargetGroupReport;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks run at 1 s, 11 s and so on. Upper bounds allow the controllers a few seconds. */
class BalancerForecastTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);

    private static ClusterState web;

    @BeforeAll
    static void save(@TempDir Path directory) throws IOException {
        web = new WebStack().installation.saved(directory);
    }

    /** The checks of 61, 71 and 81 s time out, the last at 86 s; then ECS replaces the task. */
    @Test
    void aLostTargetStaysInRotationUntilTheUnhealthyThreshold() {
        Report report = forecast(web, 3, DEFAULT, new Incident.Loss(MINUTE, withoutBalancerNode(web)));
        TargetGroupReport group = report.targetGroups().getFirst();
        assertThat(group).isEqualTo(new TargetGroupReport("web", group.arn(), 3, 2, 3, 0, 25));
        assertThat(report.services().getFirst().incompleteSeconds()).isBetween(26L, 30L);
        assertThat(report.whole()).isTrue();
    }

    /** The new target fails its checks of 0, 10 and 20 s, and passes those of 30 and 40 s. */
    @Test
    void aSlowStartNeedsTheHealthyThreshold() {
        var slow = new ForecastRequest.Assumptions(Duration.ofSeconds(25), MINUTE, Timing.FAST);
        Report report = forecast(web, 3, slow, new Incident.Loss(MINUTE, withoutBalancerNode(web)));
        assertThat(report.services().getFirst().incompleteSeconds()).isBetween(26L + 40, 30L + 40);
    }

    @Test
    void aDrainWaitsForTheDeregistrationDelay() {
        Report report = forecast(web, 4, DEFAULT, new Incident.Drain(MINUTE, withoutBalancerNode(web)));
        assertThat(report.activities()).hasSize(1);
        assertThat(report.activities().getFirst().what()).startsWith("Drained");
        assertThat(report.activities().getFirst().atSeconds()).isBetween(60L + 120, 65L + 120);
        assertThat(report.targetGroups().getFirst().lowestHealthy()).isEqualTo(3);
    }

    @Test
    void aBalancerWithoutContainerInstancesIsDown() {
        Report report = forecast(web, 3, DEFAULT, new Incident.Loss(MINUTE, Machines.parse("attribute:rack=r1")));
        TargetGroupReport group = report.targetGroups().getFirst();
        assertThat(group).isEqualTo(new TargetGroupReport("web", group.arn(), 3, 0, 0, 120, 0));
        assertThat(report.warnings()).singleElement().asString().contains("front is down");
        assertThat(report.whole()).isFalse();
    }
}
