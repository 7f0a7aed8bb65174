package io.gantry.control.services.applicationautoscaling.core;

import io.gantry.control.kernel.state.AccountRegion;
import java.time.Instant;
import java.util.UUID;
import software.amazon.awssdk.services.applicationautoscaling.model.PolicyType;
import software.amazon.awssdk.services.applicationautoscaling.model.ScalableDimension;
import software.amazon.awssdk.services.applicationautoscaling.model.ScalableTarget;
import software.amazon.awssdk.services.applicationautoscaling.model.ScalingPolicy;
import software.amazon.awssdk.services.applicationautoscaling.model.ServiceNamespace;

/** Builds new targets and policies with their generated members. */
public final class ScalingModels {
    private static final String SERVICE_LINKED_ROLE =
            ":role/aws-service-role/ecs.application-autoscaling.amazonaws.com/AWSServiceRoleForApplicationAutoScaling_ECSService";

    private ScalingModels() {}

    public static ScalableTarget target(AccountRegion region, String resourceId, UUID id, Instant now) {
        return ScalableTarget.builder()
                .serviceNamespace(ServiceNamespace.ECS)
                .resourceId(resourceId)
                .scalableDimension(ScalableDimension.ECS_SERVICE_DESIRED_COUNT)
                .scalableTargetARN("arn:aws:application-autoscaling:%s:%s:scalable-target/0ec5%s"
                        .formatted(
                                region.region(), region.account(), id.toString().replace("-", "")))
                .roleARN("arn:aws:iam::" + region.account() + SERVICE_LINKED_ROLE)
                .creationTime(now)
                .suspendedState(s -> s.dynamicScalingInSuspended(false)
                        .dynamicScalingOutSuspended(false)
                        .scheduledScalingSuspended(false))
                .build();
    }

    public static ScalingPolicy policy(AccountRegion region, String resourceId, String name, UUID id, Instant now) {
        return ScalingPolicy.builder()
                .policyARN("arn:aws:autoscaling:%s:%s:scalingPolicy:%s:resource/ecs/%s:policyName/%s"
                        .formatted(region.region(), region.account(), id, resourceId, name))
                .policyName(name)
                .policyType(PolicyType.STEP_SCALING)
                .serviceNamespace(ServiceNamespace.ECS)
                .resourceId(resourceId)
                .scalableDimension(ScalableDimension.ECS_SERVICE_DESIRED_COUNT)
                .creationTime(now)
                .build();
    }
}
