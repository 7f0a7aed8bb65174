package io.gantry.control.services.ecs.core.scaling;

import io.gantry.common.check.Check;
import io.gantry.common.model.Resources;
import io.gantry.control.aws.core.WorkerKey;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.autoscaling.core.Machine;
import io.gantry.control.services.autoscaling.core.MachineStatus;
import io.gantry.control.services.autoscaling.core.MachineStatus.Health;
import io.gantry.control.services.autoscaling.core.StoredGroup;
import io.gantry.control.services.ebs.core.Volumes;
import io.gantry.control.services.ecs.core.capacity.Capacity;
import io.gantry.control.services.ecs.core.command.InstanceCommand;
import io.gantry.control.services.ecs.core.command.InstanceCommand.NamedAttribute;
import io.gantry.control.services.ecs.core.command.TaskCommand;
import io.gantry.control.services.ecs.core.command.WorkerKeyCommand;
import io.gantry.control.services.ecs.core.reconcile.DrainItem;
import io.gantry.control.services.ecs.core.state.CapacityProvider;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.FargatePool;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Worker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.AutoScalingGroupProvider;
import software.amazon.awssdk.services.ecs.model.ManagedDraining;
import software.amazon.awssdk.services.ecs.model.ManagedTerminationProtection;

/**
 * The container instances of an Auto Scaling group. A worker is that of the machine whose id is the name of its key.
 *
 * @param provider the capacity provider that names the group, if any
 * @param keys those that are not revoked
 * @param workers by the id of their machine
 */
