package io.gantry.control.services.ebs.core;

import static io.gantry.control.services.ebs.core.EbsState.COPIES;
import static io.gantry.control.services.ebs.core.EbsState.VOLUMES;

import io.gantry.common.model.WorkerId;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Tx;
import io.gantry.control.kernel.state.View;
import io.gantry.control.services.ebs.core.EbsVolume.Status;
import io.gantry.control.services.ebs.core.VolumeCopy.Role;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import software.amazon.awssdk.services.ec2.model.Volume;
import software.amazon.awssdk.services.ec2.model.VolumeModification;

/** The commands about volumes and their copies. */
public final class Volumes {
    /** Replaces a volume's configuration. A volume never shrinks. */
    public record Modify(String id, Volume spec) implements Command {}

    /** Deletes a volume that no task uses, and all of its copies. */
    public record Delete(String id) implements Command {}

    /** Stores what a worker reports about the current copy of a volume. */
    public record ReportCopy(VolumeCopy.Key copy, Status status, int sizeGib) implements Command {}

    /** Frees the space of a copy that its worker has deleted. */
    public record ForgetCopy(VolumeCopy.Key copy) implements Command {}

    private Volumes() {}

    /** How large a volume can become on its worker. There is no limit in Ceph, or before it is placed. */
    public static long maxGib(View view, EbsVolume volume) {
        VolumeCopy.Key key = volume.copy();
        VolumeCopy copy = key == null ? null : view.get(COPIES, key);
        return copy == null || copy.pool() != null
                ? Long.MAX_VALUE
                : copy.sizeGib()
                        + copy.capacityGib()
                        - EbsState.reservedGib(view, copy.key().worker());
    }

    static Reply modify(Tx tx, Modify modify) {
        Resource<EbsVolume> row = VOLUMES.find(tx, modify.id());
        if (row == null) {
            return VOLUMES.notFound(modify.id());
        }
        EbsVolume volume = row.model();
        Volume old = volume.spec();
        Volume spec = modify.spec();
        if (spec.size() < old.size()) {
            return new Reply.Rejected("InvalidParameterValue", "New size cannot be smaller than existing size.");
        }
        VolumeCopy.Key key = volume.copy();
        VolumeCopy copy = key == null ? null : tx.get(COPIES, key);
        if (copy != null && spec.size() > copy.sizeGib()) {
            long free = maxGib(tx, volume) - copy.sizeGib();
            if (spec.size() - copy.sizeGib() > free) {
                return new Reply.Rejected(
                        "InsufficientVolumeCapacity",
                        "The worker of the volume has %d GiB left for volumes.".formatted(Math.max(0, free)));
            }
            tx.put(COPIES, copy.sized(spec.size()));
        }
        VolumeModification modification = VolumeModification.builder()
                .originalSize(old.size())
                .originalVolumeType(old.volumeTypeAsString())
                .originalIops(old.iops())
                .originalThroughput(old.throughput())
                .targetSize(spec.size())
                .targetVolumeType(spec.volumeTypeAsString())
                .targetIops(spec.iops())
                .targetThroughput(spec.throughput())
                .startTime(Instant.ofEpochMilli(tx.nowMillis()))
                .build();
        return VOLUMES.put(tx, row.withModel(new EbsVolume(spec, volume.data(), volume.use(), modification)));
    }

    static Reply delete(Tx tx, Delete delete) {
        Resource<EbsVolume> row = VOLUMES.find(tx, delete.id());
        if (row == null) {
            return VOLUMES.notFound(delete.id());
        }
        EbsVolume.Attachment attachment = row.model().use().attachment();
        if (attachment != null) {
            return new Reply.Rejected(
                    "VolumeInUse", "Volume " + row.id() + " is currently attached to task " + attachment.task());
        }
        copies(tx, row.model()).forEach(copy -> tx.put(COPIES, copy.as(Role.DELETING)));
        return VOLUMES.delete(tx, row.id());
    }

    /** Whether a report changes a volume. One that was ready is never created again. */
    public static boolean changes(EbsVolume volume, ReportCopy report) {
        Status known = volume.data().status();
        return report.copy().equals(volume.copy())
                && switch (report.status()) {
                    case READY ->
                        known != Status.READY
                                || report.sizeGib() > volume.data().sizeGib();
                    case FAILED -> known == Status.CREATING;
                    case MISSING -> known == Status.READY;
                    case UNPLACED, CREATING -> false;
                };
    }

    static Reply report(Tx tx, ReportCopy report) {
        Resource<EbsVolume> row = VOLUMES.find(tx, report.copy().volumeId());
        if (row == null || !changes(row.model(), report)) {
            return Reply.DONE;
        }
        EbsVolume volume = row.model();
        VolumeCopy current = tx.get(COPIES, report.copy());
        if (current != null) {
            tx.put(
                    COPIES,
                    current.sized(
                            report.status() == Status.READY ? volume.spec().size() : 0));
        }
        if (report.status() == Status.READY) {
            copies(tx, volume).stream()
                    .filter(copy -> copy.role() == Role.MOVED)
                    .forEach(copy -> tx.put(COPIES, copy.as(Role.DELETING)));
        }
        return VOLUMES.put(tx, row.withModel(volume.with(volume.data().in(report.status(), report.sizeGib()))));
    }

    static Reply forget(Tx tx, ForgetCopy forget) {
        VolumeCopy copy = tx.get(COPIES, forget.copy());
        if (copy != null && copy.role() == Role.DELETING) {
            tx.remove(COPIES, copy.key());
        }
        return Reply.DONE;
    }

    /**
     * The ids of a worker's volumes with a pending snapshot, or detached with their latest writes neither in a snapshot
     * nor in Ceph.
     */
    public static List<String> unsavedOn(View view, WorkerId worker) {
        Stream<String> detached = EbsState.copiesOn(view, worker)
                .filter(copy -> copy.role() == Role.CURRENT)
                .flatMap(copy -> Stream.ofNullable(VOLUMES.find(view, copy.key().volumeId())))
                .filter(row -> !row.model().attached() && !row.model().inError())
                .filter(row -> row.model().data().shared() == null
                        ? !Snapshots.isSaved(view, row.model())
                        : !row.model().data().shared().released())
                .map(Resource::id);
        return Stream.concat(
                        detached,
                        EbsState.pendingOn(view, worker)
                                .map(row -> row.model().spec().volumeId()))
                .distinct()
                .toList();
    }

    /** Removes the copies on the disk of a container instance that can never connect again. */
    public static void forgetWorker(Tx tx, WorkerId worker) {
        EbsState.copiesOn(tx, worker)
                .filter(copy -> copy.pool() == null)
                .toList()
                .forEach(copy -> tx.remove(COPIES, copy.key()));
        UnknownCopies.on(tx, worker).toList().forEach(copy -> tx.remove(UnknownCopies.TABLE, copy.key()));
        if (tx.get(UnknownImages.LISTED, worker) != null) {
            tx.remove(UnknownImages.LISTED, worker);
        }
    }

    static List<VolumeCopy> copies(View view, EbsVolume volume) {
        return volume.data().copies().stream()
                .flatMap(key -> Stream.ofNullable(view.get(COPIES, key)))
                .toList();
    }
}
