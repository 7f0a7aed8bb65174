package io.gantry.control.services.cloudformation.types;

import io.gantry.control.services.cloudformation.resource.Properties;
import io.gantry.control.services.cloudformation.resource.ResourceContext;
import io.gantry.control.services.cloudformation.resource.ResourceException;
import io.gantry.control.services.cloudformation.resource.ResourceHandler;
import io.gantry.control.services.cloudformation.resource.Upserts;
import java.util.List;
import java.util.stream.Collectors;
import software.amazon.awssdk.services.applicationautoscaling.model.DeleteScalingPolicyRequest;
import software.amazon.awssdk.services.applicationautoscaling.model.DeleteScheduledActionRequest;
import software.amazon.awssdk.services.applicationautoscaling.model.DeregisterScalableTargetRequest;
import software.amazon.awssdk.services.applicationautoscaling.model.DescribeScalableTargetsRequest;
import software.amazon.awssdk.services.applicationautoscaling.model.DescribeScalableTargetsResponse;
import software.amazon.awssdk.services.applicationautoscaling.model.DescribeScalingPoliciesRequest;
import software.amazon.awssdk.services.applicationautoscaling.model.DescribeScalingPoliciesResponse;
import software.amazon.awssdk.services.applicationautoscaling.model.PutScalingPolicyRequest;
import software.amazon.awssdk.services.applicationautoscaling.model.PutScalingPolicyResponse;
import software.amazon.awssdk.services.applicationautoscaling.model.PutScheduledActionRequest;
import software.amazon.awssdk.services.applicationautoscaling.model.RegisterScalableTargetRequest;
import software.amazon.awssdk.services.applicationautoscaling.model.SuspendedState;

/** The resource types of Application Auto Scaling. */
final class ApplicationScalingTypes {
    private static final String GONE = "ObjectNotFoundException";

    /** The parts of a scalable target's id, in its order. */
    private static final List<String> TARGET = List.of("ResourceId", "ScalableDimension", "ServiceNamespace");

    private ApplicationScalingTypes() {}

    static List<ResourceHandler> all() {
        return List.of(scalableTarget(), scalingPolicy());
    }

    private static ResourceHandler scalableTarget() {
        return ResourceHandler.of("AWS::ApplicationAutoScaling::ScalableTarget")
                .model(RegisterScalableTargetRequest::builder)
                .properties("ScheduledActions")
                .create(context -> {
                    Properties properties = context.properties();
                    String id = TARGET.stream().map(properties::required).collect(Collectors.joining("|"));
                    context.setAttribute("Id", id);
                    var request = context.request(DescribeScalableTargetsRequest.builder())
                            .resourceIds(properties.required("ResourceId"));
                    return Upserts.requireNew(
                            id,
                            !context.call(request, DescribeScalableTargetsResponse.class)
                                    .scalableTargets()
                                    .isEmpty());
                })
                .configure(ApplicationScalingTypes::configureTarget)
                .delete(context -> context.call(context.request(DeregisterScalableTargetRequest.builder())), GONE)
                .build();
    }

    private static void configureTarget(ResourceContext context) {
        var request = context.request(RegisterScalableTargetRequest.builder());
        if (context.changed("SuspendedState")) {
            var active = SuspendedState.builder()
                    .dynamicScalingInSuspended(false)
                    .dynamicScalingOutSuspended(false)
                    .scheduledScalingSuspended(false);
            request.suspendedState(
                    context.properties().object("SuspendedState").into(active).build());
        }
        context.call(request);
        List<Properties> before = context.previous().objects("ScheduledActions");
        List<Properties> after = context.properties().objects("ScheduledActions");
        // A changed action is deleted too, because PutScheduledAction keeps omitted members.
        before.stream()
                .filter(action -> !after.contains(action))
                .forEach(action -> context.callIgnoring(
                        action.into(context.request(DeleteScheduledActionRequest.builder())), GONE));
        after.stream()
                .filter(action -> !before.contains(action))
                .forEach(action -> context.call(action.into(context.request(PutScheduledActionRequest.builder()))));
    }

    private static ResourceHandler scalingPolicy() {
        return ResourceHandler.of("AWS::ApplicationAutoScaling::ScalingPolicy")
                .model(PutScalingPolicyRequest::builder)
                .properties("ScalingTargetId")
                .normalize(ApplicationScalingTypes::withTarget)
                .create(context -> {
                    String name = context.properties().required("PolicyName");
                    if (!TARGET.stream().allMatch(context.properties()::has)) {
                        throw new ResourceException(
                                "Specify the Ref of a scalable target as ScalingTargetId, or ResourceId, ScalableDimension and ServiceNamespace.");
                    }
                    var request = context.request(DescribeScalingPoliciesRequest.builder())
                            .policyNames(name);
                    return Upserts.requireNew(
                            name,
                            !context.call(request, DescribeScalingPoliciesResponse.class)
                                    .scalingPolicies()
                                    .isEmpty());
                })
                .configure(context -> {
                    context.setId(context.call(
                                    context.request(PutScalingPolicyRequest.builder()), PutScalingPolicyResponse.class)
                            .policyARN());
                    context.setAttribute("Arn", context.id());
                })
                .delete(context -> context.call(context.request(DeleteScalingPolicyRequest.builder())), GONE)
                .build();
    }

    private static Properties withTarget(Properties policy) {
        String[] parts = policy.text("ScalingTargetId", "").split("\\|", -1);
        Properties result = policy;
        for (int index = 0; parts.length == TARGET.size() && index < parts.length; index++) {
            result = result.with(TARGET.get(index), parts[index]);
        }
        return result;
    }
}
