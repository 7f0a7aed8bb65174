package io.gantry.control.services.applicationautoscaling;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.control.TestNode;
import io.gantry.control.aws.metric.MetricId;
import io.gantry.control.aws.metric.Statistics;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.services.applicationautoscaling.core.ActionRow;
import io.gantry.control.services.applicationautoscaling.core.ScalingCommands;
import io.gantry.control.services.applicationautoscaling.core.ScalingState;
import io.gantry.control.services.applicationautoscaling.core.decision.Timing;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.applicationautoscaling.ApplicationAutoScalingClient;
import software.amazon.awssdk.services.applicationautoscaling.model.ObjectNotFoundException;
import software.amazon.awssdk.services.applicationautoscaling.model.PredictiveScalingMetricSpecification;
import software.amazon.awssdk.services.applicationautoscaling.model.PutScalingPolicyRequest;
import software.amazon.awssdk.services.applicationautoscaling.model.RegisterScalableTargetRequest;
import software.amazon.awssdk.services.applicationautoscaling.model.ScalingActivity;
import software.amazon.awssdk.services.applicationautoscaling.model.ScheduledAction;
import software.amazon.awssdk.services.applicationautoscaling.model.StepAdjustment;
import software.amazon.awssdk.services.applicationautoscaling.model.TargetTrackingMetricDataQuery;
import software.amazon.awssdk.services.applicationautoscaling.model.TargetTrackingScalingPolicyConfiguration;
import software.amazon.awssdk.services.applicationautoscaling.model.ValidationException;
import software.amazon.awssdk.services.cloudwatch.model.StandardUnit;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;

final class ScalingApiTest {
    private static final String ID = "service/shop/web";
    private static final String DIMENSION = "ecs:service:DesiredCount";

    private TestNode node;
    private EcsClient ecs;
    private ApplicationAutoScalingClient scaling;

    private void use(TestNode next) {
        node = next;
        ecs = node.client(EcsClient.builder());
        scaling = node.client(ApplicationAutoScalingClient.builder());
    }

    @BeforeEach
    void createService() {
        use(new TestNode());
        ecs.createCluster(r -> r.clusterName("shop"));
        ecs.registerTaskDefinition(r -> r.family("web")
                .containerDefinitions(ContainerDefinition.builder()
                        .name("web")
                        .image("web")
                        .memory(32)
                        .build()));
        ecs.createService(
                r -> r.cluster("shop").serviceName("web").taskDefinition("web").desiredCount(0));
    }

    private String register(Consumer<RegisterScalableTargetRequest.Builder> more) {
        return scaling.registerScalableTarget(r ->
                        more.accept(r.serviceNamespace("ecs").resourceId(ID).scalableDimension(DIMENSION)))
                .scalableTargetARN();
    }

    private void put(Consumer<PutScalingPolicyRequest.Builder> more) {
        scaling.putScalingPolicy(r -> more.accept(r.serviceNamespace("ecs")
                .resourceId(ID)
                .scalableDimension(DIMENSION)
                .policyName("p")));
    }

    private void track(Consumer<TargetTrackingScalingPolicyConfiguration.Builder> configuration) {
        put(r -> r.policyType("TargetTrackingScaling").targetTrackingScalingPolicyConfiguration(configuration));
    }

    private void schedule(String expression, String zone, int min) {
        scaling.putScheduledAction(r -> r.serviceNamespace("ecs")
                .resourceId(ID)
                .scalableDimension(DIMENSION)
                .scheduledActionName("a")
                .schedule(expression)
                .timezone(zone)
                .scalableTargetAction(a -> a.minCapacity(min)));
    }

    private int desired() {
        return ecs.describeServices(r -> r.cluster("shop").services("web"))
                .services()
                .getFirst()
                .desiredCount();
    }

    private List<String> activities() {
        return scaling
                .describeScalingActivitiesPaginator(
                        r -> r.serviceNamespace("ecs").resourceId(ID).maxResults(1))
                .scalingActivities()
                .stream()
                .map(ScalingActivity::description)
                .toList();
    }

    private void record(MetricId id, long atMillis, double value) {
        node.context
                .metrics()
                .record(
                        node.context.replica().state().realm().home(),
                        id,
                        StandardUnit.NONE,
                        atMillis,
                        Statistics.of(value));
    }

