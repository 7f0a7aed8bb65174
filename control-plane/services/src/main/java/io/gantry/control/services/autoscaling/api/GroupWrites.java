package io.gantry.control.services.autoscaling.api;

import static io.gantry.control.services.autoscaling.core.AutoScalingState.GROUPS;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.Operations;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.autoscaling.core.StoredGroup;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import software.amazon.awssdk.services.autoscaling.model.AutoScalingGroup;
import software.amazon.awssdk.services.autoscaling.model.CreateAutoScalingGroupRequest;
import software.amazon.awssdk.services.autoscaling.model.CreateAutoScalingGroupResponse;
import software.amazon.awssdk.services.autoscaling.model.DeleteAutoScalingGroupRequest;
import software.amazon.awssdk.services.autoscaling.model.DeleteAutoScalingGroupResponse;
import software.amazon.awssdk.services.autoscaling.model.ResumeProcessesRequest;
import software.amazon.awssdk.services.autoscaling.model.ResumeProcessesResponse;
import software.amazon.awssdk.services.autoscaling.model.SetDesiredCapacityRequest;
import software.amazon.awssdk.services.autoscaling.model.SetDesiredCapacityResponse;
import software.amazon.awssdk.services.autoscaling.model.SuspendProcessesRequest;
import software.amazon.awssdk.services.autoscaling.model.SuspendProcessesResponse;
import software.amazon.awssdk.services.autoscaling.model.SuspendedProcess;
import software.amazon.awssdk.services.autoscaling.model.UpdateAutoScalingGroupRequest;
import software.amazon.awssdk.services.autoscaling.model.UpdateAutoScalingGroupResponse;

/** Serves the operations that change a group. */
public final class GroupWrites {
    static final String USER = "A user request";

    private static final List<String> PROCESSES =
            List.of(
                    "Launch",
                    "Terminate",
                    "AddToLoadBalancer",
                    "AlarmNotification",
                    "AZRebalance",
                    "HealthCheck",
                    "InstanceRefresh",
                    "ReplaceUnhealthy",
                    "ScheduledActions");

    private GroupWrites() {}

    public static void serve(Operations operations) {
        operations
                .writes(CreateAutoScalingGroupRequest.class, GroupWrites::create)
                .writes(DeleteAutoScalingGroupRequest.class, GroupWrites::delete)
                .writes(
                        UpdateAutoScalingGroupRequest.class,
                        (context, request) -> {
                            update(
                                    context,
                                    request.autoScalingGroupName(),
                                    group -> {
                                        AutoScalingGroup next =
                                                GroupRules.configure(
                                                        context.state(), group.spec(), request);
                                        return group.resized(next.desiredCapacity(), USER)
                                                .configured(next);
                                    });
                            return UpdateAutoScalingGroupResponse.builder().build();
                        })
                .writes(
                        SetDesiredCapacityRequest.class,
                        (context, request) -> {
                            update(
                                    context,
                                    request.autoScalingGroupName(),
                                    group -> {
                                        GroupRules.validateDesired(
                                                group.spec(), request.desiredCapacity());
                                        return group.resized(request.desiredCapacity(), USER);
                                    });
                            return SetDesiredCapacityResponse.builder().build();
                        })
                .writes(
                        SuspendProcessesRequest.class,
                        (context, request) -> {
                            suspend(
                                    context,
                                    request.autoScalingGroupName(),
                                    request.scalingProcesses(),
                                    true);
                            return SuspendProcessesResponse.builder().build();
                        })
                .writes(
                        ResumeProcessesRequest.class,
                        (context, request) -> {
                            suspend(
                                    context,
                                    request.autoScalingGroupName(),
                                    request.scalingProcesses(),
                                    false);
                            return ResumeProcessesResponse.builder().build();
                        });
    }

