package io.gantry.control.services.ecs.core.transition;

import io.gantry.common.model.WorkerId;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Reply.Cause;
import io.gantry.control.services.ecs.core.command.InstanceCommand.DrainWorker;
import io.gantry.control.services.ecs.core.reconcile.Drains;
import io.gantry.control.services.ecs.core.state.Drain;
import io.gantry.control.services.ecs.core.state.EcsDeadline;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Worker;

/** Drains container instances with a deadline or a rate limit. */
final class DrainEdits {
    private static final String CODE = "TerminationNotice";

    private final Transaction edit;

    DrainEdits(Transaction edit) {
        this.edit = edit;
    }

    /** One that drains already does so anew from now on. */
    Reply begin(DrainWorker drain) {
        Worker worker = edit.workerRows().get(drain.worker());
        if (worker == null || worker.status() == Worker.Status.INACTIVE) {
            return Transaction.refused(Cause.INVALID_PARAMETER, "The specified container instance does not exist.");
        }
        long deadline = drain.deadlineMillis();
        var how = new Drain(
                edit.nowMillis,
                deadline == 0 ? 0 : edit.nowMillis + deadline,
                drain.pace(),
                Math.toIntExact(Drains.moving(edit.before, worker.id()).count()));
        edit.putWorker(worker.drained(how));
        edit.workers().moved(worker);
        if (deadline != 0) {
            edit.due(deadline, EcsDeadline.END_DRAIN, worker.id());
        }
        scheduleNextBatch(worker.id(), how);
        return Transaction.done();
    }

    private void scheduleNextBatch(WorkerId worker, Drain drain) {
        if (drain.waiting(edit.nowMillis) > 0) {
            long at = drain.nextTurnMillis(edit.nowMillis);
            edit.due(at - edit.nowMillis, EcsDeadline.LOOK_AT_DRAIN, worker);
        }
    }

    /** Reconciles the services of a draining container instance, as more of its tasks may move. */
    void reconcile(WorkerId id) {
        Worker worker = edit.workerRows().get(id);
        Drain drain = worker == null ? null : worker.drain();
        if (drain == null) {
            return;
        }
        edit.before.aliveOn(id).map(Task::service).distinct().forEach((ServiceKey service) -> {
            if (service != null && edit.serviceRows().get(service) != null) {
                edit.touch(service);
            }
        });
        scheduleNextBatch(id, drain);
    }

    /** Nothing happens if the container instance was made ACTIVE again, or has more time by now. */
    void end(WorkerId id) {
        Worker worker = edit.workerRows().get(id);
        Drain drain = worker == null ? null : worker.drain();
        if (drain == null || drain.deadlineAtMillis() == 0 || drain.deadlineAtMillis() > edit.nowMillis) {
            return;
        }
        edit.before
                .aliveOn(id)
                .map(Task::id)
                .forEach(task -> edit.tasks()
                        .stop(edit.task(task), CODE, "The time to drain container instance " + id + " is over."));
    }
}
