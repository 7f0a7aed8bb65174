package io.gantry.simulator.forecast;

import static io.gantry.simulator.forecast.ForecastRequest.Assumptions.DEFAULT;
import static io.gantry.simulator.forecast.WebStack.forecast;
import static io.gantry.simulator.forecast.WebStack.withoutBalancerNode;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.control.services.applicationautoscaling.core.decision.Timing;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.simulator.forecast.Report.Activity;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.services.applicationautoscaling.model.PutScalingPolicyRequest;
import software.amazon.awssdk.services.applicationautoscaling.model.PutScalingPolicyResponse;
import software.amazon.awssdk.services.applicationautoscaling.model.PutScheduledActionRequest;
import software.amazon.awssdk.services.applicationautoscaling.model.RegisterScalableTargetRequest;
import software.amazon.awssdk.services.applicationautoscaling.model.StepAdjustment;
import software.amazon.awssdk.services.cloudwatch.model.Dimension;
import software.amazon.awssdk.services.cloudwatch.model.PutMetricAlarmRequest;

/** The service has 3 tasks and may have 2 to 6. It tracks 50 % CPU and 600 requests a minute. */
class ServiceScalingForecastTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final String RESOURCE = "service/default/web";
    private static final String DIMENSION = "ecs:service:DesiredCount";

    private static ClusterState tracking;
    private static ClusterState scheduled;
    private static ClusterState stepped;

    @BeforeAll
    static void save(@TempDir Path directory) throws IOException {
        var stack = new WebStack();
        SourceInstallation installation = stack.installation;
        installation.send(RegisterScalableTargetRequest.builder()
                .serviceNamespace("ecs")
                .resourceId(RESOURCE)
                .scalableDimension(DIMENSION)
                .minCapacity(2)
                .maxCapacity(6)
                .build());
        installation.send(track("cpu", 50, "ECSServiceAverageCPUUtilization", null));
        installation.send(track("requests", 600, "ALBRequestCountPerTarget", stack.resourceLabel));
        tracking = installation.saved(directory);

        var toFive = StepAdjustment.builder()
                .metricIntervalLowerBound(0.0)
                .scalingAdjustment(5)
                .build();
        var stepPolicy = policy("step", "StepScaling")
                .stepScalingPolicyConfiguration(
                        step -> step.adjustmentType("ExactCapacity").stepAdjustments(toFive))
                .build();
        String policy =
                installation.answer(stepPolicy, PutScalingPolicyResponse.class).policyARN();
        installation.send(PutMetricAlarmRequest.builder()
                .alarmName("unhealthy")
                .namespace("AWS/ApplicationELB")
                .metricName("UnHealthyHostCount")
                .dimensions(
                        dimension("LoadBalancer", stack.resourceLabel.replaceFirst("/targetgroup.*", "")),
                        dimension("TargetGroup", stack.resourceLabel.replaceFirst(".*/targetgroup", "targetgroup")))
                .statistic("Maximum")
                .period(60)
                .evaluationPeriods(1)
                .threshold(0.0)
                .comparisonOperator("GreaterThanThreshold")
                .alarmActions(policy)
                .build());
        stepped = installation.saved(directory);

        String at = installation
                .now()
                .plusSeconds(300)
                .truncatedTo(ChronoUnit.SECONDS)
                .toString()
                .replace("Z", "");
        installation.send(PutScheduledActionRequest.builder()
                .serviceNamespace("ecs")
                .resourceId(RESOURCE)
                .scalableDimension(DIMENSION)
                .scheduledActionName("morning")
                .schedule("at(" + at + ")")
                .scalableTargetAction(action -> action.minCapacity(5))
                .build());
        scheduled = installation.saved(directory);
    }

    private static Dimension dimension(String name, String value) {
        return Dimension.builder().name(name).value(value).build();
    }

    private static PutScalingPolicyRequest.Builder policy(String name, String type) {
        return PutScalingPolicyRequest.builder()
                .serviceNamespace("ecs")
                .resourceId(RESOURCE)
                .scalableDimension(DIMENSION)
                .policyName(name)
                .policyType(type);
    }

    private static PutScalingPolicyRequest track(String name, double target, String metric, String label) {
        return policy(name, "TargetTrackingScaling")
                .targetTrackingScalingPolicyConfiguration(tracked -> tracked.targetValue(target)
                        .scaleInCooldown(60)
                        .predefinedMetricSpecification(
                                spec -> spec.predefinedMetricType(metric).resourceLabel(label)))
                .build();
    }

    private static Incident load(String load, int minute) {
        return new Incident.LoadChange(Duration.ofMinutes(minute), Load.parse(load));
    }

    private static int desired(Report report) {
        return report.services().getFirst().desired();
    }

    @Test
    void withoutAStatedLoadNoPolicyActs() {
        Report report = forecast(tracking, 3, DEFAULT);
        assertThat(report.activities()).isEmpty();
        assertThat(report.warnings()).singleElement().asString().contains("default/web", "--load");
    }

    /** Two tasks carry 3 × 40 %. While the lost one counts as serving, 3 × 60 ÷ 50 needs 4. */
    @Test
    void theLoadOfALostTaskMovesToTheOthers() {
        Report report = forecast(
                tracking, 2, DEFAULT, load("web=40", 0), new Incident.Loss(MINUTE, withoutBalancerNode(tracking)));
        assertThat(report.loads()).containsExactly(new Report.LoadReport("default", "web", 60, 0));
        assertThat(desired(report)).isEqualTo(4);
        assertThat(report.activities()).hasSize(1);
        assertThat(report.activities().getFirst().atSeconds()).isBetween(65L, 80L);
    }

    /** 3 × 300 % would need 18 tasks, and overloads 6 for the whole second minute. */
    @Test
    void theMaximumHolds() {
        Report report = forecast(tracking, 2, DEFAULT, load("web=40", 0), load("default/web=300%", 1));
        assertThat(desired(report)).isEqualTo(6);
        assertThat(report.loads()).containsExactly(new Report.LoadReport("default", "web", 300, 60));
    }

    /** One task would do for both policies. */
    @Test
    void theMinimumHolds() {
        assertThat(desired(forecast(tracking, 2, DEFAULT, load("web=5", 0), load("web=1/s", 0))))
                .isEqualTo(2);
    }

    /** 45 × 60 ÷ 600 is 4.5 tasks. */
    @Test
    void requestsScaleTheService() {
        assertThat(desired(forecast(tracking, 1, DEFAULT, load("web=45/s", 0)))).isEqualTo(5);
    }

    /** Three one-minute datapoints must be above the target; the first may be partial. */
    @Test
    void theTimingOfAwsIsSlower() {
        var aws = new ForecastRequest.Assumptions(Duration.ZERO, MINUTE, Timing.AWS);
        Report report = forecast(tracking, 4, aws, load("web=80", 0));
        assertThat(desired(report)).isEqualTo(5);
        assertThat(report.activities().getFirst().atSeconds()).isBetween(120L, 185L);
    }

    @Test
    void anAlarmOnUnhealthyTargetsRunsItsStepPolicy() {
        var slow = new ForecastRequest.Assumptions(Duration.ofSeconds(25), MINUTE, Timing.FAST);
        Report report = forecast(stepped, 3, slow, new Incident.Loss(MINUTE, withoutBalancerNode(stepped)));
        assertThat(report.activities())
                .extracting(Activity::subject)
                .startsWith("alarm unhealthy", "service default/web");
        assertThat(desired(report)).isEqualTo(5);
    }

    /** The forecast would otherwise end after three quiet minutes. */
    @Test
    void aScheduledActionRunsAtItsTime() {
        Report report = forecast(scheduled, 6, DEFAULT);
        assertThat(desired(report)).isEqualTo(5);
        assertThat(report.activities())
                .isNotEmpty()
                .allSatisfy(each -> assertThat(each.atSeconds()).isBetween(299L, 302L));
        assertThat(report.services().getFirst().incompleteSeconds()).isBetween(1L, 5L);
    }

    @ParameterizedTest
    @ValueSource(strings = {"web", "web=", "=60", "web=-1", "web=NaN", "web=1e9", "web=60@soon", "wep=60"})
    void anInvalidLoadIsRejected(String load) {
        assertThatThrownBy(() -> forecast(tracking, 1, DEFAULT, load(load, 0)))
                .isInstanceOf(InvalidForecastRequestException.class)
                .hasMessageContaining(load.equals("wep=60") ? "no service wep" : "is not a load");
    }
}