public record GroupWorkers(
        ClusterState state,
        StoredGroup group,
        @Nullable CapacityProvider provider,
        List<WorkerKey> keys,
        Map<String, Worker> workers) {
    private static final long MAX_VOLUME_WAIT_MILLIS = Duration.ofMinutes(15).toMillis();

    public static GroupWorkers of(State view, StoredGroup group) {
        ClusterState state = ClusterState.of(view);
        AccountRegion region = Check.present(view.realm(), "realm").home();
        Set<String> ids = group.machines().stream().map(Machine::id).collect(Collectors.toSet());
        List<WorkerKey> keys = view.get(WorkerKey.TABLE)
                .values()
                .filter(key -> !key.revoked()
                        && ids.contains(key.name())
                        && key.region().equals(region))
                .toList();
        var workers = new TreeMap<String, Worker>();
        for (WorkerKey key : keys) {
            Worker worker = key.instance() == null ? null : state.workers().get(key.instance());
            if (worker != null && worker.status() != Worker.Status.INACTIVE) {
                workers.put(key.name(), worker);
            }
        }
        return new GroupWorkers(state, group, providerOf(state, group), keys, workers);
    }

    /** The active capacity provider that names a group. */
    public static @Nullable CapacityProvider providerOf(ClusterState state, StoredGroup group) {
        List<String> names = List.of(group.name(), group.spec().autoScalingGroupARN());
        return state.capacityProviders()
                .values()
                .filter(each -> each.active()
                        && each.spec().autoScalingGroupProvider() != null
                        && names.contains(each.spec().autoScalingGroupProvider().autoScalingGroupArn()))
                .findFirst()
                .orElse(null);
    }

    /** By the id of each machine that has a key. */
    public Map<String, MachineStatus> statuses() {
        var statuses = new HashMap<String, MachineStatus>();
        keys.forEach(key -> statuses.put(key.name(), status(workers.get(key.name()))));
        for (Machine machine : group.machines()) {
            if (!workers.containsKey(machine.id()) && lacksCluster(machine)) {
                statuses.replace(machine.id(), new MachineStatus(Health.NO_CLUSTER, 0, true));
            }
        }
        return statuses;
    }

    /** A worker creates the cluster "default" itself. */
    private boolean lacksCluster(Machine machine) {
        String name = machine.spec().cluster();
        var cluster = state.clusters().get(name);
        return !name.equals("default") && (cluster == null || !cluster.active());
    }

    private MachineStatus status(@Nullable Worker worker) {
        if (worker == null || worker.connectedAtMillis() == 0) {
            return new MachineStatus(Health.UNREGISTERED, 0, true);
        }
        int tasks = tasksOn(worker);
        if (worker.status() == Worker.Status.DRAINING && !worker.lost()) {
            tasks += (int) DrainItem.balancersOn(state.state(), worker.id())
                    .filter(item -> !item.blocked())
                    .count();
        }
        if (worker.lost()) {
            return new MachineStatus(Health.LOST, tasks, true);
        }
        boolean interrupted = worker.interruptAtMillis() != 0;
        AutoScalingGroupProvider settings =
                provider == null ? null : provider.spec().autoScalingGroupProvider();
        boolean drains = interrupted
                || (settings != null
                        && (settings.managedDraining() == ManagedDraining.ENABLED
                                || settings.managedTerminationProtection() == ManagedTerminationProtection.ENABLED));
        return new MachineStatus(
                interrupted ? Health.INTERRUPTED : Health.HEALTHY,
                tasks,
                !drains || (tasks == 0 && worker.status() == Worker.Status.DRAINING));
    }

    /** A volume or pending snapshot that would be lost with the machine counts as a task. */
    int tasksOn(Worker worker) {
        return FargatePool.statesOf(state.state(), worker.id()).stream()
                .mapToInt(each -> Volumes.unsavedOn(each.state(), worker.id()).size()
                        + (int) each.aliveOn(worker.id())
                                .filter(task -> !isDaemon(each, task))
                                .count())
                .sum();
    }

    /** The resources that daemons take on each new machine, estimated from the existing ones. */
    Resources daemonResources() {
        return workers.values().stream()
                .map(worker -> state.aliveOn(worker.id())
                        .filter(task -> isDaemon(state, task))
                        .map(task -> task.footprint().resources())
                        .reduce(Resources.NONE, Resources::plus))
                .max(Comparator.comparingInt(Resources::memoryMib))
                .orElse(Resources.NONE);
    }

    private static boolean isDaemon(ClusterState state, Task task) {
        if (task.service() == null) {
            return false;
        }
        Service service = state.services().get(task.service());
        return service == null || service.daemon();
    }

    /** The commands that set attributes, drain, and revoke the keys of machines that are terminated. */
    public List<Command> commands(long nowMillis) {
        var commands = new ArrayList<Command>();
        for (Machine machine : group.machines()) {
            Worker worker = workers.get(machine.id());
            if (machine.phase() == Machine.Phase.TERMINATING) {
                keys.stream()
                        .filter(key -> key.name().equals(machine.id()))
                        .forEach(key -> commands.add(new WorkerKeyCommand.Revoke(key.id())));
            } else if (worker != null && machine.phase() == Machine.Phase.DRAINING) {
                if (worker.status() == Worker.Status.ACTIVE) {
                    commands.add(new InstanceCommand.SetWorkerStatus(List.of(worker.id()), Worker.Status.DRAINING));
                } else if (nowMillis - machine.sinceMillis() >= volumeWaitMillis()) {
                    stopVolumeUsers(worker).forEach(commands::add);
                }
            } else if (worker != null) {
                List<NamedAttribute> changes = attributes(machine, worker).entrySet().stream()
                        .filter(each ->
                                !each.getValue().equals(worker.attributes().get(each.getKey())))
                        .map(each -> new NamedAttribute(worker.id(), each.getKey(), each.getValue()))
                        .toList();
                if (!changes.isEmpty()) {
                    commands.add(new InstanceCommand.PutAttributes(changes));
                }
            }
        }
        return commands;
    }

    /** A volume must be saved before its machine is terminated, so its task waits only so long for a place. */
    private long volumeWaitMillis() {
        long hookMillis = group.automation().drainMillis();
        return hookMillis == 0 ? MAX_VOLUME_WAIT_MILLIS : Math.min(MAX_VOLUME_WAIT_MILLIS, hookMillis / 2);
    }

    private Stream<Command> stopVolumeUsers(Worker worker) {
        return state.aliveOn(worker.id())
                .filter(task -> task.wanted() && !task.isProtected(state.nowMillis()))
                .filter(task -> Stream.ofNullable(task.service())
                        .flatMap(key -> Stream.ofNullable(state.services().get(key)))
                        .anyMatch(Service::keepsVolumes))
                .map(task -> new TaskCommand.StopTask(
                        task.id(),
                        "TerminationNotice",
                        "The instance is about to be terminated, so the task's volume is saved."));
    }

    /** Those of the user data are set once, so that users can change them afterwards. */
    private Map<String, String> attributes(Machine machine, Worker worker) {
        var attributes = new TreeMap<String, String>();
        if (!worker.attributes().containsKey(Machine.GROUP_ATTRIBUTE)) {
            attributes.putAll(machine.spec().attributes());
        }
        attributes.put(Machine.GROUP_ATTRIBUTE, group.name());
        attributes.put(Worker.INSTANCE_ID_ATTRIBUTE, machine.id());
        attributes.put(Capacity.ZONE_ATTRIBUTE, machine.spec().zone());
        attributes.put(Capacity.TYPE_ATTRIBUTE, machine.spec().capacityType());
        attributes.put("ecs.instance-type", machine.spec().instanceType());
        if (provider != null || Capacity.providerOf(worker) != null) {
            attributes.put(Capacity.PROVIDER_ATTRIBUTE, provider == null ? "" : provider.name());
        }
        return attributes;
    }
}
