package io.gantry.control.services.ecs.agent;

import io.gantry.common.acs.AcsMessage.GantryInventoryMessage;
import io.gantry.common.acs.AcsMessage.GantryInventoryMessage.KnownTask;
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
import io.gantry.control.services.ecs.core.state.Worker;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Compares the tasks that an agent reports with those that the state has on its worker. */
final class InventoryCheck {
    private final WorkerSession owner;
    private final WorkerId worker;
    private final SessionContext context;
    private final TaskDelivery delivery;
    private final InventoryImport imported;
    private @Nullable TaskStopVerificationMessage deferred;

    InventoryCheck(
            WorkerSession owner,
            WorkerId worker,
            SessionContext context,
            TaskDelivery delivery,
            InventoryImport imported) {
        this.imported = imported;
        this.owner = owner;
        this.worker = worker;
        this.context = context;
        this.delivery = delivery;
    }

    /** Confirms the stop of the candidates that should not run; the others keep running. */
    void verifyStops(TaskStopVerificationMessage question) {
        WorkerStates states = owner.states();
        if (isUnverified(states)) {
            deferred = question;
            return;
        }
        List<TaskIdentifier> stops = question.stopCandidates().stream()
                .filter(candidate -> !shouldRun(states, candidate.taskArn()))
                .map(candidate ->
                        new TaskIdentifier(candidate.taskArn(), candidate.taskClusterArn(), Status.STOPPED.name()))
                .toList();
        owner.send(new TaskStopVerificationAck(
                question.messageId(), context.clock().nowMillis(), stops));
    }

    /** Answers the question that came while the state could not know the worker's tasks. */
    void answerDeferredQuestion() {
        TaskStopVerificationMessage question = deferred;
        if (question != null) {
            deferred = null;
            verifyStops(question);
        }
    }

    private boolean isUnverified(WorkerStates states) {
        Worker row = states.own().workers().get(worker);
        return row != null && InventoryImport.isPending(states.own().state(), row);
    }

    private boolean shouldRun(WorkerStates states, String arn) {
        TaskId id = WorkerSession.taskId(arn);
        Task task = id == null ? null : states.find(id);
        return task != null && task.worker().equals(worker) && task.alive() && !task.mustStop();
    }

    void reconcile(GantryInventoryMessage inventory) {
        repeatUnlessDone(
                context.replica().catchUp().thenRun(() -> context.timers().run(() -> compare(inventory))));
    }

    private void compare(GantryInventoryMessage inventory) {
        if (owner.isClosed()) {
            return;
        }
        var known = new HashMap<TaskId, String>();
        for (KnownTask task : inventory.tasks()) {
            TaskId id = WorkerSession.taskId(task.taskArn());
            if (id != null) {
                known.put(id, task.status());
            }
        }
        WorkerStates states = owner.states();
        var ended = new HashSet<TaskId>();
        states.all()
                .forEach(state ->
                        ended.addAll(reportMissing(known.keySet(), state, states.log(context.commands(), state))));
        List<Task> stopped = states.alive()
                .filter(task -> Status.STOPPED.name().equals(known.get(task.id())))
                .toList();
        delivery.requestReports(states, stopped);
        if (isUnverified(states)) {
            stopped.forEach(task -> ended.add(task.id()));
            imported.received(inventory, ended);
        }
    }

    private List<TaskId> reportMissing(Set<TaskId> known, ClusterState state, CommandLog log) {
        List<TaskId> missing = state.aliveOn(worker)
                .filter(task -> task.last() == Status.RUNNING)
                .map(Task::id)
                .filter(task -> !known.contains(task) && !delivery.sentStart(task))
                .toList();
        if (!missing.isEmpty()) {
            repeatUnlessDone(log.submit(new ReconcileWorker(worker, owner.number(), missing)));
        }
        return missing;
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
