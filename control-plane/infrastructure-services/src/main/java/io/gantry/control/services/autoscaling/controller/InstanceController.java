package io.gantry.control.services.autoscaling.controller;

import static io.gantry.control.services.autoscaling.core.AutoScalingState.GROUPS;

import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.RegionLoop;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceCommands.PutResource;
import io.gantry.control.services.autoscaling.core.SingleInstances;
import io.gantry.control.services.autoscaling.core.StoredGroup;
import io.gantry.control.services.autoscaling.core.UserData;
import io.gantry.control.services.ec2.core.Ec2State;
import io.gantry.control.services.ec2.core.StoredInstance;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ec2.model.InstanceStateName;

/** Reconciles the instances of RunInstances with their {@linkplain SingleInstances groups}. */
public final class InstanceController {
    private static final Duration TERMINATED_RETENTION = Duration.ofHours(1);

    private InstanceController() {}

    public static RegionLoop loop(NodeContext node) {
        return new RegionLoop(
                node,
                new RegionLoop.Job(
                        node.loops().leader(),
                        Duration.ofSeconds(1),
                        state -> state.get(Ec2State.INSTANCES.table()).size() > 0,
                        false,
                        () -> InstanceController::run));
    }

    private static CompletableFuture<?> run(RegionLoop.Scope scope) {
        return CompletableFuture.allOf(Ec2State.INSTANCES
                .list(scope.state(), "")
                .flatMap(row -> Stream.<Resource<?>>ofNullable(next(scope, row)))
                .map(row -> scope.commands().submit(new PutResource(row)))
                .toArray(CompletableFuture<?>[]::new));
    }

    /** The instance or its group, whichever has to change; null if neither. */
    private static @Nullable Resource<?> next(RegionLoop.Scope scope, Resource<StoredInstance> row) {
        StoredInstance stored = row.model();
        Resource<StoredGroup> group = GROUPS.find(scope.state(), SingleInstances.groupName(row.id()));
        if (group == null) {
            return switch (stored.state()) {
                case PENDING -> launch(row);
                case SHUTTING_DOWN ->
                    row.withModel(stored.entering(InstanceStateName.TERMINATED, null))
                            .withReferences(List.of())
                            .expiringAt(scope.node().clock().nowMillis() + TERMINATED_RETENTION.toMillis());
                default -> null;
            };
        }
        if (stored.state() == InstanceStateName.SHUTTING_DOWN || stored.state() == InstanceStateName.TERMINATED) {
            return group.model().deleting()
                    ? null
                    : group.withModel(group.model().markedForDeletion());
        }
        StoredInstance next = SingleInstances.following(stored, group.model());
        return next.equals(stored) ? null : row.withModel(next);
    }

    private static Resource<?> launch(Resource<StoredInstance> row) {
        StoredInstance stored = row.model();
        try {
            String text = UserDataText.decode(stored.data().userData());
            if (!UserData.configuresAgent(text)) {
                return row.withModel(stored.entering(
                        InstanceStateName.RUNNING,
                        "The instance has no machine, because its user data names no ECS cluster."));
            }
            UserData.validate(text);
        } catch (IllegalArgumentException unreadable) {
            return row.withModel(stored.entering(InstanceStateName.SHUTTING_DOWN, unreadable.getMessage()));
        }
        StoredGroup group = SingleInstances.groupOf(stored);
        return Resource.of(group.name(), group);
    }
}
