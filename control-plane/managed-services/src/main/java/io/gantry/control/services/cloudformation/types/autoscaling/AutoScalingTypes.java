package io.gantry.control.services.cloudformation.types.autoscaling;

import io.gantry.control.services.cloudformation.resource.CreationPolicy;
import io.gantry.control.services.cloudformation.resource.Properties;
import io.gantry.control.services.cloudformation.resource.ResourceContext;
import io.gantry.control.services.cloudformation.resource.ResourceException;
import io.gantry.control.services.cloudformation.resource.ResourceHandler;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import software.amazon.awssdk.services.autoscaling.model.Activity;
import software.amazon.awssdk.services.autoscaling.model.AutoScalingGroup;
import software.amazon.awssdk.services.autoscaling.model.CreateAutoScalingGroupRequest;
import software.amazon.awssdk.services.autoscaling.model.CreateOrUpdateTagsRequest;
import software.amazon.awssdk.services.autoscaling.model.DeleteAutoScalingGroupRequest;
import software.amazon.awssdk.services.autoscaling.model.DeleteLaunchConfigurationRequest;
import software.amazon.awssdk.services.autoscaling.model.DeleteTagsRequest;
import software.amazon.awssdk.services.autoscaling.model.DeletionProtection;
import software.amazon.awssdk.services.autoscaling.model.DescribeAutoScalingGroupsRequest;
import software.amazon.awssdk.services.autoscaling.model.DescribeAutoScalingGroupsResponse;
import software.amazon.awssdk.services.autoscaling.model.DescribeScalingActivitiesRequest;
import software.amazon.awssdk.services.autoscaling.model.DescribeScalingActivitiesResponse;
import software.amazon.awssdk.services.autoscaling.model.ScalingActivityStatusCode;
import software.amazon.awssdk.services.autoscaling.model.Tag;
import software.amazon.awssdk.services.autoscaling.model.UpdateAutoScalingGroupRequest;

/** The resource types of EC2 Auto Scaling. A launch configuration is a launch template of its name. */
public final class AutoScalingTypes {
    private static final String NAME = "AutoScalingGroupName";
    private static final String CONFIGURATION = "LaunchConfigurationName";
    private static final String EARLIER_ACTIVITY = "EarlierActivity";
    private static final int MAX_FAILED_LAUNCHES = 3;

    /** UpdateAutoScalingGroup keeps what a request omits. As in AWS, that includes DesiredCapacity. */
    private static final Map<String, ?> DEFAULTS = Map.of(
            "CapacityRebalance",
            false,
            "DefaultCooldown",
            300,
            "DefaultInstanceWarmup",
            -1,
            "DeletionProtection",
            "none",
            "HealthCheckGracePeriod",
            0,
            "HealthCheckType",
            "EC2",
            "MaxInstanceLifetime",
            0,
            "NewInstancesProtectedFromScaleIn",
            false,
            "TerminationPolicies",
            List.of("Default"),
            "VPCZoneIdentifier",
            "");

    private AutoScalingTypes() {}

    public static List<ResourceHandler> all() {
        return List.of(
                GroupAutomationTypes.hook(),
                GroupAutomationTypes.policy(),
                ResourceHandler.of("AWS::AutoScaling::AutoScalingGroup")
                        .model(CreateAutoScalingGroupRequest::builder)
                        .name(NAME, 255)
                        .properties("Cooldown", "VPCZoneIdentifier", RollingUpdate.POLICY, GroupAutomationTypes.METRICS)
                        .unsupported("AvailabilityZoneIds")
                        .withoutEffect("NotificationConfiguration", "NotificationConfigurations")
                        .unsupportedIf(
                                "NotificationConfiguration",
                                group -> group.object("NotificationConfiguration")
                                        .has("TopicARN"))
                        .unsupportedIf(
                                "NotificationConfigurations",
                                group -> !group.objects("NotificationConfigurations")
                                        .isEmpty())
                        .properties(CreationPolicy.PROPERTY)
                        .unsupportedIf(CreationPolicy.PROPERTY, AutoScalingTypes::lacksSignals)
                        .normalize(AutoScalingTypes::normalize)
                        .create(context -> {
                            context.call(context.request(CreateAutoScalingGroupRequest.builder()));
                            return context.properties().required(NAME);
                        })
                        .configure(AutoScalingTypes::configure)
                        .stable(AutoScalingTypes::isStable)
                        .delete(AutoScalingTypes::delete)
                        .deleted(AutoScalingTypes::isDeleted)
                        .build());
    }

    /** An instance that joins its cluster counts as a signal, so a group must have one for each. */
    private static boolean lacksSignals(Properties group) {
        Integer instances = group.integer(group.json().has("DesiredCapacity") ? "DesiredCapacity" : "MinSize");
        return instances != null && instances < CreationPolicy.signalCount(group);
    }

    /** A group that rejects a forced deletion is scaled to zero, and deleted once it is empty. */
    private static void delete(ResourceContext context) {
        for (AutoScalingGroup group : groups(context)) {
            context.call(
                    group.deletionProtection() == DeletionProtection.PREVENT_FORCE_DELETION
                            ? scaleToZero(context)
                            : forceDeletion(context));
        }
    }

    private static UpdateAutoScalingGroupRequest.Builder scaleToZero(ResourceContext context) {
        return UpdateAutoScalingGroupRequest.builder()
                .autoScalingGroupName(context.id())
                .minSize(0)
                .maxSize(0)
                .desiredCapacity(0);
    }

    private static DeleteAutoScalingGroupRequest.Builder forceDeletion(ResourceContext context) {
        return DeleteAutoScalingGroupRequest.builder()
                .autoScalingGroupName(context.id())
                .forceDelete(true);
    }

