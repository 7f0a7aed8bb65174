package io.gantry.control.services.autoscaling.controller;

import static io.gantry.control.services.autoscaling.core.AutoScalingState.GROUPS;

import io.gantry.control.aws.RegionLoop;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceCommands;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.autoscaling.core.AutoScalingState;
import io.gantry.control.services.autoscaling.core.GroupReconciler;
import io.gantry.control.services.autoscaling.core.LaunchData;
import io.gantry.control.services.autoscaling.core.Machine;
import io.gantry.control.services.autoscaling.core.Machine.Phase;
import io.gantry.control.services.autoscaling.core.MachineSpec;
import io.gantry.control.services.autoscaling.core.MachineStatus;
import io.gantry.control.services.autoscaling.core.StoredGroup;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Reconciles the groups of one account and region. The provider is called only for machines that are in the log, so a
 * new leader repeats a call with the same id.
 */
public final class GroupController implements RegionLoop.Step {
    private static final long RETRY_MILLIS = 30_000;

    private record Call(Phase phase, long startMillis, CompletableFuture<Optional<String>> result) {}

    private final MachineProvider provider;
    private final MachineStatus.Source source;
    private final Map<String, Call> calls = new HashMap<>();

    public GroupController(MachineProvider provider, MachineStatus.Source source) {
        this.provider = provider;
        this.source = source;
    }

    @Override
    public CompletableFuture<?> run(RegionLoop.Scope scope) {
        long now = Math.max(
                scope.node().clock().now().toEpochMilli(), scope.state().nowMillis());
        long total = AutoScalingState.countMachines(scope.node().replica().state());
        var writes = new ArrayList<CompletableFuture<?>>();
        var known = new HashSet<String>();
        for (Resource<StoredGroup> row : GROUPS.list(scope.state(), "").toList()) {
            StoredGroup group = row.model();
            group.machines().forEach(machine -> known.add(machine.id()));
            Map<String, MachineStatus> statuses = source.of(scope.state(), group);
            long others = total - group.machines().size();
            StoredGroup next = new GroupReconciler(
                            now,
                            provider.joinTimeout(),
                            statuses,
                            results(scope, group, statuses, now),
                            current -> nextSpec(scope.state(), current, others))
                    .next(group);
            total = others + next.machines().size();
            if (group.deleting() && group.machines().isEmpty()) {
                writes.add(scope.commands().submit(GROUPS.deletion(row.id())));
            } else if (!next.equals(group)) {
                writes.add(scope.commands().submit(new ResourceCommands.PutResource(row.withModel(next))));
            }
        }
        calls.keySet().retainAll(known);
        return CompletableFuture.allOf(writes.toArray(CompletableFuture<?>[]::new));
    }

    private MachineSpec nextSpec(State state, StoredGroup group, long others) {
        int max = provider.maxMachines();
        if (others + group.machines().size() >= max) {
            throw new IllegalArgumentException(
                    max == 0
                            ? MachineProvider.MISSING
                            : "The installation has reached its limit of "
                                    + max
                                    + " machines, the setting max-machines.");
        }
        return MachineSpecs.next(state, group);
    }

    /** Starts the calls that are due, one at a time for a machine, and returns the results of finished ones. */
    private Map<String, Optional<String>> results(
            RegionLoop.Scope scope, StoredGroup group, Map<String, MachineStatus> statuses, long now) {
        var results = new HashMap<String, Optional<String>>();
        for (Machine machine : group.machines()) {
            Call call = calls.get(machine.id());
            boolean due = machine.phase() == Phase.LAUNCHING
                    || (machine.phase() == Phase.TERMINATING && !statuses.containsKey(machine.id()));
            if (!due || (call != null && !call.result().isDone())) {
                continue;
            }
            if (call == null || call.phase() != machine.phase()) {
                calls.put(machine.id(), start(scope, group, machine, now));
                continue;
            }
            Optional<String> result = call.result().join();
            results.put(machine.id(), result);
            if (machine.phase() == Phase.TERMINATING
                    && result.isPresent()
                    && now - call.startMillis() >= RETRY_MILLIS) {
                calls.remove(machine.id());
            }
        }
        return results;
    }

    private Call start(RegionLoop.Scope scope, StoredGroup group, Machine machine, long now) {
        CompletableFuture<?> call = CompletableFuture.completedFuture(machine)
                .thenCompose(_ -> machine.phase() == Phase.LAUNCHING
                        ? provider.launch(scope.region(), group.name(), machine, LaunchData.of(scope.state(), machine))
                                .thenRun(() -> {})
                        : provider.terminate(scope.region(), group.name(), machine)
                                .thenRun(() -> {}));
        return new Call(
                machine.phase(),
                now,
                call.handle((_, failure) -> Optional.ofNullable(failure)
                        .map(each -> String.valueOf(Objects.requireNonNullElse(each.getCause(), each)
                                .getMessage()))));
    }
}
