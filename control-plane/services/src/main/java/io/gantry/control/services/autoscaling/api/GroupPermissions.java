package io.gantry.control.services.autoscaling.api;

import static io.gantry.control.services.autoscaling.core.AutoScalingState.GROUPS;

import io.gantry.control.aws.Permissions;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.autoscaling.core.StoredGroup;
import io.gantry.control.services.ec2.core.LaunchTemplateRows;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.autoscaling.model.CreateAutoScalingGroupRequest;
import software.amazon.awssdk.services.autoscaling.model.CreateOrUpdateTagsRequest;
import software.amazon.awssdk.services.autoscaling.model.DeleteAutoScalingGroupRequest;
import software.amazon.awssdk.services.autoscaling.model.DeleteTagsRequest;
import software.amazon.awssdk.services.autoscaling.model.DescribeAutoScalingGroupsRequest;
import software.amazon.awssdk.services.autoscaling.model.DescribeAutoScalingInstancesRequest;
import software.amazon.awssdk.services.autoscaling.model.DescribeScalingActivitiesRequest;
import software.amazon.awssdk.services.autoscaling.model.DescribeTagsRequest;
import software.amazon.awssdk.services.autoscaling.model.LaunchTemplateSpecification;
import software.amazon.awssdk.services.autoscaling.model.MixedInstancesPolicy;
import software.amazon.awssdk.services.autoscaling.model.ResumeProcessesRequest;
import software.amazon.awssdk.services.autoscaling.model.SetDesiredCapacityRequest;
import software.amazon.awssdk.services.autoscaling.model.SetInstanceProtectionRequest;
import software.amazon.awssdk.services.autoscaling.model.SuspendProcessesRequest;
import software.amazon.awssdk.services.autoscaling.model.TerminateInstanceInAutoScalingGroupRequest;
import software.amazon.awssdk.services.autoscaling.model.UpdateAutoScalingGroupRequest;

/** Declares the actions and resources of EC2 Auto Scaling. */
public final class GroupPermissions {
    private GroupPermissions() {}

    public static Permissions declare() {
        var all =
                new Permissions()
                        .withoutResource(
                                DescribeAutoScalingGroupsRequest.class,
                                DescribeAutoScalingInstancesRequest.class,
                                DescribeScalingActivitiesRequest.class,
                                DescribeTagsRequest.class);
        all.all(
                CreateAutoScalingGroupRequest.class,
                (scope, request) ->
                        Stream.concat(
                                        RequestMembers.creating(
                                                request,
                                                group(scope, request.autoScalingGroupName()),
                                                "autoscaling:CreateOrUpdateTags")
                                                .stream(),
                                        launches(
                                                scope,
                                                request.launchTemplate(),
                                                request.mixedInstancesPolicy()))
                                .toList());
        all.all(
                UpdateAutoScalingGroupRequest.class,
                (scope, request) ->
                        Stream.concat(
                                        Stream.of(group(scope, request.autoScalingGroupName())),
                                        launches(
                                                scope,
                                                request.launchTemplate(),
                                                request.mixedInstancesPolicy()))
                                .toList());
        for (Class<? extends SdkPojo> type :
                List.of(
                        DeleteAutoScalingGroupRequest.class,
                        SetDesiredCapacityRequest.class,
                        SetInstanceProtectionRequest.class,
                        SuspendProcessesRequest.class,
                        ResumeProcessesRequest.class)) {
            all.one(
                    type,
                    (scope, request) ->
                            group(scope, RequestMembers.text(request, "AutoScalingGroupName")));
        }
        for (Class<? extends SdkPojo> type :
                List.of(CreateOrUpdateTagsRequest.class, DeleteTagsRequest.class)) {
            all.all(
                    type,
                    (scope, request) ->
                            RequestMembers.structures(request, "Tags").stream()
                                    .map(tag -> RequestMembers.text(tag, "ResourceId"))
                                    .distinct()
                                    .map(
                                            name ->
                                                    RequestMembers.withTagsOf(
                                                            request, group(scope, name)))
                                    .toList());
        }
        return all.one(
                TerminateInstanceInAutoScalingGroupRequest.class,
                (scope, request) ->
                        group(
                                scope,
                                MachineWrites.groupOf(scope.state(), request.instanceId())
                                        .map(StoredGroup::name)
                                        .orElse("*")));
    }

    private static Permission group(Scope scope, @Nullable String name) {
        Resource<StoredGroup> row = name == null ? null : GROUPS.find(scope.state(), name);
        return row == null
                ? scope.on(
                        scope.arn("autoscaling", "autoScalingGroup:*:autoScalingGroupName/" + name))
                : scope.on(row.model().spec().autoScalingGroupARN())
                        .withResourceTags(row.model().tags());
    }

    /** As in AWS, the caller must be allowed to launch from each template that it names. */
    private static Stream<Permission> launches(
            Scope scope,
            @Nullable LaunchTemplateSpecification single,
            @Nullable MixedInstancesPolicy mixed) {
        var named = new ArrayList<>(Stream.ofNullable(single).toList());
        if (mixed != null && mixed.launchTemplate() != null) {
            named.add(mixed.launchTemplate().launchTemplateSpecification());
            mixed.launchTemplate().overrides().stream()
                    .filter(Objects::nonNull)
                    .forEach(each -> named.add(each.launchTemplateSpecification()));
        }
        return named.stream()
                .filter(Objects::nonNull)
                .map(
                        each -> {
                            var row =
                                    LaunchTemplateRows.find(
                                            scope.state(),
                                            each.launchTemplateId(),
                                            each.launchTemplateName());
                            String arn =
                                    scope.arn(
                                            "ec2",
                                            "launch-template/" + (row == null ? "*" : row.id()));
                            return Permission.of("ec2:RunInstances", arn)
                                    .with("ec2:LaunchTemplate", arn)
                                    .withResourceTags(row == null ? Map.of() : row.tags());
                        });
    }
}
