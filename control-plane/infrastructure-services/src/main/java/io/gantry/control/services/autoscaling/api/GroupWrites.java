package io.gantry.control.services.autoscaling.api;

import static io.gantry.control.services.autoscaling.api.Groups.GROUP;
import static io.gantry.control.services.autoscaling.api.Groups.INVALID;
import static io.gantry.control.services.autoscaling.core.AutoScalingState.GROUPS;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.api.Operation;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.autoscaling.core.AutoScalingState;
import io.gantry.control.services.autoscaling.core.GroupMetrics;
import io.gantry.control.services.autoscaling.core.StoredGroup;
import io.gantry.control.services.ec2.core.LaunchTemplateRows;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.autoscaling.model.AutoScalingGroup;
import software.amazon.awssdk.services.autoscaling.model.CreateAutoScalingGroupRequest;
import software.amazon.awssdk.services.autoscaling.model.CreateLaunchConfigurationRequest;
import software.amazon.awssdk.services.autoscaling.model.DeleteAutoScalingGroupRequest;
import software.amazon.awssdk.services.autoscaling.model.DeletionProtection;
import software.amazon.awssdk.services.autoscaling.model.DisableMetricsCollectionRequest;
import software.amazon.awssdk.services.autoscaling.model.EnableMetricsCollectionRequest;
import software.amazon.awssdk.services.autoscaling.model.EnabledMetric;
import software.amazon.awssdk.services.autoscaling.model.LaunchTemplateSpecification;
import software.amazon.awssdk.services.autoscaling.model.ResumeProcessesRequest;
import software.amazon.awssdk.services.autoscaling.model.SetDesiredCapacityRequest;
import software.amazon.awssdk.services.autoscaling.model.SuspendProcessesRequest;
import software.amazon.awssdk.services.autoscaling.model.SuspendedProcess;
import software.amazon.awssdk.services.autoscaling.model.UpdateAutoScalingGroupRequest;

/** Serves the operations that change a group. */
public final class GroupWrites {
    static final String USER = "A user request";

