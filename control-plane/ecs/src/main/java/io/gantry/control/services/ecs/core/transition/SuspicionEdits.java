package io.gantry.control.services.ecs.core.transition;

import io.gantry.common.model.TaskId;
import io.gantry.common.model.WorkerId;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Reply.Cause;
import io.gantry.control.kernel.state.Tx;
import io.gantry.control.services.ecs.core.command.SuspectWorker;
import io.gantry.control.services.ecs.core.reconcile.Suspicions;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.SuspectedWorker;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Worker;
import io.gantry.control.services.servicediscovery.core.CloudMapInstances;
import java.util.List;
import java.util.stream.Stream;

/** Begins and ends the state of a {@link SuspectedWorker}. */
final class SuspicionEdits {
    private SuspicionEdits() {}

    static Reply suspect(Tx tx, SuspectWorker command) {
        Transaction edit = Transaction.of(tx);
        Worker worker = edit.workerRows().get(command.worker());
        if (worker == null || worker.connected() || worker.session() != command.session()) {
            return Transaction.refused(Cause.STALE, "The worker is back.");
        }
        SuspectedWorker suspected = Suspicions.of(edit.before, worker);
        if (!suspected.isEmpty()) {
            tx.put(SuspectedWorker.TABLE, suspected);
        }
        suspected.hidden().forEach(task -> CloudMapInstances.deregisterTask(tx, task.toString()));
        for (ServiceKey service : servicesOf(edit, suspected.replaced())) {
            edit.services()
                    .events()
                    .write(
                            service,
                            "is replacing its last tasks, because (container-instance %s) does not answer."
                                    .formatted(worker.id()));
            edit.touch(service);
        }
        return Transaction.done();
    }

    /** The worker is back, and its tasks count again. */
    static void clear(Transaction edit, WorkerId worker) {
        SuspectedWorker suspected = edit.tx.get(SuspectedWorker.TABLE, worker);
        if (suspected != null) {
            edit.tx.remove(SuspectedWorker.TABLE, worker);
            tasks(edit, suspected.hidden()).forEach(new RegistryEdits(edit)::restore);
            servicesOf(edit, suspected.replaced()).forEach(edit::touch);
        }
    }

    private static Stream<Task> tasks(Transaction edit, List<TaskId> ids) {
        return ids.stream().flatMap(id -> Stream.ofNullable(edit.taskRows().get(id)));
    }

    private static List<ServiceKey> servicesOf(Transaction edit, List<TaskId> ids) {
        return tasks(edit, ids)
                .flatMap(task -> Stream.ofNullable(task.service()))
                .distinct()
                .toList();
    }
}
