package io.gantry.control.services.ecs.core.transition;

import io.gantry.common.model.TaskId;
import io.gantry.common.model.WorkerId;
import io.gantry.control.kernel.state.FeatureLevel.Feature;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Reply.Cause;
import io.gantry.control.services.ecs.core.command.InstanceCommand.InterruptWorker;
import io.gantry.control.services.ecs.core.state.EcsDeadline;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Worker;

/** Drains interrupted container instances, such as spot capacity, and stops their tasks when the notice ends. */
final class InterruptionEdits {
    private static final String CODE = "SpotInterruption";
    private static final String REASON = "Your Spot Task was interrupted.";

    /** So long before an interruption, the tasks that are left start to drain their targets. */
    private static final long DRAIN_MILLIS = 30_000;

    private final Transaction edit;

    InterruptionEdits(Transaction edit) {
        this.edit = edit;
    }

    /** As with ECS's draining of spot instances, services may move their tasks meanwhile. */
    Reply begin(InterruptWorker interrupt) {
        Worker worker = edit.workerRows().get(interrupt.worker());
        if (worker == null || worker.status() == Worker.Status.INACTIVE) {
            return Transaction.refused(Cause.INVALID_PARAMETER, "The specified container instance does not exist.");
        }
        if (worker.interruptAtMillis() == 0) {
            long at = edit.nowMillis + interrupt.noticeMillis();
            edit.managed().clearInstanceStates(worker);
            edit.putWorker(worker.interrupted(at));
            edit.workers().moved(worker);
            schedule(worker.id(), at);
        }
        return Transaction.done();
    }

    void schedule(WorkerId id, long atMillis) {
        edit.tx.schedule(atMillis, EcsDeadline.INTERRUPT_WORKER, id.toString());
        if (edit.tx.has(Feature.DRAIN_BEFORE_INTERRUPTION) && atMillis > edit.nowMillis) {
            edit.tx.schedule(
                    Math.max(edit.nowMillis, atMillis - DRAIN_MILLIS), EcsDeadline.INTERRUPT_WORKER, id.toString());
        }
    }

    /** Nothing happens if the container instance was made ACTIVE again, or is to be interrupted later. */
    void end(WorkerId id) {
        Worker worker = edit.workerRows().get(id);
        if (worker == null
                || worker.interruptAtMillis() == 0
                || worker.interruptAtMillis() - DRAIN_MILLIS > edit.nowMillis) {
            return;
        }
        boolean over = worker.interruptAtMillis() <= edit.nowMillis;
        for (TaskId task : edit.before.aliveOn(id).map(Task::id).toList()) {
            if (over || edit.task(task).targets() != null) {
                edit.tasks().stop(edit.task(task), CODE, REASON);
            }
            Task stopping = edit.task(task);
            if (over && stopping.targets() != null) {
                edit.tasks().change(stopping, edit.targets().remove(stopping));
            }
        }
    }
}
