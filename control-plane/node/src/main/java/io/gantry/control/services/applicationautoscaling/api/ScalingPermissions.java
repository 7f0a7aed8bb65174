package io.gantry.control.services.applicationautoscaling.api;

import io.gantry.control.aws.Permissions;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.applicationautoscaling.core.ScalingState;
import io.gantry.control.services.applicationautoscaling.core.TargetRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.applicationautoscaling.model.DeleteScalingPolicyRequest;
import software.amazon.awssdk.services.applicationautoscaling.model.DeleteScheduledActionRequest;
import software.amazon.awssdk.services.applicationautoscaling.model.DeregisterScalableTargetRequest;
import software.amazon.awssdk.services.applicationautoscaling.model.DescribeScalableTargetsRequest;
import software.amazon.awssdk.services.applicationautoscaling.model.DescribeScalingActivitiesRequest;
import software.amazon.awssdk.services.applicationautoscaling.model.DescribeScalingPoliciesRequest;
import software.amazon.awssdk.services.applicationautoscaling.model.DescribeScheduledActionsRequest;
import software.amazon.awssdk.services.applicationautoscaling.model.GetPredictiveScalingForecastRequest;
import software.amazon.awssdk.services.applicationautoscaling.model.ListTagsForResourceRequest;
import software.amazon.awssdk.services.applicationautoscaling.model.PutScalingPolicyRequest;
import software.amazon.awssdk.services.applicationautoscaling.model.PutScheduledActionRequest;
import software.amazon.awssdk.services.applicationautoscaling.model.RegisterScalableTargetRequest;
import software.amazon.awssdk.services.applicationautoscaling.model.TagResourceRequest;
import software.amazon.awssdk.services.applicationautoscaling.model.UntagResourceRequest;

/** Declares the permissions of Application Auto Scaling's operations. */
public final class ScalingPermissions {
    private ScalingPermissions() {}

    public static Permissions declare() {
        var all =
                new Permissions()
                        .withoutResource(
                                DescribeScalableTargetsRequest.class,
                                DescribeScalingActivitiesRequest.class,
                                DescribeScalingPoliciesRequest.class,
                                DescribeScheduledActionsRequest.class,
                                GetPredictiveScalingForecastRequest.class)
                        .all(RegisterScalableTargetRequest.class, ScalingPermissions::register);
        List.<Class<? extends SdkPojo>>of(
                        DeregisterScalableTargetRequest.class,
                        PutScalingPolicyRequest.class,
                        DeleteScalingPolicyRequest.class,
                        PutScheduledActionRequest.class,
                        DeleteScheduledActionRequest.class,
                        TagResourceRequest.class,
                        UntagResourceRequest.class,
                        ListTagsForResourceRequest.class)
                .forEach(type -> all.one(type, ScalingPermissions::onTarget));
        return all;
    }

    /** As on AWS, the caller must be allowed to update the service itself. */
    private static List<Permission> register(Scope scope, SdkPojo request) {
        String resourceId = RequestMembers.text(request, "ResourceId");
        String[] parts = resourceId.split("/", -1);
        String cluster = scope.arn("ecs", "cluster/" + parts[Math.min(1, parts.length - 1)]);
        var needed =
                new ArrayList<>(
                        RequestMembers.creating(
                                request,
                                onTarget(scope, request),
                                "application-autoscaling:TagResource"));
        needed.add(
                Permission.of("ecs:UpdateService", scope.arn("ecs", resourceId))
                        .with(Map.of("ecs:cluster", List.of(cluster))));
        return needed;
    }

    private static Permission onTarget(Scope scope, SdkPojo request) {
        String arn = RequestMembers.text(request, "ResourceARN");
        Resource<TargetRow> row =
                arn.isEmpty()
                        ? ScalingState.TARGETS.find(
                                scope.state(), RequestMembers.text(request, "ResourceId"))
                        : ScalingState.TARGETS.findByName(scope.state(), arn);
        Permission permission =
                row == null
                        ? scope.on(
                                arn.isEmpty()
                                        ? scope.arn("application-autoscaling", "scalable-target/*")
                                        : arn)
                        : scope.on(row.model().target().scalableTargetARN())
                                .withResourceTags(row.tags());
        return RequestMembers.withTagsOf(
                request,
                permission.with(
                        Map.of(
                                "application-autoscaling:service-namespace",
                                        RequestMembers.texts(request, "ServiceNamespace"),
                                "application-autoscaling:scalable-dimension",
                                        RequestMembers.texts(request, "ScalableDimension"))));
    }
}
