package io.gantry.control.services.autoscaling.api;

import static io.gantry.control.services.autoscaling.api.Groups.GROUP;
import static io.gantry.control.services.autoscaling.api.Groups.INVALID;

import io.gantry.control.aws.ModelCopy;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.services.autoscaling.controller.GroupPolicy;
import io.gantry.control.services.autoscaling.core.AutoScalingState;
import io.gantry.control.services.autoscaling.core.StoredGroup;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.autoscaling.model.DeletePolicyRequest;
import software.amazon.awssdk.services.autoscaling.model.DescribePoliciesRequest;
import software.amazon.awssdk.services.autoscaling.model.DescribePoliciesResponse;
import software.amazon.awssdk.services.autoscaling.model.PutScalingPolicyRequest;
import software.amazon.awssdk.services.autoscaling.model.PutScalingPolicyResponse;
import software.amazon.awssdk.services.autoscaling.model.ScalingPolicy;

/** Serves the scaling policies of groups. */
public final class GroupPolicies {
    private static final int MAX_POLICIES = 50;

    private GroupPolicies() {}

    public static void declare(ServiceApi service) {
        service.write(PutScalingPolicyRequest.class, GroupPolicies::put)
                .on(GROUP)
                .rejects("PredictiveScalingConfiguration")
                .restricts(
                        "TargetTrackingConfiguration.PredefinedMetricSpecification.PredefinedMetricType",
                        "`ASGAverageCPUUtilization`")
                .withoutEffect("MinAdjustmentStep");
        service.writeVoid(DeletePolicyRequest.class, GroupPolicies::delete)
                .on(GROUP, (_, request) -> List.of(groupName(request)));
        service.read(DescribePoliciesRequest.class, GroupPolicies::describe).withoutEffect("IncludeManagedResources");
    }

    /** A request may name only the policy's ARN, which has the group's name. */
    private static String groupName(DeletePolicyRequest request) {
        return Objects.requireNonNullElse(
                request.autoScalingGroupName(),
                String.valueOf(request.policyName()).replaceFirst("^arn:.*?:autoScalingGroupName/([^:]*):.*", "$1"));
    }

    private static boolean isNamed(ScalingPolicy policy, String nameOrArn) {
        return nameOrArn.equals(policy.policyName()) || nameOrArn.equals(policy.policyARN());
    }

    private static SdkPojo put(RequestContext context, PutScalingPolicyRequest request) {
        StoredGroup stored = Groups.update(context, request.autoScalingGroupName(), group -> {
            ScalingPolicy policy = ModelCopy.into(
                            ScalingPolicy.builder()
                                    .policyType("SimpleScaling")
                                    .enabled(true)
                                    .alarms(List.of()),
                            request)
                    .autoScalingGroupName(group.name())
                    .policyARN(arn(group, request.policyName()))
                    .build();
            var _ = INVALID.parsing("", () -> new GroupPolicy(policy).validated());
            List<ScalingPolicy> all = Stream.concat(others(group, request.policyName()).stream(), Stream.of(policy))
                    .toList();
            Groups.LIMIT.unless(
                    all.size() <= MAX_POLICIES,
                    "A group can have at most %d scaling policies.".formatted(MAX_POLICIES));
            return group.withAutomation(group.automation().withPolicies(all));
        });
        return PutScalingPolicyResponse.builder()
                .policyARN(arn(stored, request.policyName()))
                .alarms(List.of())
                .build();
    }

    private static String arn(StoredGroup group, String name) {
        return group.spec().autoScalingGroupARN().replace(":autoScalingGroup:", ":scalingPolicy:")
                + ":policyName/"
                + name;
    }

    private static List<ScalingPolicy> others(StoredGroup group, String nameOrArn) {
        return group.automation().policies().stream()
                .filter(each -> !isNamed(each, nameOrArn))
                .toList();
    }

    private static void delete(RequestContext context, DeletePolicyRequest request) {
        Groups.update(
                context,
                groupName(request),
                group -> group.withAutomation(group.automation().withPolicies(others(group, request.policyName()))));
    }

    private static SdkPojo describe(RequestContext context, DescribePoliciesRequest request) {
        var policies = AutoScalingState.groups(context.state())
                .filter(group ->
                        request.autoScalingGroupName() == null || group.name().equals(request.autoScalingGroupName()))
                .flatMap(group -> group.automation().policies().stream())
                .filter(policy -> GroupReads.includes(request.policyTypes(), policy.policyType()))
                .filter(policy -> request.policyNames().isEmpty()
                        || request.policyNames().stream().anyMatch(name -> isNamed(policy, name)));
        var page = GroupReads.PAGING.page(request, policies, ScalingPolicy::policyARN);
        return DescribePoliciesResponse.builder()
                .scalingPolicies(page.rows())
                .nextToken(page.nextToken())
                .build();
    }
}
