package io.gantry.control.services.cloudformation.types.autoscaling;

import io.gantry.control.services.cloudformation.resource.Properties;
import io.gantry.control.services.cloudformation.resource.ResourceContext;
import io.gantry.control.services.cloudformation.resource.ResourceHandler;
import io.gantry.control.services.cloudformation.resource.Upserts;
import software.amazon.awssdk.services.autoscaling.model.AttachLoadBalancerTargetGroupsRequest;
import software.amazon.awssdk.services.autoscaling.model.DeleteLifecycleHookRequest;
import software.amazon.awssdk.services.autoscaling.model.DeletePolicyRequest;
import software.amazon.awssdk.services.autoscaling.model.DescribeLifecycleHooksRequest;
import software.amazon.awssdk.services.autoscaling.model.DescribeLifecycleHooksResponse;
import software.amazon.awssdk.services.autoscaling.model.DetachLoadBalancerTargetGroupsRequest;
import software.amazon.awssdk.services.autoscaling.model.DisableMetricsCollectionRequest;
import software.amazon.awssdk.services.autoscaling.model.EnableMetricsCollectionRequest;
import software.amazon.awssdk.services.autoscaling.model.PutLifecycleHookRequest;
import software.amazon.awssdk.services.autoscaling.model.PutScalingPolicyRequest;
import software.amazon.awssdk.services.autoscaling.model.PutScalingPolicyResponse;

/** Declares the hooks and policies of groups, and applies a group's properties that have operations of their own. */
final class GroupAutomationTypes {
    static final String HOOKS = "LifecycleHookSpecificationList";
    static final String METRICS = "MetricsCollection";
    static final String TARGET_GROUPS = "TargetGroupARNs";

    private static final String NOT_FOUND = "ValidationError";
    private static final int MAX_NAME_LENGTH = 255;

    private GroupAutomationTypes() {}

    static ResourceHandler hook() {
        return ResourceHandler.of("AWS::AutoScaling::LifecycleHook")
                .model(PutLifecycleHookRequest::builder)
                .name("LifecycleHookName", MAX_NAME_LENGTH)
                .create(context -> {
                    String name = context.properties().required("LifecycleHookName");
                    return Upserts.requireNew(name, hookExists(context, name));
                })
                .configure(GroupAutomationTypes::putHook)
                .delete(context -> context.call(context.request(DeleteLifecycleHookRequest.builder())), NOT_FOUND)
                .build();
    }

    private static void putHook(ResourceContext context) {
        Properties hook = context.providers().isUnused(context.stack().logicalId())
                ? context.properties().without("NotificationTargetARN", "RoleARN")
                : context.properties();
        context.call(hook.into(
                PutLifecycleHookRequest.builder().heartbeatTimeout(3_600).defaultResult("ABANDON")));
    }

    private static boolean hookExists(ResourceContext context, String name) {
        return !context.call(
                        context.request(DescribeLifecycleHooksRequest.builder()).lifecycleHookNames(name),
                        DescribeLifecycleHooksResponse.class)
                .lifecycleHooks()
                .isEmpty();
    }

    static ResourceHandler policy() {
        return ResourceHandler.of("AWS::AutoScaling::ScalingPolicy")
                .model(PutScalingPolicyRequest::builder)
                .create(context -> {
                    context.setAttribute("PolicyName", context.generatedName(MAX_NAME_LENGTH));
                    return context.identifiedBy("Arn", putPolicy(context));
                })
                .configure(context -> {
                    if (context.isUpdate()) {
                        putPolicy(context);
                    }
                })
                .delete(
                        context -> context.call(
                                context.request(DeletePolicyRequest.builder()).policyName(context.id())),
                        NOT_FOUND)
                .build();
    }

    private static String putPolicy(ResourceContext context) {
        return context.call(
                        context.request(PutScalingPolicyRequest.builder()).policyName(context.attribute("PolicyName")),
                        PutScalingPolicyResponse.class)
                .policyARN();
    }

    static void configure(ResourceContext context) {
        String group = context.id();
        if (context.changed(METRICS)) {
            if (context.isUpdate()) {
                context.call(DisableMetricsCollectionRequest.builder().autoScalingGroupName(group));
            }
            context.properties()
                    .objects(METRICS)
                    .forEach(each -> context.call(
                            each.into(EnableMetricsCollectionRequest.builder()).autoScalingGroupName(group)));
        }
        if (!context.isUpdate()) {
            return;
        }
        context.updateList(
                TARGET_GROUPS,
                arn -> context.call(AttachLoadBalancerTargetGroupsRequest.builder()
                        .autoScalingGroupName(group)
                        .targetGroupARNs(arn)),
                arn -> context.call(DetachLoadBalancerTargetGroupsRequest.builder()
                        .autoScalingGroupName(group)
                        .targetGroupARNs(arn)));
        if (context.changed(HOOKS)) {
            context.previous()
                    .objects(HOOKS)
                    .forEach(each -> context.callIgnoring(
                            each.into(DeleteLifecycleHookRequest.builder()).autoScalingGroupName(group), NOT_FOUND));
            context.properties()
                    .objects(HOOKS)
                    .forEach(each -> context.call(
                            each.into(PutLifecycleHookRequest.builder()).autoScalingGroupName(group)));
        }
    }
}
