package io.gantry.control.services.ecs.agent;

import io.gantry.common.acs.AcsMessage.GantryTaskLeasesMessage;
import io.gantry.common.acs.AcsMessage.TaskLease;
import io.gantry.common.model.TaskId;
import io.gantry.control.services.ecs.agent.payload.Payloads;
import io.gantry.control.services.ecs.core.command.ConfirmLease;
import io.gantry.control.services.ecs.core.state.DisconnectPolicy;
import io.gantry.control.services.ecs.core.state.Task;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/**
 * Tells one session's worker which of its running tasks have a lease, and records its confirmations. Updates follow a
 * renewal, because a lease that is already over would stop the task at once.
 */
final class LeaseUpdates {
    private static final int MAX_TASKS_PER_MESSAGE = 100;

    private final WorkerSession owner;
    private final SessionContext context;
    private final Set<TaskId> due = new TreeSet<>();
    private boolean started;

    LeaseUpdates(WorkerSession owner, SessionContext context) {
        this.owner = owner;
        this.context = context;
    }

    void markDirty(TaskId task) {
        if (started) {
            due.add(task);
        }
    }

    /** The next update covers all tasks, as the first of a session does. */
    void markAllDirty() {
        started = false;
    }

    /** Sends the leases of the dirty tasks, and repeats those that are not confirmed. */
    void send() {
        if (started && due.isEmpty()) {
            return;
        }
        WorkerStates states = owner.states();
        List<Task> tasks = started
                ? due.stream()
                        .flatMap(id -> Stream.ofNullable(states.find(id)))
                        .filter(Task::alive)
                        .toList()
                : states.alive().toList();
        started = true;
        due.clear();
        var leases = new ArrayList<TaskLease>();
        for (Task task : tasks) {
            DisconnectPolicy loss = task.loss();
            if (loss != null) {
                String arn = context.payloads(states.stateOf(task.id())).arn(task);
                leases.add(new TaskLease(arn, Payloads.lease(task), loss.leaseRequest()));
                if (loss.leaseRequest() != 0) {
                    due.add(task.id());
                }
            }
        }
        leases.stream()
                .gather(Gatherers.windowFixed(MAX_TASKS_PER_MESSAGE))
                .forEach(batch -> owner.send(new GantryTaskLeasesMessage(batch)));
    }

    void confirmed(List<TaskLease> leases) {
        WorkerStates states = owner.states();
        for (TaskLease lease : leases) {
            TaskId id = WorkerSession.taskId(lease.taskArn());
            if (id != null && due.contains(id)) {
                // If the log does not take it, the request is repeated after the next renewal.
                var _ = states.log(context.commands(), states.stateOf(id))
                        .submit(new ConfirmLease(id, lease.request(), owner.number()));
            }
        }
    }
}
