package io.gantry.control.services.cloudformation.types.autoscaling;

import io.gantry.control.services.cloudformation.resource.Properties;
import io.gantry.control.services.cloudformation.resource.ResourceContext;
import io.gantry.control.services.cloudformation.resource.ResourceException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import software.amazon.awssdk.services.autoscaling.model.AutoScalingGroup;
import software.amazon.awssdk.services.autoscaling.model.Instance;
import software.amazon.awssdk.services.autoscaling.model.LifecycleState;
import software.amazon.awssdk.services.autoscaling.model.SetDesiredCapacityRequest;
import software.amazon.awssdk.services.autoscaling.model.TerminateInstanceInAutoScalingGroupRequest;
import tools.jackson.databind.JsonNode;

/** Replaces the instances of a group in batches after an update, if its UpdatePolicy says so. */
final class RollingUpdate {
    static final String POLICY = "UpdatePolicy";

    private static final String PLANNED_BY = "PlannedBy";
    private static final String OUTDATED = "Outdated";

    /** The desired capacity to return to; empty unless it was raised for MinInstancesInService. */
    private static final String RESTORED_CAPACITY = "RestoredCapacity";

    private final ResourceContext context;
    private final int maxBatchSize;
    private final int minInService;

    private RollingUpdate(ResourceContext context, Properties settings) {
        this.context = context;
        maxBatchSize = Math.max(1, Objects.requireNonNullElse(settings.integer("MaxBatchSize"), 1));
        minInService = Objects.requireNonNullElse(settings.integer("MinInstancesInService"), 0);
    }

    static Optional<RollingUpdate> of(ResourceContext context) {
        Properties policy = context.properties().object(POLICY);
        boolean replaces = policy.has("AutoScalingRollingUpdate")
                || policy.object("AutoScalingReplacingUpdate").flag("WillReplace", false);
        return replaces
                        && context.isUpdate()
                        && context.changed(
                                "LaunchTemplate", "MixedInstancesPolicy", "VPCZoneIdentifier", "PlacementGroup")
                ? Optional.of(new RollingUpdate(context, policy.object("AutoScalingRollingUpdate")))
                : Optional.empty();
    }

    /** Takes the next step, and returns whether all instances are replaced. */
    boolean advance(AutoScalingGroup group) {
        if (!context.attribute(PLANNED_BY).equals(context.token())) {
            plan(group);
            return false;
        }
        Set<String> planned = context.attributes()
                .path(OUTDATED)
                .valueStream()
                .map(JsonNode::asString)
                .collect(Collectors.toSet());
        List<String> outdated = group.instances().stream()
                .map(Instance::instanceId)
                .filter(planned::contains)
                .toList();
        if (!outdated.isEmpty() && group.desiredCapacity() <= minInService) {
            setCapacity(minInService + 1);
            return false;
        }
        if (capacityInService(group) < group.desiredCapacity()
                || !group.instances().stream().allMatch(each -> each.lifecycleState() == LifecycleState.IN_SERVICE)) {
            return false;
        }
        if (outdated.isEmpty()) {
            if (!context.attribute(RESTORED_CAPACITY).isEmpty()) {
                setCapacity(Math.clamp(
                        Integer.parseInt(context.attribute(RESTORED_CAPACITY)), group.minSize(), group.maxSize()));
                context.setAttribute(RESTORED_CAPACITY, "");
            }
            return true;
        }
        outdated.stream()
                .limit(Math.min(maxBatchSize, group.desiredCapacity() - minInService))
                .forEach(id -> context.call(TerminateInstanceInAutoScalingGroupRequest.builder()
                        .instanceId(id)
                        .shouldDecrementDesiredCapacity(false)));
        return false;
    }

    /** Makes no call, so that the plan is stored before the group changes. */
    private void plan(AutoScalingGroup group) {
        if (!group.instances().isEmpty() && minInService >= group.maxSize()) {
            throw new ResourceException("MinInstancesInService must be less than the group's MaxSize.");
        }
        context.setAttribute(PLANNED_BY, context.token());
        context.setAttribute(
                OUTDATED, group.instances().stream().map(Instance::instanceId).toList());
        if (group.desiredCapacity() <= minInService && !group.instances().isEmpty()) {
            context.setAttribute(RESTORED_CAPACITY, group.desiredCapacity().toString());
        }
    }

    private void setCapacity(int capacity) {
        context.call(SetDesiredCapacityRequest.builder()
                .autoScalingGroupName(context.id())
                .desiredCapacity(capacity));
    }

    static int capacityInService(AutoScalingGroup group) {
        return group.instances().stream()
                .filter(each -> each.lifecycleState() == LifecycleState.IN_SERVICE)
                .mapToInt(each -> Integer.parseInt(Objects.requireNonNullElse(each.weightedCapacity(), "1")))
                .sum();
    }
}