    /** Changes a group that is not being deleted. */
    static StoredGroup update(
            RequestContext context, String name, UnaryOperator<StoredGroup> change) {
        return context.resources(GROUPS)
                .update(
                        name,
                        row -> {
                            GroupRules.require(
                                    !row.model().deleting(),
                                    "AutoScalingGroup " + name + " is pending delete.");
                            return row.withModel(change.apply(row.model()));
                        })
                .model();
    }

    private static CreateAutoScalingGroupResponse create(
            RequestContext context, CreateAutoScalingGroupRequest request) {
        String name = request.autoScalingGroupName();
        GroupRules.require(
                name.matches("[ -9;-~]+"),
                "A group's name has printable ASCII characters other than the colon.");
        var defaults =
                AutoScalingGroup.builder()
                        .autoScalingGroupARN(
                                context.arn(
                                        "autoscaling",
                                        "autoScalingGroup:"
                                                + context.node().ids().uuid()
                                                + ":autoScalingGroupName/"
                                                + name))
                        .serviceLinkedRoleARN(
                                "arn:aws:iam::"
                                        + context.region().account()
                                        + ":role/aws-service-role/autoscaling.amazonaws.com/AWSServiceRoleForAutoScaling")
                        .desiredCapacity(0)
                        .defaultCooldown(300)
                        .healthCheckType("EC2")
                        .healthCheckGracePeriod(0)
                        .newInstancesProtectedFromScaleIn(false)
                        .terminationPolicies("Default")
                        .vpcZoneIdentifier("")
                        .build();
        AutoScalingGroup spec =
                GroupRules.configure(context.state(), defaults, request).toBuilder()
                        .tags(List.of())
                        .build();
        context.resources(GROUPS)
                .create(
                        Resource.of(
                                name, StoredGroup.created(GroupTags.plus(spec, request.tags()))));
        return CreateAutoScalingGroupResponse.builder().build();
    }

    /**
     * Marks the group, so that no launch can follow; the controller removes it once it is empty.
     */
    private static DeleteAutoScalingGroupResponse delete(
            RequestContext context, DeleteAutoScalingGroupRequest request) {
        context.resources(GROUPS)
                .update(
                        request.autoScalingGroupName(),
                        row -> {
                            StoredGroup group = row.model();
                            if (!group.machines().isEmpty()
                                    && !group.deleting()
                                    && !Objects.equals(request.forceDelete(), true)) {
                                throw group.activeMachines().isEmpty()
                                        ? AwsErrors.of(
                                                "ScalingActivityInProgress",
                                                "You cannot delete an AutoScalingGroup while there are scaling activities in progress for that group.")
                                        : AwsErrors.of(
                                                "ResourceInUse",
                                                "You cannot delete an AutoScalingGroup while there are instances still in the group.");
                            }
                            StoredGroup empty =
                                    group.resized(0, "A user request to delete the group");
                            return row.withModel(
                                    empty.configured(
                                            empty.spec().toBuilder()
                                                    .minSize(0)
                                                    .maxSize(0)
                                                    .status(StoredGroup.DELETING)
                                                    .build()));
                        });
        return DeleteAutoScalingGroupResponse.builder().build();
    }

    private static void suspend(
            RequestContext context, String name, List<String> given, boolean suspend) {
        GroupRules.require(
                PROCESSES.containsAll(given),
                "The scaling processes are " + String.join(", ", PROCESSES) + '.');
        List<String> named = given.isEmpty() ? PROCESSES : given;
        update(
                context,
                name,
                group -> {
                    List<SuspendedProcess> suspended =
                            PROCESSES.stream()
                                    .filter(
                                            each ->
                                                    named.contains(each)
                                                            ? suspend
                                                            : group.isSuspended(each))
                                    .map(
                                            each ->
                                                    SuspendedProcess.builder()
                                                            .processName(each)
                                                            .suspensionReason("User suspended")
                                                            .build())
                                    .toList();
                    return group.configured(
                            group.spec().toBuilder().suspendedProcesses(suspended).build());
                });
    }
}
