package io.gantry.control.services.ecs.core.scaling;

import io.gantry.common.model.Resources;
import io.gantry.control.services.autoscaling.core.Machine;
import io.gantry.control.services.autoscaling.core.StoredGroup;
import io.gantry.control.services.ecs.core.scaling.CapacityNeed.Host;
import io.gantry.control.services.ecs.core.scaling.CapacityNeed.Waiting;
import io.gantry.control.services.ecs.core.state.Worker;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.AutoScalingGroupProvider;
import software.amazon.awssdk.services.ecs.model.ManagedScaling;
import software.amazon.awssdk.services.ecs.model.ManagedTerminationProtection;

/**
 * Sets the size of a group, and the protection of its machines, for its capacity provider.
 *
 * @param size that of the group's next machine
 * @param weight the same machine's
 */
public record GroupScaler(
        GroupWorkers groupWorkers,
        String provider,
        AutoScalingGroupProvider settings,
        Resources size,
        int weight,
        long nowMillis) {
    /** How long a group must have been too large before it shrinks. */
    private static final long SCALE_IN_DELAY_MILLIS = 60_000;

    /**
     * The result of one step.
     *
     * @param surplusSinceMillis since when the group has been too large; null if it is not
     */
    public record Decision(StoredGroup group, @Nullable Long surplusSinceMillis) {}

    public Decision decide(@Nullable Long surplusSinceMillis) {
        StoredGroup group = protect(groupWorkers.group());
        ManagedScaling scaling = settings.managedScaling();
        List<Waiting> waiting = new WaitingTasks(groupWorkers.state(), provider, groupWorkers.workers()).find();
        Resources daemons = groupWorkers.daemonResources();
        List<Host> hosts = group.activeMachines().stream()
                .map(machine -> host(machine, daemons, !waiting.isEmpty()))
                .toList();
        int max = group.spec().maxSize();
        int needed = CapacityNeed.machines(hosts, waiting, size.minus(daemons), max);
        int target = Math.clamp(
                capacityOf(group, CapacityNeed.withHeadroom(needed, scaling.targetCapacity())),
                group.spec().minSize(),
                max);
        int desired = group.spec().desiredCapacity();
        String actor =
                "The capacity provider %s, which has %d waiting tasks and needs %d instances at a target capacity of %d%%,"
                        .formatted(
                                provider,
                                waiting.stream().mapToInt(Waiting::count).sum(),
                                needed,
                                scaling.targetCapacity());
        if (target < desired) {
            long since = surplusSinceMillis == null ? nowMillis : surplusSinceMillis;
            return new Decision(
                    nowMillis - since < SCALE_IN_DELAY_MILLIS ? group : scaleIn(group, target, actor), since);
        }
        if (target == desired || isLaunching(group)) {
            return new Decision(group, null);
        }
        int step = Math.min(
                Math.max(target - desired, scaling.minimumScalingStepSize()), scaling.maximumScalingStepSize());
        return new Decision(group.resized(Math.min(max, desired + step), actor), null);
    }

    /** The weight of this many machines: the busy ones, then the idle ones, then new ones. */
    private long capacityOf(StoredGroup group, int machines) {
        List<Machine> active = group.activeMachines();
        return active.stream()
                        .sorted(Comparator.comparing(machine -> !isBusy(machine)))
                        .limit(machines)
                        .mapToLong(machine -> group.weightOf(machine.spec()))
                        .sum()
                + (long) weight * Math.max(0, machines - active.size());
    }

    private Host host(Machine machine, Resources daemons, boolean tasksWait) {
        Worker worker = groupWorkers.workers().get(machine.id());
        if (worker == null) {
            return new Host(machine.id(), machine.size().minus(daemons), List.of(), false);
        }
        // A machine that is broken or was drained by hand takes no tasks, so another is needed
        // beside it.
        return worker.status() == Worker.Status.ACTIVE && !worker.impaired() && !worker.failing()
                ? new Host(machine.id(), worker.free(), worker.usedPorts(), isBusy(machine))
                : new Host(machine.id(), Resources.NONE, List.of(), tasksWait || isBusy(machine));
    }

    private boolean isBusy(Machine machine) {
        Worker worker = groupWorkers.workers().get(machine.id());
        return worker != null && groupWorkers.tasksOn(worker) > 0;
    }

    private boolean isWarmingUp(Machine machine) {
        return nowMillis - machine.sinceMillis() < settings.managedScaling().instanceWarmupPeriod() * 1_000L;
    }

    /** The next step waits until the machines of the last one have joined, or the warm-up is over. */
    private boolean isLaunching(StoredGroup group) {
        List<Machine> active = group.activeMachines();
        return group.capacity() < group.spec().desiredCapacity()
                || active.stream()
                        .anyMatch(machine -> machine.phase() != Machine.Phase.IN_SERVICE && isWarmingUp(machine));
    }

    private boolean managesProtection() {
        return settings.managedTerminationProtection() == ManagedTerminationProtection.ENABLED;
    }

    private StoredGroup protect(StoredGroup before) {
        StoredGroup group = before;
        for (Machine machine : before.activeMachines()) {
            if (managesProtection()
                    && machine.phase() == Machine.Phase.IN_SERVICE
                    && machine.protectedFromScaleIn() != isBusy(machine)) {
                group = group.with(machine.withProtection(isBusy(machine)));
            }
        }
        return group;
    }

    private StoredGroup scaleIn(StoredGroup before, int target, String actor) {
        List<Machine> active = before.activeMachines();
        List<Machine> unused = active.stream()
                .filter(machine -> !before.isSuspended("Terminate")
                        && !isBusy(machine)
                        && !machine.protectedFromScaleIn()
                        && !isWarmingUp(machine))
                .toList();
        var idle = new ArrayList<Machine>();
        int left = before.capacity();
        for (Machine machine : unused) {
            if (left - before.weightOf(machine.spec()) >= target) {
                left -= before.weightOf(machine.spec());
                idle.add(machine);
            }
        }
        StoredGroup group =
                before.resized(Math.clamp(left, target, before.spec().desiredCapacity()), actor);
        for (Machine machine : idle) {
            group = group.terminating(machine, group.cause(), nowMillis);
        }
        return group;
    }
}
