package io.gantry.simulator.forecast;

import io.gantry.common.model.WorkerId;
import io.gantry.control.aws.core.WorkerKey;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.InstallationIdentity;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.autoscaling.controller.MachineProvider;
import io.gantry.control.services.autoscaling.core.AutoScalingState;
import io.gantry.control.services.autoscaling.core.Machine;
import io.gantry.control.services.autoscaling.core.StoredGroup;
import io.gantry.control.services.ecs.core.command.WorkerKeyCommand;
import io.gantry.control.services.ecs.core.scaling.GroupWorkers;
import io.gantry.control.services.ecs.core.state.CustomAttributes;
import io.gantry.control.services.ecs.core.state.FargatePool;
import io.gantry.control.services.ecs.core.state.Worker;
import io.gantry.simulator.check.Step;
import io.gantry.simulator.node.WorkerMachine;
import io.gantry.simulator.node.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ec2.model.ResponseLaunchTemplateData;

/** Provides the instances of Auto Scaling groups. Each registers after the boot time. */
final class SimulatedProvider implements MachineProvider {
    private final World world;
    private final ServiceMonitor monitor;
    private final Duration boot;
    private final Set<String> launched = new HashSet<>();
    private final List<Machines> failedZones = new ArrayList<>();

    /** By instance id, the machines that have booted and have no worker's key yet. */
    private final Map<String, WorkerMachine> joining = new TreeMap<>();

    SimulatedProvider(World world, ServiceMonitor monitor, Duration boot) {
        this.world = world;
        this.monitor = monitor;
        this.boot = boot;
    }

    /** Boots the instances that were launched before the snapshot and have not joined. */
    void start() {
        State state = monitor.state().state();
        for (StoredGroup group : AutoScalingState.groups(state).toList()) {
            Set<String> joined = GroupWorkers.of(state, group).workers().keySet();
            group.machines().stream()
                    .filter(each -> each.phase() == Machine.Phase.JOINING)
                    .filter(each -> !joined.contains(each.id()))
                    .forEach(each -> boot(group.name(), each));
        }
    }

    /** If these are the instances of a zone, no instance starts there from now on. */
    void fail(Machines machines) {
        failedZones.add(machines);
    }

    private boolean hasFailed(String zone) {
        return failedZones.stream().anyMatch(each -> each.isZone(zone));
    }

    @Override
    public int maxMachines() {
        return Integer.MAX_VALUE;
    }

    /** The installation's timeout is unknown, and taken to allow for its boot time. */
    @Override
    public Duration joinTimeout() {
        return MachineProvider.super.joinTimeout().plus(boot);
    }

    @Override
    public CompletableFuture<?> launch(
            AccountRegion region, String group, Machine machine, ResponseLaunchTemplateData data) {
        String zone = machine.spec().zone();
        if (hasFailed(zone)) {
            return CompletableFuture.failedFuture(new IllegalStateException("The zone " + zone + " is down."));
        }
        boot(group, machine);
        return CompletableFuture.completedFuture(true);
    }

    private void boot(String group, Machine machine) {
        if (launched.add(machine.id())) {
            world.eventQueue().after(boot.toNanos(), () -> {
                if (launched.contains(machine.id()) && !hasFailed(machine.spec().zone())) {
                    WorkerMachine booted = world.add(machine.id(), kind(group, machine));
                    joining.put(machine.id(), booted);
                    booted.start();
                }
            });
        }
    }

    /** Copies the capabilities of an instance of the group, or else of any other. */
    private WorkerMachine.Kind kind(String group, Machine machine) {
        Worker model = monitor.state()
                .workers()
                .values()
                .max(Comparator.comparing((Worker each) -> isInGroup(each, group))
                        .thenComparing(Worker::connected))
                .orElseThrow();
        WorkerMachine.Kind like = WorkerRestorer.kind(model);
        var attributes = new TreeMap<>(like.attributes());
        attributes
                .keySet()
                .removeIf(name -> !name.startsWith("ecs.")
                        && !name.startsWith("gantry.network.")
                        && !name.startsWith("gantry.capability."));
        attributes.put(Machines.NAME, machine.id());
        attributes.put(Machines.ZONE, machine.spec().zone());
        return new WorkerMachine.Kind(
                machine.spec().cluster(),
                machine.size(),
                attributes,
                like.capabilities().stream()
                        .filter(name -> !CustomAttributes.isCustom(name))
                        .filter(name -> !name.startsWith(FargatePool.ATTRIBUTE))
                        .toList(),
                like.reservedPorts(),
                List.of());
    }

    private static boolean isInGroup(Worker worker, String group) {
        return group.equals(worker.attributes().get(Machine.GROUP_ATTRIBUTE));
    }

    @Override
    public CompletableFuture<?> terminate(AccountRegion region, String group, Machine machine) {
        launched.remove(machine.id());
        joining.remove(machine.id());
        remove(world.worker(machine.id()));
        return CompletableFuture.completedFuture(true);
    }

    /**
     * Stops the workers whose keys a command has revoked. Simulated nodes do not authenticate, so they would register
     * again.
     */
    void applied(Step step) {
        step.after()
                .state()
                .get(WorkerKey.TABLE)
                .forEachChange(step.before().state().get(WorkerKey.TABLE), (_, key) -> {
                    WorkerId id = key == null || !key.revoked() ? null : key.instance();
                    if (id != null) {
                        world.eventQueue().after(0, () -> remove(world.instance(id)));
                    }
                });
    }

    private void remove(@Nullable WorkerMachine machine) {
        if (machine != null) {
            world.remove(machine);
        }
    }

    /** The commands that give newly registered workers the keys by which their groups know them. */
    List<Command> missingKeys() {
        joining.keySet().removeIf(id -> monitor.state().state().get(WorkerKey.TABLE, id) != null);
        var commands = new ArrayList<Command>();
        joining.forEach((id, machine) -> {
            String arn = machine.arn();
            if (arn != null) {
                commands.add(new WorkerKeyCommand.Create(
                        new InstallationIdentity.AccessKey(id, "simulated"),
                        id,
                        machine.kind().cluster(),
                        false,
                        WorkerId.parse(arn.substring(arn.lastIndexOf('/') + 1))));
            }
        });
        return commands;
    }
}
