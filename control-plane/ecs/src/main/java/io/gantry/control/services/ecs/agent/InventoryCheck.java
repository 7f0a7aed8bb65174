package io.gantry.control.services.ecs.agent;

import io.gantry.common.acs.AcsMessage.GantryInventoryMessage;
import io.gantry.common.acs.AcsMessage.TaskIdentifier;
import io.gantry.common.acs.AcsMessage.TaskStopVerificationAck;
import io.gantry.common.acs.AcsMessage.TaskStopVerificationMessage;
import io.gantry.common.model.TaskId;
import io.gantry.common.model.WorkerId;
import io.gantry.control.kernel.log.CommandLog;
import io.gantry.control.services.ecs.core.command.InstanceCommand.ReconcileWorker;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Task.Status;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Compares the tasks that an agent reports with those that the state has on its worker. */
final class InventoryCheck {
    private final WorkerSession owner;
    private final WorkerId worker;
    private final SessionContext context;
    private final TaskDelivery delivery;

    InventoryCheck(WorkerSession owner, WorkerId worker, SessionContext context, TaskDelivery delivery) {
        this.owner = owner;
        this.worker = worker;
        this.context = context;
        this.delivery = delivery;
    }

    /** Confirms the stop of the candidates that should not run; the others keep running. */
    void verifyStops(TaskStopVerificationMessage question) {
        WorkerStates states = owner.states();
        List<TaskIdentifier> stops = question.stopCandidates().stream()
                .filter(candidate -> !shouldRun(states, candidate.taskArn()))
                .map(candidate ->
                        new TaskIdentifier(candidate.taskArn(), candidate.taskClusterArn(), Status.STOPPED.name()))
                .toList();
        owner.send(new TaskStopVerificationAck(
                question.messageId(), context.clock().nowMillis(), stops));
    }

    private boolean shouldRun(WorkerStates states, String arn) {
        TaskId id = WorkerSession.taskId(arn);
        Task task = id == null ? null : states.find(id);
        return task != null && task.worker().equals(worker) && task.alive() && !task.mustStop();
    }

    void reconcile(GantryInventoryMessage inventory) {
        var known = new HashSet<TaskId>();
        inventory.tasks().stream()
                .map(each -> WorkerSession.taskId(each.taskArn()))
                .filter(Objects::nonNull)
                .forEach(known::add);
        repeatUnlessDone(
                context.replica().catchUp().thenRun(() -> context.timers().run(() -> reportMissing(known))));
    }

    private void reportMissing(Set<TaskId> known) {
        WorkerStates states = owner.states();
        states.all().forEach(state -> reportMissing(known, state, states.log(context.commands(), state)));
    }

    private void reportMissing(Set<TaskId> known, ClusterState state, CommandLog log) {
        List<TaskId> missing = state.aliveOn(worker)
                .filter(task -> task.last() == Status.RUNNING)
                .map(Task::id)
                .filter(task -> !known.contains(task) && !delivery.sentStart(task))
                .toList();
        if (!owner.isClosed() && !missing.isEmpty()) {
            repeatUnlessDone(log.submit(new ReconcileWorker(worker, owner.number(), missing)));
        }
    }

    private void repeatUnlessDone(CompletableFuture<?> step) {
        var _ = step.whenComplete((_, failure) -> {
            if (failure != null) {
                context.timers().run(this::repeatInventory);
            }
        });
    }

    /** Closes the session, as an agent reports its inventory only once per session. */
    private void repeatInventory() {
        owner.close("the log did not take the agent's inventory");
    }
}
