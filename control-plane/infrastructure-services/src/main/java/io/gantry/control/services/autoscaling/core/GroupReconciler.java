package io.gantry.control.services.autoscaling.core;

import static software.amazon.awssdk.services.autoscaling.model.ScalingActivityStatusCode.FAILED;
import static software.amazon.awssdk.services.autoscaling.model.ScalingActivityStatusCode.SUCCESSFUL;

import io.gantry.control.services.autoscaling.core.Machine.Phase;
import io.gantry.control.services.autoscaling.core.MachineStatus.Health;
import io.gantry.control.services.ec2.core.Ec2Ids;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Computes the next state of a group.
 *
 * @param results of the provider's calls for the machines' current phases: empty, or the error
 * @param nextSpec throws {@link IllegalArgumentException} if no machine can be launched
 */
public record GroupReconciler(
        long nowMillis,
        Duration joinTimeout,
        Map<String, MachineStatus> statuses,
        Map<String, Optional<String>> results,
        Function<StoredGroup, MachineSpec> nextSpec) {
    private static final Duration MAX_DRAIN = Duration.ofDays(2);
    private static final int MAX_LAUNCHES_PER_STEP = 20;
    private static final int MIN_UNTERMINATED_LIMIT = 3;

    public StoredGroup next(StoredGroup before) {
        StoredGroup group = before;
        for (Machine machine : before.machines()) {
            group = advance(group, machine);
        }
        return scaleOut(scaleIn(group));
    }

    private StoredGroup advance(StoredGroup group, Machine machine) {
        MachineStatus status = statuses.get(machine.id());
        Health health = status == null ? Health.UNREGISTERED : status.health();
        Optional<String> result = results.getOrDefault(machine.id(), Optional.empty());
        boolean called = results.containsKey(machine.id());
        long elapsed = nowMillis - machine.sinceMillis();
        return switch (machine.phase()) {
            case LAUNCHING -> {
                if (result.isPresent()) {
                    yield failed(group, machine, result.get());
                }
                yield called ? enter(group, machine, Phase.JOINING) : group;
            }
            case JOINING, AWAITING_CLUSTER -> {
                if (health == Health.NO_CLUSTER) {
                    // The time is renewed, so that half the timeout is left once the cluster
                    // exists.
                    yield machine.phase() == Phase.JOINING || elapsed > joinTimeout.toMillis() / 2
                            ? launched(group, machine, Phase.AWAITING_CLUSTER)
                            : group;
                }
                if (health != Health.UNREGISTERED) {
                    yield launched(group, machine, Phase.IN_SERVICE);
                }
                yield elapsed < joinTimeout.toMillis() ? group : failedToJoin(group, machine);
            }
            case IN_SERVICE ->
                switch (health) {
                    case HEALTHY -> group;
                    case INTERRUPTED ->
                        group.terminating(machine, "The instance received a Spot interruption notice.", nowMillis);
                    case LOST, UNREGISTERED, NO_CLUSTER ->
                        isReplacementSuspended(group)
                                ? group
                                : group.terminating(
                                        machine, "The container instance was lost or deregistered.", nowMillis);
                };
            case DRAINING ->
                isDrainOver(group, status, health, elapsed) ? enter(group, machine, Phase.TERMINATING) : group;
            case TERMINATING -> {
                if (result.isPresent()) {
                    yield group.reporting(machine.activityId(), result.get());
                }
                yield called && status == null
                        ? withoutMachine(group, machine).finished(machine.activityId(), SUCCESSFUL, null, nowMillis)
                        : group;
            }
        };
    }

    private StoredGroup failedToJoin(StoredGroup group, Machine machine) {
        return failed(
                group,
                machine,
                "The instance did not join the cluster %s within %d seconds."
                        .formatted(machine.spec().cluster(), joinTimeout.toSeconds()));
    }

    private static boolean isReplacementSuspended(StoredGroup group) {
        return group.isSuspended("ReplaceUnhealthy")
                || group.isSuspended("HealthCheck")
                || group.isSuspended("Terminate");
    }

    private static boolean isDrainOver(StoredGroup group, @Nullable MachineStatus status, Health health, long elapsed) {
        return status == null
                || (status.drained()
                        && (status.tasks() == 0
                                || health == Health.LOST
                                || elapsed >= group.automation().drainMillis()))
                || elapsed >= MAX_DRAIN.toMillis()
                || group.deleting();
    }

    private static StoredGroup withoutMachine(StoredGroup group, Machine machine) {
        return group.withMachines(group.machines().stream()
                .filter(each -> !each.id().equals(machine.id()))
                .toList());
    }

    private StoredGroup enter(StoredGroup group, Machine machine, Phase phase) {
        return group.with(machine.entering(phase, nowMillis, machine.activityId()));
    }

    private StoredGroup launched(StoredGroup group, Machine machine, Phase phase) {
        return enter(group, machine, phase)
                .launchSucceeded()
                .finished(machine.activityId(), SUCCESSFUL, null, nowMillis);
    }

    private StoredGroup failed(StoredGroup group, Machine machine, String message) {
        return group.finished(machine.activityId(), FAILED, message, nowMillis)
                .launchFailed(nowMillis)
                .terminating(machine, "The launch failed. " + message, nowMillis);
    }

    /** Machines that have not joined go first, then those with the fewest tasks, then the oldest. */
    private StoredGroup scaleIn(StoredGroup before) {
        List<Machine> active = before.activeMachines();
        int surplus = before.capacity() - before.spec().desiredCapacity();
        if (surplus <= 0 || before.isSuspended("Terminate")) {
            return before;
        }
        StoredGroup group = before;
        for (Machine machine : active.stream()
                .filter(each -> before.deleting() || !each.protectedFromScaleIn())
                .sorted(Comparator.comparingInt(this::load))
                .toList()) {
            int weight = before.weightOf(machine.spec());
            if (weight <= surplus) {
                surplus -= weight;
                group = group.terminating(machine, group.cause(), nowMillis);
            }
        }
        return group;
    }

    private int load(Machine machine) {
        MachineStatus status = statuses.get(machine.id());
        return status == null || machine.phase() != Phase.IN_SERVICE ? -1 : status.tasks();
    }

    /**
     * Whether a failed launch must not be retried yet. A broken provider also fails to terminate, so each retry would
     * add a machine, until the installation's limit stops all groups.
     */
    private static boolean awaitsTerminations(StoredGroup group) {
        return group.retryAtMillis() != 0
                && group.machines().stream()
                                .filter(each -> each.phase() == Phase.TERMINATING)
                                .count()
                        >= Math.max(MIN_UNTERMINATED_LIMIT, group.spec().desiredCapacity());
    }

    private StoredGroup scaleOut(StoredGroup before) {
        if (nowMillis < before.retryAtMillis()
                || before.isSuspended("Launch")
                || awaitsTerminations(before)
                || (SingleInstances.owns(before) && before.sequence() > 0)) {
            return before;
        }
        int desired = before.spec().desiredCapacity();
        int active = before.capacity();
        String cause = "%s The group has %d of %d instances.".formatted(before.cause(), active, desired);
        StoredGroup group = before;
        for (int i = 0; i < MAX_LAUNCHES_PER_STEP && group.capacity() < desired; i++) {
            MachineSpec spec;
            try {
                spec = nextSpec.apply(group);
            } catch (IllegalArgumentException rejected) {
                group = group.begun("Launching a new EC2 instance", cause, nowMillis);
                return group.finished(group.newestActivityId(), FAILED, rejected.getMessage(), nowMillis)
                        .launchFailed(nowMillis);
            }
            String id = SingleInstances.owns(group)
                    ? SingleInstances.instanceId(group)
                    : Ec2Ids.derive("i", group.sequence() + "/" + group.spec().autoScalingGroupARN());
            group = group.begun("Launching a new EC2 instance: " + id, cause, nowMillis);
            var machine = new Machine(
                    id,
                    spec,
                    Phase.LAUNCHING,
                    nowMillis,
                    group.spec().newInstancesProtectedFromScaleIn(),
                    group.newestActivityId());
            group = group.withMachines(
                    Stream.concat(group.machines().stream(), Stream.of(machine)).toList());
        }
        return group;
    }
}
