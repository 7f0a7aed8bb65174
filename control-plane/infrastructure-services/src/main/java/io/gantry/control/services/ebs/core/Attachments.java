package io.gantry.control.services.ebs.core;

import static io.gantry.control.services.ebs.core.EbsState.COPIES;
import static io.gantry.control.services.ebs.core.EbsState.VOLUMES;

import io.gantry.common.check.Check;
import io.gantry.common.model.TaskId;
import io.gantry.common.model.WorkerId;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.FeatureLevel.Feature;
import io.gantry.control.kernel.state.Tx;
import io.gantry.control.services.ebs.core.EbsVolume.Attachment;
import io.gantry.control.services.ebs.core.EbsVolume.Data;
import io.gantry.control.services.ebs.core.EbsVolume.Status;
import io.gantry.control.services.ebs.core.EbsVolume.Use;
import io.gantry.control.services.ebs.core.VolumeCopy.Role;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Attaches and detaches volumes in the transaction that places or stops a task. */
public final class Attachments {
    /**
     * Where a task needs a volume.
     *
     * @param capacityGib the worker's space for volumes
     * @param sizeGib at least the volume's size
     * @param fileSystem for a volume that has none yet
     * @param encrypts whether the worker can encrypt a new copy
     * @param pool the Ceph pool for a new copy; null for the worker's disk
     */
    public record Target(
            WorkerId worker,
            long capacityGib,
            int sizeGib,
            String fileSystem,
            boolean encrypts,
            @Nullable String pool) {}

    private Attachments() {}

    /**
     * Attaches a volume, stored or not, that no task uses. It gets a new generation if it has no usable copy, or is to
     * be restored.
     *
     * @param restore a completed snapshot that replaces the current copy
     * @return the copy that the task uses
     */
    public static VolumeCopy.Key attach(
            Tx tx,
            Resource<EbsVolume> row,
            @Nullable Resource<EbsSnapshot> restore,
            Target target,
            Attachment attachment,
            @Nullable String service) {
        EbsVolume volume = row.model();
        Check.that(!volume.attached(), row.id());
        boolean keeps =
                restore == null && volume.copy() != null && volume.data().status() != Status.FAILED;
        Data data = !keeps
                ? nextGeneration(tx, row, restore, target)
                : volume.data().shared() == null
                        ? volume.data()
                        : SharedCopies.handOver(tx, volume, target.worker(), true);
        VolumeCopy.Key key = data.copies().getLast();
        Check.that(key.worker().equals(target.worker()), key);
        tx.put(
                COPIES,
                new VolumeCopy(
                        key,
                        target.sizeGib(),
                        target.capacityGib(),
                        Role.CURRENT,
                        data.shared() == null ? null : data.shared().pool()));
        VOLUMES.put(
                tx,
                row.withModel(new EbsVolume(
                        volume.spec().toBuilder().size(target.sizeGib()).build(),
                        data,
                        new Use(attachment, service, tx.nowMillis(), 0, null),
                        volume.modification())));
        return key;
    }

    private static Data nextGeneration(
            Tx tx, Resource<EbsVolume> row, @Nullable Resource<EbsSnapshot> restore, Target target) {
        EbsVolume volume = row.model();
        VolumeCopy.Key last = volume.copy();
        VolumeCopy old = last == null ? null : tx.get(COPIES, last);
        if (old != null) {
            Role role = restore == null
                    ? Role.DELETING
                    : restore.id().equals(volume.use().finalSnapshotId()) ? Role.MOVED : Role.ABANDONED;
            tx.put(COPIES, old.as(role));
        }
        // A command's number is never used twice, whereas a client token can repeat a volume's id.
        var next = new VolumeCopy.Key(target.worker(), row.id(), tx.sequence());
        return new Data(
                Status.CREATING,
                Objects.requireNonNullElse(volume.data().fileSystem(), target.fileSystem()),
                restore == null ? volume.data().source() : restore.model().data(),
                Stream.concat(Volumes.copies(tx, volume).stream().map(VolumeCopy::key), Stream.of(next))
                        .toList(),
                0,
                tx.has(Feature.VOLUME_ENCRYPTION)
                        && target.encrypts()
                        && Boolean.TRUE.equals(volume.spec().encrypted()),
                target.pool() == null ? null : new EbsVolume.Shared(target.pool(), tx.nowMillis(), false, null));
    }

    /** Records that a task runs on a copy, which therefore must never be created again. */
    public static void inUse(Tx tx, VolumeCopy.Key copy) {
        Resource<EbsVolume> row = VOLUMES.find(tx, copy.volumeId());
        if (row != null && row.model().data().status() == Status.CREATING) {
            Volumes.report(tx, new Volumes.ReportCopy(copy, Status.READY, 0));
        }
    }

    /**
     * Detaches a volume from a task, if the task still has it.
     *
     * @param retain whether it is kept although it was attached to be deleted
     * @param fencedAtMillis as in {@link Use}
     */
    public static void detach(Tx tx, String id, TaskId task, boolean retain, long fencedAtMillis) {
        Resource<EbsVolume> row = VOLUMES.find(tx, id);
        Attachment attachment = row == null ? null : row.model().use().attachment();
        if (row == null || attachment == null || !attachment.task().equals(task)) {
            return;
        }
        VOLUMES.put(
                tx,
                row.withModel(row.model()
                        .with(new Use(null, row.model().use().service(), tx.nowMillis(), fencedAtMillis, null))));
        if (attachment.deleteOnTermination() && !retain) {
            Volumes.delete(tx, new Volumes.Delete(id));
        }
    }
}
