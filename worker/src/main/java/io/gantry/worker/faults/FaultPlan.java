package io.gantry.worker.faults;

import io.gantry.common.fault.DesiredFault;
import io.gantry.common.fault.FaultSpec;
import io.gantry.common.fault.FaultStatus.State;
import io.gantry.common.model.IpRange;
import io.gantry.worker.core.LocalTask;
import io.gantry.worker.core.TaskStatus;
import java.util.BitSet;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Decides what the injector does next. Pure; times are milliseconds since the machine booted. */
final class FaultPlan {
    /** The lower ids are left to a task's own fault injection. */
    private static final int MIN_SLOT = 0x100;

    /** Their processes are outside the task's limit of processes. */
    private static final int MAX_STRESSES_PER_TASK = 4;

    private FaultPlan() {}

    /** The next step for one fault. */
    enum Step {
        NONE,
        INJECT,
        HEAL
    }

    /**
     * What an injection depends on. When it changes, the fault is injected again.
     *
     * @param runs of the task's running containers
     */
    record Inputs(FaultSpec spec, List<String> runs) {
        static Inputs of(Fault fault, @Nullable LocalTask task) {
            return new Inputs(
                    fault.spec(),
                    task == null
                            ? List.of()
                            : TaskAccess.running(task).stream()
                                    .map(container -> container.runtimeId() + '/' + container.restarts())
                                    .toList());
        }
    }

    /** Applies the control plane's list to the known faults. */
    static Map<String, Fault> merge(Collection<Fault> known, List<DesiredFault> desired, long now) {
        var merged = new LinkedHashMap<String, Fault>();
        var slots = new BitSet();
        for (Fault fault : known) {
            merged.put(fault.id(), fault.asListed(fault.spec(), false));
            slots.set(fault.slot());
        }
        for (DesiredFault order : desired) {
            long deadline = now + order.remainingMillis();
            Fault fault = merged.get(order.id());
            if (fault == null) {
                fault = new Fault(
                        order.id(),
                        order.taskArn(),
                        order.spec(),
                        slots.nextClearBit(MIN_SLOT),
                        deadline,
                        deadline,
                        true,
                        null);
                slots.set(fault.slot());
                if (merged.values().stream().anyMatch(other -> now < other.deadline() && competes(order, other))) {
                    fault = fault.with(
                            State.FAILED,
                            "Another fault already delays or throttles the task's packets to these peers.");
                } else if (order.spec().stress() != null
                        && stresses(merged.values(), order, now) >= MAX_STRESSES_PER_TASK) {
                    fault = fault.with(
                            State.FAILED, "A task can have %d loads at a time.".formatted(MAX_STRESSES_PER_TASK));
                }
            }
            // Only 0 counts in a later message, so that the clocks of the nodes do not matter.
            merged.put(
                    order.id(),
                    (order.remainingMillis() <= 0 ? fault.endingBy(now) : fault).asListed(order.spec(), true));
        }
        merged.replaceAll((_, fault) -> fault.listed() ? fault : fault.endingBy(now));
        return merged;
    }

    private static long stresses(Collection<Fault> faults, DesiredFault order, long now) {
        return faults.stream()
                .filter(other -> other.spec().stress() != null && !other.isOver() && now < other.deadline())
                .filter(other -> Objects.equals(order.taskArn(), other.taskArn()))
                .count();
    }

    /** A packet can wait in only one queue, so one of the two faults would have no effect. */
    private static boolean competes(DesiredFault order, Fault other) {
        return !other.isOver()
                && Objects.equals(order.taskArn(), other.taskArn())
                && queuedPeers(order.spec())
                        .anyMatch(peer -> queuedPeers(other.spec()).anyMatch(its -> overlap(peer, its)));
    }

    private static Stream<String> queuedPeers(FaultSpec spec) {
        FaultSpec.Degradation path = spec.degradation();
        return path == null || path.delayMillis() + path.jitterMillis() + path.bitsPerSecond() == 0
                ? Stream.empty()
                : path.peers().stream();
    }

    private static boolean overlap(String first, String second) {
        IpRange one = IpRange.lenient(first);
        IpRange other = IpRange.lenient(second);
        return (one != null && other != null)
                ? one.overlaps(other)
                : first.equalsIgnoreCase(second) || List.of(first, second).contains(IpRange.ANYWHERE);
    }

    /** A fault that an earlier process has journaled. That process may have died in the middle of a step. */
    static Fault restored(Fault fault, boolean rebooted) {
        Fault current = rebooted ? fault.endingBy(0) : fault;
        return fault.status() == null && fault.isOneShot()
                ? current.with(
                        State.FAILED, "The worker restarted while it injected the fault, and does not repeat it.")
                : current;
    }

    /** The inputs are those of this process's last injection; null if there was none. */
    static Step next(Fault fault, @Nullable LocalTask task, @Nullable Inputs injected, long now) {
        if (fault.isOver()) {
            return Step.NONE;
        }
        if (now >= fault.deadline()
                || (fault.taskArn() != null && (task == null || task.status() == TaskStatus.STOPPED))) {
            return Step.HEAL;
        }
        return (fault.isOneShot() && fault.isActive()) || Inputs.of(fault, task).equals(injected)
                ? Step.NONE
                : Step.INJECT;
    }

    /** The status after {@link Step#HEAL}. */
    static Fault healed(Fault fault, long now) {
        if (fault.isActive()) {
            return fault.with(State.ENDED, null);
        }
        return fault.with(
                State.MISSED,
                now >= fault.deadline() ? "The fault ended before it was injected." : "The task is not running.");
    }

    /**
     * The status after {@link Step#INJECT}.
     *
     * @param found false if no container ran to take it
     */
    static Fault injected(Fault fault, boolean found) {
        if (found) {
            return fault.with(fault.spec().kill() == null ? State.ACTIVE : State.ENDED, null);
        }
        // A restart policy may bring the container back.
        return fault.isActive() ? fault : fault.with(State.MISSED, "The container is not running.");
    }
}
