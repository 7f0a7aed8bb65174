package io.gantry.control.services.applicationautoscaling;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.control.TestNode;
import io.gantry.control.services.elb.core.BalancerAddresses;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.applicationautoscaling.ApplicationAutoScalingClient;
import software.amazon.awssdk.services.applicationautoscaling.model.ScalableTarget;
import software.amazon.awssdk.services.applicationautoscaling.model.TargetTrackingScalingPolicyConfiguration;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.ecs.model.ExpressGatewayScalingTarget;
import software.amazon.awssdk.services.elasticloadbalancingv2.ElasticLoadBalancingV2Client;

final class ExpressScalingTest {
    private static final String ROLE = "arn:aws:iam::123456789012:role/r";
    private static final String ARN = "arn:aws:ecs:us-east-1:123456789012:service/shop/web";

    private final TestNode node = new TestNode();
    private final EcsClient ecs = node.client(EcsClient.builder());
    private final ApplicationAutoScalingClient scaling = node.client(ApplicationAutoScalingClient.builder());

    private void create(Consumer<ExpressGatewayScalingTarget.Builder> target) {
        ecs.createCluster(r -> r.clusterName("shop"));
        ecs.createExpressGatewayService(r -> r.cluster("shop")
                .serviceName("web")
                .infrastructureRoleArn(ROLE)
                .executionRoleArn(ROLE)
                .primaryContainer(c -> c.image("web"))
                .scalingTarget(target));
    }

    private ExpressGatewayScalingTarget update(Consumer<ExpressGatewayScalingTarget.Builder> target) {
        return ecs.updateExpressGatewayService(r -> r.serviceArn(ARN).scalingTarget(target))
                .service()
                .targetConfiguration()
                .scalingTarget();
    }

    private List<ScalableTarget> targets() {
        return scaling.describeScalableTargets(r -> r.serviceNamespace("ecs")).scalableTargets();
    }

    private TargetTrackingScalingPolicyConfiguration policy() {
        var policies =
                scaling.describeScalingPolicies(r -> r.serviceNamespace("ecs")).scalingPolicies();
        assertThat(policies).hasSize(1);
        return policies.getFirst().targetTrackingScalingPolicyConfiguration();
    }

    private int desired() {
        return ecs.describeServices(r -> r.cluster("shop").services("web"))
                .services()
                .getFirst()
                .desiredCount();
    }

    @Test
    void theTargetAndPolicyFollowTheService() {
        create(s -> s.minTaskCount(2).maxTaskCount(5));
        assertThat(desired()).isEqualTo(2);
        assertThat(targets())
                .singleElement()
                .returns("service/shop/web", ScalableTarget::resourceId)
                .returns(2, ScalableTarget::minCapacity)
                .returns(5, ScalableTarget::maxCapacity);
        assertThat(policy().targetValue()).isEqualTo(60);
        assertThat(policy().predefinedMetricSpecification().predefinedMetricTypeAsString())
                .isEqualTo("ECSServiceAverageCPUUtilization");

        var updated = update(
                s -> s.minTaskCount(3).autoScalingMetric("AVERAGE_MEMORY").autoScalingTargetValue(40));
        assertThat(updated.maxTaskCount()).isEqualTo(5);
        assertThat(desired()).isEqualTo(3);
        assertThat(targets().getFirst().minCapacity()).isEqualTo(3);
        assertThat(policy().targetValue()).isEqualTo(40);
        assertThat(policy().predefinedMetricSpecification().predefinedMetricTypeAsString())
                .isEqualTo("ECSServiceAverageMemoryUtilization");

        ecs.deleteExpressGatewayService(r -> r.serviceArn(ARN));
        assertThat(targets()).isEmpty();
        node.time.advance(Duration.ofMinutes(1));
        create(_ -> {});
        assertThat(update(_ -> {}).maxTaskCount()).isEqualTo(1);
    }

    @Test
    void aFixedCountHasNoTarget() {
        create(s -> s.minTaskCount(2));
        assertThat(targets()).isEmpty();
        assertThat(update(s -> s.maxTaskCount(4)).minTaskCount()).isEqualTo(2);
        assertThat(targets()).hasSize(1);
        update(s -> s.minTaskCount(4));
        assertThat(targets()).isEmpty();
        assertThat(desired()).isEqualTo(4);
    }

    @Test
    void requestsAreCountedAtTheServicesTargetGroup() {
        node.submit(new BalancerAddresses.SetRanges(List.of("192.0.2.8/30")));
        create(s -> s.autoScalingMetric("REQUEST_COUNT_PER_TARGET"));
        var elb = node.client(ElasticLoadBalancingV2Client.builder());
        String[] label =
                policy().predefinedMetricSpecification().resourceLabel().split("/(?=targetgroup/)", -1);
        assertThat(elb.describeLoadBalancers().loadBalancers().getFirst().loadBalancerArn())
                .endsWith(":loadbalancer/" + label[0]);
        assertThat(elb.describeTargetGroups().targetGroups().getFirst().targetGroupArn())
                .endsWith(":" + label[1]);
        assertThat(targets().getFirst().maxCapacity()).isEqualTo(20);
    }

    @Test
    void anInvalidTargetChangesNothing() {
        create(s -> s.maxTaskCount(3));
        List<ScalableTarget> before = targets();
        Map.<String, Consumer<ExpressGatewayScalingTarget.Builder>>of(
                        "has 4 and 3", s -> s.minTaskCount(4),
                        "has 1 and 5001", s -> s.maxTaskCount(5001),
                        "at least 1", s -> s.autoScalingTargetValue(0),
                        "AVERAGE_CPU", s -> s.autoScalingMetric("CPU"),
                        "needs a load balancer", s -> s.autoScalingMetric("REQUEST_COUNT_PER_TARGET"))
                .forEach((message, target) ->
                        assertThatThrownBy(() -> update(target)).hasMessageContaining(message));
        assertThat(targets()).hasSize(1).isEqualTo(before);
        assertThat(desired()).isEqualTo(1);
    }
}