    @Test
    void aTargetKeepsItsServiceInRangeAndIsDeletedWithIt() {
        String arn = register(r -> r.minCapacity(2).maxCapacity(5).tags(Map.of("team", "a")));
        assertThat(desired()).isEqualTo(2);
        assertThat(register(r -> r.minCapacity(0).maxCapacity(1))).isEqualTo(arn);
        assertThat(activities()).containsExactly("Setting desired count to 1.", "Setting desired count to 2.");
        assertThat(scaling.listTagsForResource(r -> r.resourceARN(arn)).tags()).isEqualTo(Map.of("team", "a"));
        track(c -> c.targetValue(50.0)
                .predefinedMetricSpecification(m -> m.predefinedMetricType("ECSServiceAverageCPUUtilization")));
        schedule("rate(1 day)", null, 1);

        ecs.deleteService(r -> r.cluster("shop").service("web").force(true));
        assertThat(scaling.describeScalableTargets(r -> r.serviceNamespace("ecs"))
                        .scalableTargets())
                .isEmpty();
        assertThat(scaling.describeScalingPolicies(r -> r.serviceNamespace("ecs"))
                        .scalingPolicies())
                .isEmpty();
        assertThat(scaling.describeScheduledActions(r -> r.serviceNamespace("ecs"))
                        .scheduledActions())
                .isEmpty();
        assertThatThrownBy(() -> register(r -> r.minCapacity(0).maxCapacity(1))).hasMessageContaining("doesn't exist");
    }

    @Test
    void anUnknownTimingIsRejected() {
        String arn = register(r -> r.minCapacity(0).maxCapacity(5));
        Map<String, String> tags = Map.of(Timing.TAG, "slow");
        assertThatThrownBy(() -> register(r -> r.tags(tags))).hasMessageContaining("fast or aws");
        assertThatThrownBy(() -> scaling.tagResource(r -> r.resourceARN(arn).tags(tags)))
                .hasMessageContaining("fast or aws");
    }

    @Test
    void invalidRequestsNameTheirCause() {
        assertThatThrownBy(() -> schedule("rate(1 day)", null, 1)).isInstanceOf(ObjectNotFoundException.class);
        assertThatThrownBy(() -> register(r -> r.minCapacity(2).maxCapacity(1)))
                .isInstanceOf(ValidationException.class);
        register(r -> r.minCapacity(0).maxCapacity(5));
        assertThatThrownBy(() -> schedule("rate(1 day)", "Mars/Base", 1)).hasMessageContaining("time zone");
        assertThatThrownBy(() -> track(c -> c.targetValue(5.0)
                        .predefinedMetricSpecification(m -> m.predefinedMetricType("ALBRequestCountPerTarget"))))
                .hasMessageContaining("ResourceLabel");
        var promql = TargetTrackingMetricDataQuery.builder()
                .id("q")
                .expression("PROMQL('up')")
                .build();
        assertThatThrownBy(() -> track(c -> c.targetValue(5.0).customizedMetricSpecification(m -> m.metrics(promql))))
                .hasMessageContaining("prometheus-url");
        var step = StepAdjustment.builder()
                .metricIntervalLowerBound(0.0)
                .scalingAdjustment(1)
                .build();
        assertThatThrownBy(() -> put(r -> r.stepScalingPolicyConfiguration(
                        c -> c.adjustmentType("ChangeInCapacity").stepAdjustments(step, step))))
                .hasMessageContaining("overlap");
    }

    @Test
    void aScheduledActionRunsOnceInItsTimeZoneAfterARestore() throws Exception {
        register(r -> r.minCapacity(0).maxCapacity(5));
        var inTokyo = LocalDateTime.ofEpochSecond(node.time.nowMillis() / 1_000 + 60, 0, ZoneOffset.ofHours(9));
        schedule("at(" + inTokyo + ")", "Asia/Tokyo", 3);
        use(node.restored());
        node.time.advance(Duration.ofSeconds(50));
        assertThat(desired()).isZero();
        node.time.advance(Duration.ofSeconds(30));
        assertThat(activities())
                .containsExactly("Setting desired count to 3.", "Setting min capacity to 3 and max capacity to 5");
    }

