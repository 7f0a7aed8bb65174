package io.gantry.control.services.autoscaling.controller;

import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.RegionLoop;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.autoscaling.core.AutoScalingState;
import io.gantry.control.services.autoscaling.core.Machine;
import io.gantry.control.services.autoscaling.core.StoredGroup;
import io.gantry.control.services.elb.api.PublishedPorts;
import io.gantry.control.services.elb.core.ElbCommands;
import io.gantry.control.services.elb.core.ElbState;
import io.gantry.control.services.elb.core.TargetRow;
import io.gantry.control.services.elb.core.Targets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Registers the machines of groups in their target groups, while a task publishes the target group's port there. Any
 * other port may belong to the host.
 */
public final class TargetController implements RegionLoop.Step {
    private final PublishedPorts ports;

    /** The keys of the targets that the last step registered or had yet to deregister. */
    private Set<String> registered = Set.of();

    private TargetController(PublishedPorts ports) {
        this.ports = ports;
    }

    public static RegionLoop loop(NodeContext node, PublishedPorts ports) {
        return new RegionLoop(
                node,
                new RegionLoop.Job(
                        node.loops().leader(),
                        Duration.ofSeconds(1),
                        AutoScalingState::hasGroups,
                        false,
                        () -> new TargetController(ports)));
    }

    @Override
    public CompletableFuture<?> run(RegionLoop.Scope scope) {
        State state = scope.state();
        var commands = new ArrayList<Command>();
        var desired = new TreeSet<String>();
        var stale = new TreeSet<>(registered);
        for (StoredGroup group : AutoScalingState.groups(state).toList()) {
            for (String arn : group.spec().targetGroupARNs()) {
                var row = ElbState.GROUPS.find(state, arn);
                if (row == null) {
                    continue;
                }
                int port = row.model().group().port();
                for (Machine machine : group.machines()) {
                    String key = TargetRow.key(arn, machine.id(), port);
                    String address = machine.active() ? ports.address(state, machine.id(), port) : null;
                    stale.add(key);
                    if (address != null && desired.add(key) && isAbsent(state.get(Targets.TABLE, key))) {
                        commands.add(new ElbCommands.RegisterTargets(
                                arn, List.of(new ElbCommands.Registration(machine.id(), port, address, false))));
                    }
                }
            }
        }
        stale.removeIf(key -> desired.contains(key) || !isOwn(state.get(Targets.TABLE, key)));
        if (!stale.isEmpty()) {
            commands.add(new ElbCommands.DeregisterTargets(List.copyOf(stale)));
        }

        desired.addAll(stale);
        registered = desired;
        return CompletableFuture.allOf(
                commands.stream().map(scope.commands()::submit).toArray(CompletableFuture<?>[]::new));
    }

    /** A service deregisters its own targets. */
    private static boolean isOwn(@Nullable TargetRow target) {
        return target != null && target.owner() == null && target.health() != TargetRow.Health.DRAINING;
    }

    private static boolean isAbsent(@Nullable TargetRow target) {
        return target == null || (target.owner() == null && target.health() == TargetRow.Health.DRAINING);
    }
}
