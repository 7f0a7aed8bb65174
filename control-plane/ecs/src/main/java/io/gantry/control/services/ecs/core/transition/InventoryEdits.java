package io.gantry.control.services.ecs.core.transition;

import io.gantry.common.model.WorkerId;
import io.gantry.control.kernel.resource.Managed;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.FeatureLevel;
import io.gantry.control.kernel.state.LostHistory;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Schema;
import io.gantry.control.kernel.state.Tx;
import io.gantry.control.services.ebs.core.EbsState;
import io.gantry.control.services.ebs.core.EbsVolume;
import io.gantry.control.services.ebs.core.UnknownCopies;
import io.gantry.control.services.ebs.core.VolumeCopy;
import io.gantry.control.services.ecs.core.command.InventoryCommand.AdoptTask;
import io.gantry.control.services.ecs.core.command.InventoryCommand.AdoptVolumes;
import io.gantry.control.services.ecs.core.command.InventoryCommand.ExpectInventories;
import io.gantry.control.services.ecs.core.command.InventoryCommand.ExpectWorker;
import io.gantry.control.services.ecs.core.command.InventoryCommand.VerifyWorker;
import io.gantry.control.services.ecs.core.reconcile.Lanes;
import io.gantry.control.services.ecs.core.state.EcsTables;
import io.gantry.control.services.ecs.core.state.FargatePool;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.TaskVolume;
import io.gantry.control.services.ecs.core.state.UnverifiedWorker;
import io.gantry.control.services.ecs.core.state.Worker;
import java.util.List;
import java.util.Map;

/** Adopts the tasks and volumes that workers got in a history which is lost. */
final class InventoryEdits {

    private InventoryEdits() {}

    static void declare(Schema.Builder schema) {
        schema.tables(UnverifiedWorker.TABLE)
                .command("ecs.expectInventories", FeatureLevel.V5, ExpectInventories.class, (tx, _) -> expect(tx))
                .command("ecs.expectWorker", FeatureLevel.V5, ExpectWorker.class, InventoryEdits::expect)
                .command("ecs.adoptVolumes", FeatureLevel.V5, AdoptVolumes.class, InventoryEdits::adoptVolumes)
                .command("ecs.adoptTask", FeatureLevel.V5, AdoptTask.class, InventoryEdits::adoptTask)
                .command("ecs.verifyWorker", FeatureLevel.V5, VerifyWorker.class, InventoryEdits::verify)
                .onLostHistory(_ -> List.of(new ExpectInventories()));
    }

    private static Reply expect(Tx tx) {
        tx.get(EcsTables.WORKERS)
                .values()
                .filter(worker -> !FargatePool.isProxy(worker) && worker.status() != Worker.Status.INACTIVE)
                .forEach(worker -> tx.put(UnverifiedWorker.TABLE, new UnverifiedWorker(worker.id())));
        return Reply.DONE;
    }

    private static Reply expect(Tx tx, ExpectWorker expect) {
        tx.put(UnverifiedWorker.TABLE, new UnverifiedWorker(expect.worker()));
        return Reply.DONE;
    }

    private static Reply verify(Tx tx, VerifyWorker verify) {
        tx.remove(UnverifiedWorker.TABLE, verify.worker());
        return Reply.DONE;
    }

    private static Reply adoptVolumes(Tx tx, AdoptVolumes adopt) {
        if (!UnverifiedWorker.is(tx, adopt.worker())) {
            return stale();
        }
        UnknownCopies.recent(tx)
                .filter(key -> key.worker().equals(adopt.worker()))
                .toList()
                .forEach(key -> adoptIfNewer(Transaction.of(tx), key));
        return Reply.DONE;
    }

    /**
     * A volume keeps a copy that may have writes from after the restore. A server writes nothing until it is verified.
     */
    private static void adoptIfNewer(Transaction edit, VolumeCopy.Key found) {
        Resource<EbsVolume> row = EbsState.VOLUMES.find(edit.tx, found.volumeId());
        long lostSince = LostHistory.lastBeginMillis(edit.tx);
        if (row == null || row.createdAtMillis() > lostSince) {
            return;
        }
        VolumeCopy.Key current = row.model().copy();
        EbsVolume.Use use = row.model().use();
        if ((current != null && current.generation() >= found.generation())
                || (Managed.isVisible(row) && !LostHistory.isNearRestore(edit.tx, use.sinceMillis()))) {
            return;
        }
        if (use.attachment() != null) {
            Task task = edit.taskRows().get(use.attachment().task());
            if (task == null || use.attachment().deleteOnTermination() || use.sinceMillis() > lostSince) {
                return;
            }
            new VolumeEdits(edit).givenUp(task, true);
            edit.tasks().giveUp(task, LossEdits.CODE, "Its volume has since moved to another container instance.");
            edit.tasks().fenced(task);
        }
        edit.tx.apply(new UnknownCopies.Adopt(found, Map.of()));
    }

    private static Reply adoptTask(Tx tx, AdoptTask adopt) {
        Transaction edit = Transaction.of(tx);
        WorkerId worker = adopt.start().worker();
        Service service = edit.serviceRows().get(adopt.service());
        Service lane = service == null || !service.active() ? null : Lanes.find(service, adopt.lane());
        if (service == null
                || lane == null
                || lane.primary().number() != adopt.deployment()
                || !UnverifiedWorker.is(tx, worker)
                || edit.taskRows().get(adopt.start().task()) != null
                || (service.daemon()
                        && edit.before
                                .aliveOf(service.key())
                                .anyMatch(task -> task.worker().equals(worker)))) {
            return stale();
        }
        TaskVolume wanted = adopt.launch().footprint().volume();
        VolumeCopy.Key volume = adopt.existing().volume();
        if (wanted != null && volume != null && EbsState.VOLUMES.find(tx, volume.volumeId()) == null) {
            tx.apply(new UnknownCopies.Adopt(volume, wanted.tags()));
        }
        edit.serviceRows().put(service.key(), service.planned());
        if (!edit.tasks().adopt(lane, adopt.launch(), adopt.start(), adopt.existing())) {
            return stale();
        }
        edit.services()
                .events()
                .write(
                        service.key(),
                        "has adopted (task %s), which the restored control plane did not know."
                                .formatted(adopt.start().task()));
        return Reply.DONE;
    }

    private static Reply stale() {
        return Transaction.refused(Reply.Refused.Cause.STALE, "It cannot be adopted.");
    }
}