    @Test
    void aRepeatedDecisionTakesEffectOnce() {
        register(r -> r.minCapacity(0).maxCapacity(5));
        long version =
                ScalingState.TARGETS.find(node.context.replica().state(), ID).version();
        var scale = new ScalingCommands.Scale(ID, version, 0, 2, "p", "a test", "id");
        node.submit(scale);
        ecs.updateService(r -> r.cluster("shop").service("web").desiredCount(0));
        assertThat(node.submit(scale)).isInstanceOf(Reply.Rejected.class);
        assertThat(activities()).containsExactly("Setting desired count to 2.");
    }

    @Test
    void metricMathStartsTheFirstTaskUnlessScaleOutIsSuspended() {
        register(r -> r.minCapacity(0).maxCapacity(5).suspendedState(s -> s.dynamicScalingOutSuspended(true)));
        track(c -> c.targetValue(10.0)
                .customizedMetricSpecification(m -> m.metrics(
                        TargetTrackingMetricDataQuery.builder()
                                .id("m")
                                .returnData(false)
                                .metricStat(s -> s.stat("Average")
                                        .metric(x -> x.namespace("Shop").metricName("Backlog")))
                                .build(),
                        TargetTrackingMetricDataQuery.builder()
                                .id("e")
                                .expression("m * 2")
                                .build())));
        for (int i = 0; i < 4; i++) {
            record(MetricId.of("Shop", "Backlog"), node.time.nowMillis(), 8);
            node.time.advance(Duration.ofSeconds(5));
        }
        assertThat(desired()).isZero();
        register(r -> r.suspendedState(s -> s.dynamicScalingOutSuspended(false)));
        node.time.advance(Duration.ofSeconds(2));
        assertThat(desired()).isEqualTo(1);
    }

    @Test
    @Tag("slow")
    void yesterdaysLoadIsForecastAndRaisesTheCount() {
        for (int minute = 1; minute <= 26 * 60; minute++) {
            for (int task = 0; task < 2; task++) {
                record(
                        MetricId.of("AWS/ECS", "CPUUtilization", "ClusterName", "shop", "ServiceName", "web"),
                        node.time.nowMillis(),
                        90);
            }
            node.time.advance(Duration.ofMinutes(1));
        }
        register(r -> r.minCapacity(0).maxCapacity(9));
        put(r -> r.policyType("PredictiveScaling")
                .predictiveScalingPolicyConfiguration(c -> c.mode("ForecastAndScale")
                        .metricSpecifications(PredictiveScalingMetricSpecification.builder()
                                .targetValue(50.0)
                                .predefinedMetricPairSpecification(
                                        m -> m.predefinedMetricType("ECSServiceCPUUtilization"))
                                .build())));
        Instant now = Instant.ofEpochMilli(node.time.nowMillis());
        var forecast = scaling.getPredictiveScalingForecast(r -> r.serviceNamespace("ecs")
                .resourceId(ID)
                .scalableDimension(DIMENSION)
                .policyName("p")
                .startTime(now)
                .endTime(now.plusSeconds(3 * 3_600)));
        assertThat(forecast.loadForecast().getFirst().values()).containsExactly(180.0, 180.0, 180.0);
        assertThat(forecast.capacityForecast().values()).containsExactly(4.0, 4.0, 4.0);
        node.time.advance(Duration.ofSeconds(3));
        assertThat(desired()).isEqualTo(4);
    }

    @Test
    void aRecurringActionFirstRunsAtItsStartTime() {
        long hour = 3_600_000;
        var action = ScheduledAction.builder().startTime(Instant.ofEpochMilli(2 * hour));
        var daily = action.schedule("cron(0 5 * * ? *)").build();

        ActionRow row = ActionRow.first(daily, hour);
        assertThat(row.dueMillis()).isEqualTo(2 * hour);
        assertThat(row.after(2 * hour).dueMillis()).isEqualTo(5 * hour);
        assertThat(ActionRow.first(daily, 3 * hour).dueMillis()).isEqualTo(5 * hour);
        assertThat(ActionRow.first(action.schedule("at(1970-01-01T04:00:00)").build(), hour)
                        .dueMillis())
                .isEqualTo(4 * hour);
    }
}
