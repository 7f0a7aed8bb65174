package io.gantry.control.services.ecs.core.transition;

import io.gantry.common.model.WorkerId;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Reply.Cause;
import io.gantry.control.services.ebs.core.EbsVolume;
import io.gantry.control.services.ecs.core.command.InstanceCommand.LoseWorker;
import io.gantry.control.services.ecs.core.reconcile.Losses;
import io.gantry.control.services.ecs.core.state.DisconnectPolicy;
import io.gantry.control.services.ecs.core.state.Fencing;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Worker;
import io.gantry.control.services.ecs.core.volume.TaskVolumes;
import java.util.List;

/**
 * Marks silent workers and their tasks as lost, and restores the tasks of workers that return.
 *
 * <p>A lost task counts neither as healthy nor towards the maximum, so its service replaces it. A fenced task counts as
 * stopped at once and never runs again; one that may be kept stays until its replacement has been started.
 */
final class LossEdits {
    static final String CODE = "TerminationNotice";

    private final Transaction edit;

    LossEdits(Transaction edit) {
        this.edit = edit;
    }

    Reply lose(LoseWorker lose) {
        Worker worker = edit.workerRows().get(lose.worker());
        if (worker == null
                || worker.status() == Worker.Status.INACTIVE
                || worker.connected()
                || worker.session() != lose.session()) {
            return Transaction.refused(Cause.STALE, "The worker is back.");
        }
        List<Task> due = Losses.tasks(edit.before, worker, lose.silentMillis()).toList();
        if (Losses.isLost(edit.before, worker, lose.silentMillis())) {
            edit.putWorker(worker.declaredLost(edit.nowMillis));
            edit.fleet().left(worker);
            edit.touch(worker.id());
        }
        due.forEach(this::lose);
        return Transaction.done();
    }

    private void lose(Task task) {
        DisconnectPolicy loss = task.loss();
        if (loss != null && loss.kept() && task.wanted() && awaitsReplacement(task)) {
            edit.tasks().change(task, task.lost(true));
        } else {
            giveUp(task);
        }
    }

    /** A job's retry, the restore of a volume and the move of one in Ceph begin only once the task is given up. */
    boolean awaitsReplacement(Task task) {
        ServiceKey owner = task.service();
        Service service = owner == null ? null : edit.serviceRows().get(owner);
        boolean restores = service != null && task.footprint().volume() != null && Fencing.restoresLostVolumes(service);
        Resource<EbsVolume> volume = TaskVolumes.rowOf(edit.tx, task);
        boolean moves = service != null
                && service.keepsVolumes()
                && volume != null
                && volume.model().data().shared() != null;
        return owner != null && !restores && !moves;
    }

    /** Lost tasks that others run in the place of. */
    void giveUp(Task task) {
        // Its lease has expired, or it has none to wait for.
        new VolumeEdits(edit).givenUp(task, true);
        edit.tasks().giveUp(edit.task(task.id()), CODE, "Host (container instance " + task.worker() + ") lost.");
        DisconnectPolicy loss = task.loss();
        if (loss != null && !loss.kept()) {
            // Its lease has expired.
            edit.tasks().fenced(task);
        }
    }

    /** A worker is back before some of its tasks have been replaced: they go on. */
    void recover(WorkerId worker) {
        edit.before
                .aliveOn(worker)
                .filter(Task::lost)
                .forEach(task -> edit.tasks().change(task, task.lost(false)));
        SuspicionEdits.clear(edit, worker);
    }
}
