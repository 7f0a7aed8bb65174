package io.gantry.control.services.autoscaling.api;

import static io.gantry.control.services.autoscaling.api.Groups.GROUP;
import static io.gantry.control.services.autoscaling.api.Groups.INVALID;

import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.kernel.state.View;
import io.gantry.control.services.autoscaling.core.AutoScalingState;
import io.gantry.control.services.autoscaling.core.Machine;
import io.gantry.control.services.autoscaling.core.StoredGroup;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.autoscaling.model.SetInstanceProtectionRequest;
import software.amazon.awssdk.services.autoscaling.model.TerminateInstanceInAutoScalingGroupRequest;
import software.amazon.awssdk.services.autoscaling.model.TerminateInstanceInAutoScalingGroupResponse;

/** Serves the operations that change single instances. */
public final class MachineWrites {
    private MachineWrites() {}

    public static void declare(ServiceApi service) {
        service.write(TerminateInstanceInAutoScalingGroupRequest.class, MachineWrites::terminate)
                .on(
                        GROUP,
                        (scope, request) -> groupOf(scope.state(), request.instanceId()).stream()
                                .map(StoredGroup::name)
                                .toList())
                .withoutEffect("InstanceIds", "AutoScalingGroupName");
        service.writeVoid(SetInstanceProtectionRequest.class, MachineWrites::protect)
                .on(GROUP);
    }

    private static Optional<StoredGroup> groupOf(View view, @Nullable String instanceId) {
        return AutoScalingState.visibleGroups(view)
                .filter(group -> group.machines().stream()
                        .anyMatch(machine -> machine.id().equals(instanceId)))
                .findFirst();
    }

    private static Machine machine(StoredGroup group, String id) {
        return group.machines().stream()
                .filter(each -> each.id().equals(id))
                .findFirst()
                .orElseThrow(() -> INVALID.apply(
                        "The instance " + id + " is not part of Auto Scaling group " + group.name() + '.'));
    }

    private static TerminateInstanceInAutoScalingGroupResponse terminate(
            RequestContext context, TerminateInstanceInAutoScalingGroupRequest request) {
        String id = request.instanceId();
        String name = groupOf(context.state(), id)
                .orElseThrow(
                        () -> INVALID.apply("Instance Id not found - No managed instance found for instance ID: " + id))
                .name();
        StoredGroup after = Groups.update(context, name, group -> {
            Machine machine = machine(group, id);
            INVALID.unless(machine.active(), "The instance " + id + " is terminating already.");
            int desired = group.spec().desiredCapacity() - (request.shouldDecrementDesiredCapacity() ? 1 : 0);
            INVALID.unless(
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

    private static void protect(RequestContext context, SetInstanceProtectionRequest request) {
        INVALID.unless(
                request.instanceIds().size() <= GroupReads.MAX_INSTANCE_IDS,
                "A request can name at most 50 instances.");
        Groups.update(context, request.autoScalingGroupName(), before -> {
            StoredGroup group = before;
            for (String id : request.instanceIds()) {
                group = group.with(machine(group, id).withProtection(request.protectedFromScaleIn()));
            }
            return group;
        });
    }
}
