package io.gantry.control.services.ecs.core.transition;

import io.gantry.common.model.WorkerId;
import io.gantry.control.kernel.state.FeatureLevel;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Schema;
import io.gantry.control.services.ecs.core.command.SetImpairment;
import io.gantry.control.services.ecs.core.reconcile.ServiceTasks;
import io.gantry.control.services.ecs.core.state.EcsDeadline;
import io.gantry.control.services.ecs.core.state.Impairment;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Worker;
import java.util.stream.Stream;

/** Records that a worker is impaired, and frees services of the tasks that it cannot start. */
final class ImpairmentEdits {
    /** A container engine that is only slow for a moment keeps the tasks that it is starting. */
    private static final long PENDING_GRACE_MILLIS = 30_000;

    private final Transaction edit;

    ImpairmentEdits(Transaction edit) {
        this.edit = edit;
    }

    static void declare(Schema.Builder schema) {
        schema.command(
                "ecs.setImpairment",
                FeatureLevel.V3,
                SetImpairment.class,
                (tx, set) -> new ImpairmentEdits(Transaction.of(tx)).set(set));
    }

    private Reply set(SetImpairment set) {
        Worker worker = edit.workerRows().get(set.worker());
        if (worker == null || worker.status() == Worker.Status.INACTIVE) {
            return Transaction.done();
        }
        String reason = set.reason();
        Impairment known = worker.impairment();
        if (reason != null && known != null) {
            edit.putWorker(worker.with(new Impairment(reason, known.sinceMillis())));
        } else if (reason != null || known != null) {
            Worker next = worker.with(reason == null ? null : new Impairment(reason, edit.nowMillis));
            edit.putWorker(next);
            changed(next);
        }
        return Transaction.done();
    }

    /** A worker or its proxy has become impaired, or has recovered. */
    void changed(Worker worker) {
        edit.workers().moved(worker);
        if (worker.impaired()) {
            edit.due(PENDING_GRACE_MILLIS, EcsDeadline.STOP_PENDING_TASKS, worker.id());
            edit.before.aliveOn(worker.id()).filter(task -> !task.wanted()).forEach(this::stopping);
        }
    }

    /** Reconciles a service again when an impaired worker is overdue with a stop. */
    void stopping(Task task) {
        Worker worker = edit.workerRows().get(task.worker());
        ServiceKey service = task.service();
        if (service != null && worker != null && worker.impaired()) {
            edit.services().reconcileLater(service, ServiceTasks.OVERDUE_STOP_MILLIS);
        }
    }

    /** Stops the pending tasks that their services can start elsewhere. */
    void stopPending(WorkerId id) {
        Worker worker = edit.workerRows().get(id);
        Impairment impairment = worker == null ? null : worker.impairment();
        if (impairment == null || edit.nowMillis < impairment.sinceMillis() + PENDING_GRACE_MILLIS) {
            return;
        }
        String reason = "The container instance is impaired: " + impairment.reason() + '.';
        edit.before
                .aliveOn(id)
                .flatMap(task -> Stream.ofNullable(edit.taskRows().get(task.id())))
                .filter(task -> task.last() == Task.Status.PENDING && isReplica(task))
                .toList()
                .forEach(task -> edit.tasks().stop(task, "ServiceSchedulerInitiated", reason));
    }

    private boolean isReplica(Task task) {
        ServiceKey key = task.service();
        Service service = key == null ? null : edit.serviceRows().get(key);
        return service != null && !service.daemon();
    }
}