    private static final List<String> PROCESSES = List.of(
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

    public static void declare(ServiceApi service) {
        service.writeVoid(DeleteAutoScalingGroupRequest.class, GroupWrites::delete)
                .on(GROUP);
        service.writeVoid(SetDesiredCapacityRequest.class, GroupWrites::resize)
                .on(GROUP)
                .withoutEffect("HonorCooldown");
        service.writeVoid(EnableMetricsCollectionRequest.class, GroupWrites::switchMetrics)
                .on(GROUP)
                .withoutEffect("Granularity");
        service.writeVoid(DisableMetricsCollectionRequest.class, GroupWrites::switchMetrics)
                .on(GROUP);
        service.writeVoid(SuspendProcessesRequest.class, GroupWrites::suspendOrResume)
                .on(GROUP);
        service.writeVoid(ResumeProcessesRequest.class, GroupWrites::suspendOrResume)
                .on(GROUP);
        LifecycleHooks.restricted(
                        configures(service.writeVoid(CreateAutoScalingGroupRequest.class, GroupWrites::create)),
                        "LifecycleHookSpecificationList.")
                .creates(GROUP)
                .rejects("LoadBalancerNames", "TrafficSources")
                .withoutEffect("Operator");
        configures(service.writeVoid(UpdateAutoScalingGroupRequest.class, GroupWrites::update))
                .on(GROUP);
    }

    private static Operation<?> configures(Operation<?> operation) {
        return operation
                .alsoNeeds(GroupWrites::launchPermissions)
                .restricts("DesiredCapacityType", "units")
                .rejectsIf(
                        "HealthCheckType",
                        "EC2",
                        (_, request) ->
                                RequestMembers.text(request, "HealthCheckType").matches(".*(ELB|EBS|VPC_LATTICE).*")
                                        ? "Gantry does not replace a machine because a load balancer or volume reports it as unhealthy. Set HealthCheckType to EC2."
                                        : null)
                .rejectsIf(
                        "MaxInstanceLifetime",
                        "0",
                        (_, request) ->
                                RequestMembers.valueOf(request, "MaxInstanceLifetime") instanceof Integer seconds
                                                && seconds > 0
                                        ? "Gantry does not replace a machine because of its age. Remove MaxInstanceLifetime."
                                        : null)
                .withoutEffect(
                        "AvailabilityZoneIds",
                        "HealthCheckGracePeriod",
                        "PlacementGroup",
                        "TerminationPolicies",
                        "CapacityRebalance",
                        "ServiceLinkedRoleARN",
                        "Context",
                        "InstanceMaintenancePolicy",
                        "AvailabilityZoneDistribution",
                        "AvailabilityZoneImpairmentPolicy",
                        "SkipZonalShiftValidation",
                        "CapacityReservationSpecification",
                        "InstanceLifecyclePolicy");
    }

    /** As in AWS, the caller must be allowed to launch from each template that it names. */
    private static List<Permission> launchPermissions(Scope scope, SdkPojo request) {
        return Stream.of(
                        "LaunchTemplate",
                        "MixedInstancesPolicy.LaunchTemplate.LaunchTemplateSpecification",
                        "MixedInstancesPolicy.LaunchTemplate.Overrides.LaunchTemplateSpecification")
                .flatMap(path -> RequestMembers.values(request, path).stream())
                .map(each -> launchPermission(scope, (LaunchTemplateSpecification) each))
                .toList();
    }

    private static Permission launchPermission(Scope scope, LaunchTemplateSpecification named) {
        var row = LaunchTemplateRows.find(scope.state(), named.launchTemplateId(), named.launchTemplateName());
        String arn = scope.arn("ec2", "launch-template/" + (row == null ? "*" : row.id()));
        return Permission.of("ec2:RunInstances", arn)
                .with("ec2:LaunchTemplate", arn)
                .withResourceTags(row == null ? Map.of() : row.tags());
    }

    private static void update(RequestContext context, UpdateAutoScalingGroupRequest request) {
        Groups.update(context, request.autoScalingGroupName(), group -> {
            var next = GroupRules.configure(context.state(), group.spec(), request);
            return group.resized(next.desiredCapacity(), USER).configured(next);
        });
    }

    private static void resize(RequestContext context, SetDesiredCapacityRequest request) {
        Groups.update(context, request.autoScalingGroupName(), group -> {
            GroupRules.validateDesired(group.spec(), request.desiredCapacity());
            return group.resized(request.desiredCapacity(), USER);
        });
    }

    /** As in AWS, a group from an instance gets a launch configuration of its own name, and by default its subnet. */
    private static void create(RequestContext context, CreateAutoScalingGroupRequest request) {
        if (request.instanceId() == null) {
            store(context, request);
            return;
        }
        INVALID.unless(
                request.launchConfigurationName() == null
                        && request.launchTemplate() == null
                        && request.mixedInstancesPolicy() == null,
                "Specify either InstanceId, LaunchTemplate, LaunchConfigurationName or MixedInstancesPolicy.");
        String name = request.autoScalingGroupName();
        var group = request.toBuilder().launchConfigurationName(name);
        if (request.availabilityZones().isEmpty() && request.vpcZoneIdentifier() == null) {
            group.vpcZoneIdentifier(LaunchConfigurations.instance(context, request.instanceId())
                    .instance()
                    .subnetId());
        }
        LaunchConfigurations.create(
                context.part("configuration"),
                CreateLaunchConfigurationRequest.builder()
                        .launchConfigurationName(name)
                        .instanceId(request.instanceId())
                        .build());
        try {
            store(context, group.build());
        } catch (AwsServiceException failure) {
            // After a server's error, the group may exist.
            if (failure.statusCode() < 500) {
                context.part("undo").resources(AutoScalingState.CONFIGURATIONS).delete(() -> name);
            }
            throw failure;
        }
    }

    private static void store(RequestContext context, CreateAutoScalingGroupRequest request) {
        String name = request.autoScalingGroupName();
        INVALID.unless(
                name.matches("[ -9;-~]+"), "A group's name has printable ASCII characters other than the colon.");
        var defaults = AutoScalingGroup.builder()
                .autoScalingGroupARN(context.arn(
                        "autoscaling",
                        "autoScalingGroup:" + context.node().ids().uuid() + ":autoScalingGroupName/" + name))
                .serviceLinkedRoleARN("arn:aws:iam::"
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
        AutoScalingGroup spec = GroupRules.configure(context.state(), defaults, request).toBuilder()
                .tags(List.of())
                .build();
        TargetGroupAttachments.validate(context, request.targetGroupARNs());
        StoredGroup group = StoredGroup.created(GroupTags.plus(spec, request.tags()));
        for (SdkPojo hook : request.lifecycleHookSpecificationList()) {
            group = LifecycleHooks.with(context, group, hook);
        }
        context.resources(GROUPS).create(Resource.of(name, group));
    }

    /** Marks the group, so that no launch can follow; the controller removes it once it is empty. */
    private static void delete(RequestContext context, DeleteAutoScalingGroupRequest request) {
        boolean force = Objects.equals(request.forceDelete(), true);
        context.resources(GROUPS).put(() -> deleting(Groups.stored(context, request.autoScalingGroupName()), force));
    }

    private static Resource<StoredGroup> deleting(Resource<StoredGroup> row, boolean force) {
        StoredGroup group = row.model();
        DeletionProtection protection = group.spec().deletionProtection();
        INVALID.unless(
                protection != DeletionProtection.PREVENT_ALL_DELETION
                        && !(force && protection == DeletionProtection.PREVENT_FORCE_DELETION),
                "The group's DeletionProtection is " + protection + ". Change it first.");
        if (!group.machines().isEmpty() && !group.deleting() && !force) {
            throw group.activeMachines().isEmpty()
                    ? AwsErrors.of(
                            "ScalingActivityInProgress",
                            "You cannot delete an AutoScalingGroup while there are scaling activities in progress for that group.")
                    : AwsErrors.of(
                            "ResourceInUse",
                            "You cannot delete an AutoScalingGroup while there are instances still in the group.");
        }
        return row.withModel(group.markedForDeletion());
    }

    private static void suspendOrResume(RequestContext context, SdkPojo request) {
        boolean suspend = request instanceof SuspendProcessesRequest;
        List<String> given = RequestMembers.texts(request, "ScalingProcesses");
        INVALID.unless(PROCESSES.containsAll(given), "The scaling processes are " + String.join(", ", PROCESSES) + '.');
        List<String> named = given.isEmpty() ? PROCESSES : given;
        Groups.update(context, RequestMembers.text(request, "AutoScalingGroupName"), group -> {
            List<SuspendedProcess> suspended = PROCESSES.stream()
                    .filter(each -> named.contains(each) ? suspend : group.isSuspended(each))
                    .map(each -> SuspendedProcess.builder()
                            .processName(each)
                            .suspensionReason("User suspended")
                            .build())
                    .toList();
            return group.configured(
                    group.spec().toBuilder().suspendedProcesses(suspended).build());
        });
    }

    private static void switchMetrics(RequestContext context, SdkPojo request) {
        boolean enable = request instanceof EnableMetricsCollectionRequest;
        List<String> given = RequestMembers.texts(request, "Metrics");
        INVALID.unless(
                GroupMetrics.NAMES.containsAll(given),
                "The metrics are " + String.join(", ", GroupMetrics.NAMES) + '.');
        Groups.update(context, RequestMembers.text(request, "AutoScalingGroupName"), group -> {
            List<String> before = RequestMembers.texts(group.spec(), "EnabledMetrics.Metric");
            return group.configured(group.spec().toBuilder()
                    .enabledMetrics(GroupMetrics.NAMES.stream()
                            .filter(name -> (given.isEmpty() || given.contains(name)) ? enable : before.contains(name))
                            .map(name -> EnabledMetric.builder()
                                    .metric(name)
                                    .granularity("1Minute")
                                    .build())
                            .toList())
                    .build());
        });
    }
}
