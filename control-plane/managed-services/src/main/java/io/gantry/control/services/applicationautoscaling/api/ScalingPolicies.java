package io.gantry.control.services.applicationautoscaling.api;

import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.services.applicationautoscaling.controller.MetricReader;
import io.gantry.control.services.applicationautoscaling.core.ScalingModels;
import io.gantry.control.services.applicationautoscaling.core.ScalingState;
import io.gantry.control.services.applicationautoscaling.core.TargetRow;
import io.gantry.control.services.cloudwatch.alarm.core.Alarms;
import java.util.List;
import java.util.Objects;
import software.amazon.awssdk.services.applicationautoscaling.model.Alarm;
import software.amazon.awssdk.services.applicationautoscaling.model.DeleteScalingPolicyRequest;
import software.amazon.awssdk.services.applicationautoscaling.model.DescribeScalingPoliciesRequest;
import software.amazon.awssdk.services.applicationautoscaling.model.DescribeScalingPoliciesResponse;
import software.amazon.awssdk.services.applicationautoscaling.model.PutScalingPolicyRequest;
import software.amazon.awssdk.services.applicationautoscaling.model.PutScalingPolicyResponse;
import software.amazon.awssdk.services.applicationautoscaling.model.ScalingPolicy;

/** The operations on scaling policies. */
public final class ScalingPolicies {
    private static final int MAX_POLICIES = 50;

    private ScalingPolicies() {}

    public static void declare(ServiceApi service) {
        ScalableTargets.onTarget(service.write(PutScalingPolicyRequest.class, ScalingPolicies::put))
                .withoutEffect("TargetTrackingScalingPolicyConfiguration.CustomizedMetricSpecification.Unit");
        ScalableTargets.onTarget(service.writeVoid(DeleteScalingPolicyRequest.class, ScalingPolicies::delete));
        service.read(DescribeScalingPoliciesRequest.class, ScalingPolicies::describe);
    }

    private static void delete(RequestContext context, DeleteScalingPolicyRequest request) {
        String id = ScalingState.id(ScalingRequests.resourceId(request), request.policyName());
        context.resources(ScalingState.POLICIES).delete(id);
    }

    private static PutScalingPolicyResponse put(RequestContext context, PutScalingPolicyRequest request) {
        TargetRow target = ScalingRequests.target(context, request);
        var reader = new MetricReader(context.node(), context.region(), target.service());
        ScalingPolicy stored = ScalingRequests.put(
                context, ScalingState.POLICIES, request.resourceId(), request.policyName(), MAX_POLICIES, old -> {
                    ScalingPolicy policy = updated(old.orElseGet(() -> create(context, request)), request);
                    PolicyValidator.validate(policy, reader);
                    return policy;
                });
        return PutScalingPolicyResponse.builder()
                .policyARN(stored.policyARN())
                .alarms(alarms(context, stored))
                .build();
    }

    private static ScalingPolicy create(RequestContext context, PutScalingPolicyRequest request) {
        return ScalingModels.policy(
                context.region(),
                request.resourceId(),
                request.policyName(),
                context.node().ids().uuid(),
                ScalingRequests.now(context));
    }

    /** A request without a configuration keeps the stored one. */
    private static ScalingPolicy updated(ScalingPolicy old, PutScalingPolicyRequest request) {
        ScalingPolicy.Builder policy = old.toBuilder()
                .policyType(Objects.requireNonNullElse(request.policyTypeAsString(), old.policyTypeAsString()));
        if (request.stepScalingPolicyConfiguration() != null
                || request.targetTrackingScalingPolicyConfiguration() != null
                || request.predictiveScalingPolicyConfiguration() != null) {
            policy.stepScalingPolicyConfiguration(request.stepScalingPolicyConfiguration())
                    .targetTrackingScalingPolicyConfiguration(request.targetTrackingScalingPolicyConfiguration())
                    .predictiveScalingPolicyConfiguration(request.predictiveScalingPolicyConfiguration());
        }
        return policy.build();
    }

    private static DescribeScalingPoliciesResponse describe(
            RequestContext context, DescribeScalingPoliciesRequest request) {
        var page = ScalingRequests.page(
                context, request, ScalingState.POLICIES, request.policyNames(), ScalingPolicy::policyName);
        return DescribeScalingPoliciesResponse.builder()
                .scalingPolicies(page.rows().stream()
                        .map(row -> row.model().toBuilder()
                                .alarms(alarms(context, row.model()))
                                .build())
                        .toList())
                .nextToken(page.nextToken())
                .build();
    }

    private static List<Alarm> alarms(RequestContext context, ScalingPolicy policy) {
        return Alarms.naming(context.state(), policy.policyARN()).stream()
                .map(alarm -> Alarm.builder()
                        .alarmName(alarm.name())
                        .alarmARN(alarm.arn())
                        .build())
                .toList();
    }
}
