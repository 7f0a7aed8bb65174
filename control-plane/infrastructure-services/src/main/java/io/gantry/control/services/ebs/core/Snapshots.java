package io.gantry.control.services.ebs.core;

import static io.gantry.control.services.ebs.core.EbsState.SNAPSHOTS;
import static io.gantry.control.services.ebs.core.EbsState.VOLUMES;

import io.gantry.control.aws.restic.core.ResticState;
import io.gantry.control.kernel.resource.Managed;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Tx;
import io.gantry.control.kernel.state.View;
import java.time.Instant;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;
import java.util.function.BinaryOperator;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ec2.model.Snapshot;

/** The commands about snapshots. */
public final class Snapshots {
    /** Starts a snapshot. That of a volume without a copy is completed at once. */
    public record Start(String id, String volumeId, String description, Map<String, String> tags) implements Command {}

    /** Ends a pending snapshot, with restic's id or with an error. */
    public record End(
            String id, @Nullable String resticId, @Nullable String error) implements Command {}

    /** Deletes a snapshot; its data stays while a volume is being restored from it. */
    public record Delete(String id) implements Command {}

    private Snapshots() {}

    static String newId(RandomGenerator random) {
        return "snap-0" + HexFormat.of().toHexDigits(random.nextLong());
    }

    static Reply start(Tx tx, Start start) {
        return start(tx, start, null);
    }

    static Reply start(Tx tx, Start start, @Nullable Instant clockTime) {
        Resource<EbsVolume> row = VOLUMES.find(tx, start.volumeId());
        if (row == null) {
            return VOLUMES.notFound(start.volumeId());
        }
        EbsVolume volume = row.model();
        if (volume.inError()) {
            return new Reply.Rejected("IncorrectState", "The volume '" + row.id() + "' is in the state 'error'.");
        }
        Snapshot spec = Snapshot.builder()
                .volumeId(row.id())
                .volumeSize(volume.spec().size())
                .encrypted(volume.spec().encrypted())
                .kmsKeyId(volume.spec().kmsKeyId())
                .description(start.description())
                .startTime(clockTime)
                .state("pending")
                .progress("0%")
                .build();
        var snapshot = new EbsSnapshot(spec, volume.data().fileSystem(), volume.copy(), null, false);
        if (volume.copy() == null) {
            snapshot = snapshot.ended(volume.data().source(), null, tx.nowMillis());
        }

        if (!volume.attached() && !isSaved(tx, volume)) {
            // No task writes from now on, so this snapshot can move the volume to another worker.
            EbsVolume.Use use = volume.use();
            VOLUMES.put(
                    tx,
                    row.withModel(volume.with(new EbsVolume.Use(
                            null, use.service(), use.sinceMillis(), use.fencedAtMillis(), start.id()))));
        }
        return SNAPSHOTS.put(
                tx,
                Resource.of(start.id(), snapshot)
                        .withTags(start.tags())
                        .plusTags(Managed.isVisible(row) ? Map.of() : Managed.TAGS));
    }

    static Reply end(Tx tx, End end) {
        Resource<EbsSnapshot> row = SNAPSHOTS.find(tx, end.id());
        if (row == null || !row.model().pending()) {
            return Reply.DONE;
        }
        SnapshotData data = end.resticId() == null
                ? null
                : new SnapshotData(row.model().spec().volumeId(), end.resticId());
        String error = data != null ? null : Objects.requireNonNullElse(end.error(), "The snapshot failed.");
        if (data == null) {
            discardUpload(tx, row);
        }
        return SNAPSHOTS.put(tx, row.withModel(row.model().ended(data, error, tx.nowMillis())));
    }

    static Reply delete(Tx tx, Delete delete) {
        Resource<EbsSnapshot> row = SNAPSHOTS.find(tx, delete.id());
        SnapshotData data = row == null ? null : row.model().data();
        if (data != null) {
            discard(tx, data);
        } else if (row != null && row.model().pending()) {
            discardUpload(tx, row);
        }
        return SNAPSHOTS.delete(tx, delete.id());
    }

    /** Queues the removal of what the job of a failed or cancelled snapshot has stored. */
    private static void discardUpload(Tx tx, Resource<EbsSnapshot> row) {
        String repository = row.model().spec().volumeId();
        if (tx.get(ResticState.REPOSITORIES, repository) != null) {
            discard(tx, new SnapshotData(repository, row.id()));
        }
    }

    private static void discard(Tx tx, SnapshotData data) {
        if (EbsState.GARBAGE.find(tx, data.resticId()) == null) {
            EbsState.GARBAGE.put(tx, Resource.of(data.resticId(), new Garbage(data, null, 0)));
        }
    }

    /** The snapshot that was requested after the volume's last task had stopped, in any state. */
    public static @Nullable Resource<EbsSnapshot> finalOf(View view, EbsVolume volume) {
        String id = volume.use().finalSnapshotId();
        return id == null ? null : SNAPSHOTS.find(view, id);
    }

    /** Whether a completed snapshot has all writes to a volume. */
    static boolean isSaved(View view, EbsVolume volume) {
        Resource<EbsSnapshot> last = finalOf(view, volume);
        return last != null && last.model().completed();
    }

    /** The latest completed snapshot of a volume, else the one that it was created from. */
    public static @Nullable Resource<EbsSnapshot> latestOf(View view, Resource<EbsVolume> volume) {
        String origin = volume.model().spec().snapshotId();
        Stream<Resource<EbsSnapshot>> requested = EbsState.snapshotsOf(view, volume.id())
                .filter(row -> row.model().completed() && !AutomaticSnapshots.isAutomatic(row));
        return Stream.concat(
                        requested,
                        AutomaticSnapshots.completed(view, volume.id()).limit(1))
                // A date in the future does not compare with one of the present, but the order of their writes does.
                .collect(Collectors.toMap(
                        row -> row.isPostdated(view),
                        row -> row,
                        BinaryOperator.maxBy(Comparator.<Resource<EbsSnapshot>>comparingLong(Resource::createdAtMillis)
                                .thenComparingLong(Resource::version))))
                .values()
                .stream()
                .max(Comparator.comparingLong(Resource::version))
                .orElse(origin == null ? null : SNAPSHOTS.find(view, origin));
    }
}
