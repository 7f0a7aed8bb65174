package io.gantry.simulator.check;

import static io.gantry.simulator.rule.InvariantViolation.unless;

import io.gantry.common.acs.AcsTask;
import io.gantry.control.services.ecs.core.command.InstanceCommand.LoseWorker;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.simulator.fault.Fault;
import io.gantry.simulator.fault.FaultKind;
import io.gantry.simulator.node.WorkerMachine;
import io.gantry.simulator.node.World;
import io.gantry.worker.core.ContainerKey;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks that no task is stopped or replaced only because the control plane was unavailable, unless the
 * {@link FencingTable} lists it: its worker does not stop it for an expired lease, and it is not lost with a worker
 * that had no fault.
 */
public final class TasksOutliveOutages implements Invariant {
    /** More renewals than can be in flight: by then a worker knows that a task has no lease. */
    private static final int MAX_RENEWALS_TO_UNFENCE = 10;

    /** How long after a fault has healed its worker may still be lost because of it. */
    private static final long AFTERMATH_MILLIS = 120_000;

    private final World world;
    private final List<Fault> faults;

    /** For each task that the table has listed, its worker's renewals when it last did. */
    private final Map<String, Long> fencedAtRenewal = new HashMap<>();

    /** For each task, its worker's renewals when the first of its containers ended. */
    private final Map<String, Long> endedAtRenewal = new HashMap<>();

    private final Set<String> fenced = new HashSet<>();

    public TasksOutliveOutages(World world, List<Fault> faults) {
        this.world = world;
        this.faults = faults;
    }

    @Override
    public void container(String worker, ContainerKey container, boolean runs) {
        WorkerMachine machine = world.worker(worker);
        if (!runs && machine != null) {
            endedAtRenewal.putIfAbsent(container.taskId(), machine.leaseRenewals());
        }
    }

    @Override
    public void applied(Step step) {
        ClusterState state = step.after();
        if (!state.policy().equals(step.before().policy())) {
            state.tasks().values().filter(Task::alive).forEach(task -> note(state, task));
        }
        state.services()
                .forEachChange(
                        step.before().services(), (key, _) -> state.aliveOf(key).forEach(task -> note(state, task)));
        step.forEachTask((was, now) -> {
            if (was == null && now != null) {
                note(state, now);
            } else if (was != null
                    && now != null
                    && was.alive()
                    && was.wanted()
                    && !fenced.contains(now.id().toString())) {
                check(step, was, now);
            }
        });
    }

    private void note(ClusterState state, Task task) {
        String id = task.id().toString();
        if (FencingTable.lists(state, task)) {
            fenced.add(id);
        } else if (fenced.remove(id)) {
            WorkerMachine machine = world.instance(task.worker());
            fencedAtRenewal.put(id, machine == null ? 0 : machine.leaseRenewals());
        }
    }

    private void check(Step step, Task was, Task now) {
        unless(
                !AcsTask.LEASE_EXPIRED.equals(now.stoppedReason())
                        || mayStillHaveLease(now.id().toString()),
                "task %s is not fenced, and was stopped because its worker reached no quorum",
                now.id());
        boolean lost = step.command() instanceof LoseWorker && !was.lost() && (now.lost() || !now.alive());
        unless(
                !lost || hadFault(world.instance(now.worker())),
                "task %s is lost, although its worker had no fault",
                now.id());
    }

    /** A worker with a full disk cannot journal that a lease is gone. */
    private boolean mayStillHaveLease(String task) {
        Long since = fencedAtRenewal.get(task);
        return since != null
                && (endedAtRenewal.getOrDefault(task, since) - since <= MAX_RENEWALS_TO_UNFENCE
                        || faults.stream().anyMatch(fault -> fault.kind() == FaultKind.WORKER_DISK_FULL));
    }

    private boolean hadFault(@Nullable WorkerMachine machine) {
        long now = world.eventQueue().nowNanos() / 1_000_000;
        return machine != null && machine.wasSilencedAfter(now - AFTERMATH_MILLIS);
    }
}
