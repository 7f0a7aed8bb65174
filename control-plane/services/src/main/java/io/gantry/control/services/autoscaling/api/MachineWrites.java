package io.gantry.control.services.autoscaling.api;

import io.gantry.control.aws.Operations;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.kernel.state.View;
import io.gantry.control.services.autoscaling.core.AutoScalingState;
import io.gantry.control.services.autoscaling.core.Machine;
import io.gantry.control.services.autoscaling.core.StoredGroup;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.autoscaling.model.SetInstanceProtectionRequest;
import software.amazon.awssdk.services.autoscaling.model.SetInstanceProtectionResponse;
import software.amazon.awssdk.services.autoscaling.model.TerminateInstanceInAutoScalingGroupRequest;
import software.amazon.awssdk.services.autoscaling.model.TerminateInstanceInAutoScalingGroupResponse;

/** Serves the operations that change single instances. */
public final class MachineWrites {
    private MachineWrites() {}

    public static void serve(Operations operations) {
        operations
                .writes(TerminateInstanceInAutoScalingGroupRequest.class, MachineWrites::terminate)
                .writes(SetInstanceProtectionRequest.class, MachineWrites::protect);
    }

    static Optional<StoredGroup> groupOf(View view, @Nullable String instanceId) {
        return AutoScalingState.groups(view)
                .filter(
                        group ->
                                group.machines().stream()
                                        .anyMatch(machine -> machine.id().equals(instanceId)))
                .findFirst();
    }

    private static Machine machine(StoredGroup group, String id) {
        return group.machines().stream()
                .filter(each -> each.id().equals(id))
                .findFirst()
                .orElseThrow(
                        () ->
                                GroupRules.invalid(
                                        "The instance "
                                                + id
                                                + " is not part of Auto Scaling group "
                                                + group.name()
                                                + '.'));
    }

    private static TerminateInstanceInAutoScalingGroupResponse terminate(
            RequestContext context, TerminateInstanceInAutoScalingGroupRequest request) {
        String id = request.instanceId();
        String name =
                groupOf(context.state(), id)
                        .orElseThrow(
                                () ->
                                        GroupRules.invalid(
                                                "Instance Id not found - No managed instance found for instance ID: "
                                                        + id))
                        .name();
        StoredGroup after =
                GroupWrites.update(
                        context,
                        name,
                        group -> {
                            Machine machine = machine(group, id);
                            GroupRules.require(
                                    machine.active(),
                                    "The instance " + id + " is terminating already.");
                            int desired =
                                    group.spec().desiredCapacity()
                                            - (request.shouldDecrementDesiredCapacity() ? 1 : 0);
                            GroupRules.require(
                                    desired >= group.spec().minSize(),
                                    "Terminating the instance without replacement would violate the group's min size.");
                            return group.resized(desired, GroupWrites.USER)
                                    .terminating(
                                            machine,
                                            "A user request terminated the instance.",
                                            context.node().clock().now().toEpochMilli());
                        });
        return TerminateInstanceInAutoScalingGroupResponse.builder()
                .activity(after.activities().getFirst())
                .build();
    }

    private static SetInstanceProtectionResponse protect(
            RequestContext context, SetInstanceProtectionRequest request) {
        GroupRules.require(
                request.instanceIds().size() <= GroupReads.MAX_INSTANCE_IDS,
                "A request can name at most 50 instances.");
        GroupWrites.update(
                context,
                request.autoScalingGroupName(),
                before -> {
                    StoredGroup group = before;
                    for (String id : request.instanceIds()) {
                        group =
                                group.with(
                                        machine(group, id)
                                                .withProtection(request.protectedFromScaleIn()));
                    }
                    return group;
                });
        return SetInstanceProtectionResponse.builder().build();
    }
}