    private static boolean isDeleted(ResourceContext context) {
        List<AutoScalingGroup> groups = groups(context);
        // Only a group that is being deleted has a status.
        if (groups.stream()
                .anyMatch(group -> group.status() == null && group.instances().isEmpty())) {
            context.callIgnoring(
                    DeleteAutoScalingGroupRequest.builder().autoScalingGroupName(context.id()),
                    "ScalingActivityInProgress",
                    "ResourceInUse");
        }
        if (groups.isEmpty() && context.properties().has("InstanceId")) {
            // The group had it created. It is gone if this step is repeated, and in use if another group took it.
            context.callIgnoring(
                    DeleteLaunchConfigurationRequest.builder().launchConfigurationName(context.id()),
                    "ValidationError",
                    "ResourceInUse");
        }
        return context.until(groups.isEmpty(), () -> "Waiting for the instances of the group to drain and terminate.");
    }

    private static Properties normalize(Properties given) {
        Properties group = given.renamed("Cooldown", "DefaultCooldown");
        for (String name : List.of("LoadBalancerNames", "TrafficSources")) {
            if (!group.json().path(name).isEmpty()) {
                throw new ResourceException("The property %s is not supported by Gantry.".formatted(name));
            }
        }
        if (group.has("VPCZoneIdentifier")) {
            group = group.with("VPCZoneIdentifier", String.join(",", group.texts("VPCZoneIdentifier")));
        }
        return group.has(CONFIGURATION)
                ? group.without(CONFIGURATION)
                        .with(
                                "LaunchTemplate",
                                Properties.EMPTY
                                        .with("LaunchTemplateName", group.text(CONFIGURATION))
                                        .with("Version", "1"))
                : group;
    }

    private static void configure(ResourceContext context) {
        GroupAutomationTypes.configure(context);
        if (context.isUpdate()) {
            context.setAttribute(
                    EARLIER_ACTIVITY,
                    activities(context).stream()
                            .findFirst()
                            .map(Activity::activityId)
                            .orElse(""));
            Properties changes = context.changes(DEFAULTS);
            if (!changes.without("Tags", RollingUpdate.POLICY).equals(Properties.EMPTY)) {
                context.call(
                        changes.into(UpdateAutoScalingGroupRequest.builder()).autoScalingGroupName(context.id()));
            }
        }
        if (context.changed("Tags")
                || !context.stack().tags().equals(context.stack().previousTags())
                || !context.isUpdate()) {
            Map<String, Tag> after =
                    tags(context, context.properties(), context.stack().tags());
            Map<String, Tag> removed =
                    tags(context, context.previous(), context.stack().previousTags());
            removed.keySet().removeAll(after.keySet());
            if (!removed.isEmpty()) {
                context.call(DeleteTagsRequest.builder().tags(removed.values()));
            }
            if (!after.isEmpty()) {
                context.call(CreateOrUpdateTagsRequest.builder().tags(after.values()));
            }
        }
    }

    private static Map<String, Tag> tags(ResourceContext context, Properties group, Map<String, String> stackTags) {
        Tag base = Tag.builder()
                .resourceId(context.id())
                .resourceType("auto-scaling-group")
                .propagateAtLaunch(true)
                .build();
        var tags = new TreeMap<String, Tag>();
        stackTags.forEach((key, value) ->
                tags.put(key, base.toBuilder().key(key).value(value).build()));
        group.objects("Tags")
                .forEach(tag ->
                        tags.put(tag.required("Key"), tag.into(base.toBuilder()).build()));
        return tags;
    }

    /** User data does not run, so no instance signals: one counts when it has registered. */
    private static boolean isStable(ResourceContext context) {
        AutoScalingGroup group = groups(context).stream()
                .findFirst()
                .orElseThrow(() -> new ResourceException("The group %s does not exist.".formatted(context.id())));
        context.setAttribute("AutoScalingGroupARN", group.autoScalingGroupARN());
        if (RollingUpdate.of(context)
                .map(update -> update.advance(group))
                .orElseGet(() -> hasCapacity(context, group))) {
            return true;
        }
        List<Activity> failed = activities(context).stream()
                .takeWhile(each -> !each.activityId().equals(context.attribute(EARLIER_ACTIVITY)))
                .filter(each -> each.statusCode() == ScalingActivityStatusCode.FAILED)
                .toList();
        if (failed.size() >= MAX_FAILED_LAUNCHES) {
            throw new ResourceException("The group did not reach its desired capacity: "
                    + failed.getFirst().statusMessage());
        }
        return context.until(
                false,
                () -> failed.isEmpty()
                        ? "Waiting for instances to start and join their cluster: %d of %d are in service."
                                .formatted(RollingUpdate.capacityInService(group), group.desiredCapacity())
                        : "An instance failed to launch: " + failed.getFirst().statusMessage());
    }

    private static boolean hasCapacity(ResourceContext context, AutoScalingGroup group) {
        return (context.isUpdate() && !context.changed("MinSize", "DesiredCapacity"))
                || RollingUpdate.capacityInService(group) >= group.desiredCapacity();
    }

    /** The newest first. */
    private static List<Activity> activities(ResourceContext context) {
        return context.call(
                        DescribeScalingActivitiesRequest.builder().autoScalingGroupName(context.id()),
                        DescribeScalingActivitiesResponse.class)
                .activities();
    }

    private static List<AutoScalingGroup> groups(ResourceContext context) {
        return context.call(
                        DescribeAutoScalingGroupsRequest.builder().autoScalingGroupNames(context.id()),
                        DescribeAutoScalingGroupsResponse.class)
                .autoScalingGroups();
    }
}
