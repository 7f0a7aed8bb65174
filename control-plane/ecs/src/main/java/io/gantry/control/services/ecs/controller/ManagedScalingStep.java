package io.gantry.control.services.ecs.controller;

import io.gantry.common.model.Resources;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.RegionLoop;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceCommands;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.autoscaling.controller.MachineSpecs;
import io.gantry.control.services.autoscaling.core.AutoScalingState;
import io.gantry.control.services.autoscaling.core.MachineSpec;
import io.gantry.control.services.autoscaling.core.StoredGroup;
import io.gantry.control.services.ecs.core.scaling.GroupScaler;
import io.gantry.control.services.ecs.core.scaling.GroupWorkers;
import io.gantry.control.services.ecs.core.state.CapacityProvider;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.ManagedScalingStatus;

/** Reconciles the Auto Scaling groups of one account and region with their capacity providers. */
public final class ManagedScalingStep implements RegionLoop.Step {
    /**
     * The instance size assumed for a group with an invalid template, so that a launch is tried and fails with the
     * reason.
     */
    private static final Resources UNLIMITED = new Resources(Integer.MAX_VALUE, Integer.MAX_VALUE);

    /** By group. A new leader starts without it, which only delays a scale-in. */
    private Map<String, Long> surplusSince = Map.of();

    public static RegionLoop loop(NodeContext node) {
        return new RegionLoop(
                node,
                new RegionLoop.Job(
                        node.loops().leader(),
                        Duration.ofSeconds(1),
                        AutoScalingState::hasGroups,
                        false,
                        ManagedScalingStep::new));
    }

    @Override
    public CompletableFuture<?> run(RegionLoop.Scope scope) {
        long now = Math.max(
                scope.node().clock().now().toEpochMilli(), scope.state().nowMillis());
        var commands = new ArrayList<Command>();
        var since = new HashMap<String, Long>();
        for (Resource<StoredGroup> row :
                AutoScalingState.GROUPS.list(scope.state(), "").toList()) {
            GroupWorkers workers = GroupWorkers.of(scope.state(), row.model());
            commands.addAll(workers.commands(now));
            CapacityProvider provider = workers.provider();
            if (provider == null || row.model().deleting() || !hasManagedScaling(provider)) {
                continue;
            }
            MachineSpec next = nextSpec(scope.state(), row.model());
            GroupScaler.Decision decision = new GroupScaler(
                            workers,
                            provider.name(),
                            provider.spec().autoScalingGroupProvider(),
                            next == null ? UNLIMITED : next.size(),
                            next == null ? 1 : row.model().weightOf(next),
                            now)
                    .decide(surplusSince.get(row.id()));
            if (decision.surplusSinceMillis() != null) {
                since.put(row.id(), decision.surplusSinceMillis());
            }
            if (!decision.group().equals(row.model())) {
                commands.add(new ResourceCommands.PutResource(row.withModel(decision.group())));
            }
        }
        surplusSince = since;
        return CompletableFuture.allOf(
                commands.stream().map(scope.commands()::submit).toArray(CompletableFuture<?>[]::new));
    }

    private static boolean hasManagedScaling(CapacityProvider provider) {
        return provider.spec().autoScalingGroupProvider().managedScaling().status() == ManagedScalingStatus.ENABLED;
    }

    private static @Nullable MachineSpec nextSpec(State state, StoredGroup group) {
        try {
            return MachineSpecs.next(state, group);
        } catch (IllegalArgumentException invalidTemplate) {
            return null;
        }
    }
}
