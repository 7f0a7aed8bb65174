package io.gantry.control.services.ebs.core;

import static io.gantry.control.services.ebs.core.EbsState.SNAPSHOTS;
import static io.gantry.control.services.ebs.core.EbsState.VOLUMES;

import io.gantry.common.check.Check;
import io.gantry.common.model.SnapshotPolicy;
import io.gantry.common.model.WorkerId;
import io.gantry.control.kernel.resource.Managed;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.FeatureLevel;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.State;
import io.gantry.control.kernel.state.Tx;
import io.gantry.control.kernel.state.View;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Starts and deletes the periodic snapshots of kept volumes on workers' disks. */
public final class AutomaticSnapshots {
    /**
     * Users cannot set or remove it. Its value is the number of the command, which orders snapshots without a clock.
     */
    public static final String TAG = "aws:gantry:automatic";

    private static final long RETRY_MILLIS = Duration.ofMinutes(15).toMillis();

    /** A worker starts its next automatic snapshot once the last has ended, or has run for this long. */
    private static final long STAGGER_MILLIS = Duration.ofMinutes(5).toMillis();

    /**
     * Starts an automatic snapshot, unless the volume has got another since this was decided.
     *
     * @param previous the id of the volume's latest automatic snapshot
     * @param clockMillis of the node. Intervals count from it, because the log's time stands still while it is ahead
     */
    public record Start(
            String id, String volumeId, @Nullable String previous, long clockMillis) implements Command {}

    /**
     * A volume that its worker has reported as available.
     *
     * @param unchangedSince the id of a snapshot that has all of its writes, if that has been completed
     */
    public record Reported(
            Resource<EbsVolume> row, @Nullable String unchangedSince) {}

    private static final long MIN_DETACHED_MILLIS = 300_000;

    private AutomaticSnapshots() {}

    public static boolean isAutomatic(Resource<EbsSnapshot> row) {
        return row.tags().containsKey(TAG);
    }

    /** Whether a volume has pending snapshots, and all of them are automatic. */
    public static boolean isOnlyPending(View view, String volumeId) {
        List<Resource<EbsSnapshot>> pending = EbsState.snapshotsOf(view, volumeId)
                .filter(row -> row.model().pending())
                .toList();
        return !pending.isEmpty() && pending.stream().allMatch(AutomaticSnapshots::isAutomatic);
    }

    static Reply start(Tx tx, Start start) {
        if (!Objects.equals(start.previous(), latestId(tx, start.volumeId()))) {
            return Reply.DONE;
        }
        return Snapshots.start(
                tx,
                new Snapshots.Start(
                        start.id(),
                        start.volumeId(),
                        "Automatic snapshot of " + start.volumeId(),
                        Map.of(TAG, Long.toString(tx.sequence()))),
                Instant.ofEpochMilli(start.clockMillis()));
    }

    /** Starts the snapshot of that volume of a worker which has waited longest, if any is due. */
    public static Optional<Command> next(
            State state,
            VolumeHosts hosts,
            WorkerId worker,
            List<Reported> volumes,
            long nowMillis,
            RandomGenerator random) {
        boolean busy = EbsState.pendingOn(state, worker)
                .anyMatch(row -> isAutomatic(row) && ageMillis(row, nowMillis) < STAGGER_MILLIS);
        if (busy || !FeatureLevel.V5.isIn(state.level())) {
            return Optional.empty();
        }
        return volumes.stream()
                .filter(each -> overdueMillis(state, each.row(), nowMillis) >= 0)
                .filter(each -> needsSnapshot(state, hosts, worker, each, nowMillis))
                .map(Reported::row)
                .max(Comparator.comparingLong(row -> overdueMillis(state, row, nowMillis)))
                .map(row -> new Start(Snapshots.newId(random), row.id(), latestId(state, row.id()), nowMillis));
    }

    /** Negative until the next snapshot is due. */
    private static long overdueMillis(View view, Resource<EbsVolume> row, long nowMillis) {
        SnapshotPolicy policy = policyOf(row);
        if (policy == null) {
            return -1;
        }
        long interval = policy.interval().toMillis();
        return newestFirst(view, row.id())
                .findFirst()
                .map(last -> ageMillis(last, nowMillis)
                        - (last.model().failed() ? Math.min(interval, RETRY_MILLIS) : interval))
                .orElse(Math.abs(nowMillis - row.createdAtMillis()) - interval);
    }

    /** A clock that was set back by more than the interval makes a snapshot due, as one that was set forward does. */
    private static long ageMillis(Resource<EbsSnapshot> row, long nowMillis) {
        return Math.abs(nowMillis - row.model().spec().startTime().toEpochMilli());
    }

    private static boolean needsSnapshot(
            View view, VolumeHosts hosts, WorkerId worker, Reported reported, long nowMillis) {
        EbsVolume volume = reported.row().model();
        if (volume.data().status() != EbsVolume.Status.READY
                || EbsState.snapshotsOf(view, reported.row().id())
                        .anyMatch(each -> each.model().pending()
                                || (each.model().completed() && each.id().equals(reported.unchangedSince())))) {
            return false;
        }
        EbsVolume.Attachment attachment = volume.use().attachment();
        String service = volume.use().service();
        return attachment == null
                // A drain takes a snapshot of its own. The next task of a deployment would wait for the copy.
                ? !Snapshots.isSaved(view, volume)
                        && !hosts.isDraining(view, worker)
                        && Math.abs(nowMillis - volume.use().sinceMillis()) >= MIN_DETACHED_MILLIS
                : !attachment.deleteOnTermination() || (service != null && hosts.keepsVolumes(view, service));
    }

    /** Null for a volume that gets no automatic snapshots. An invalid tag of an earlier release has no effect. */
    private static @Nullable SnapshotPolicy policyOf(Resource<EbsVolume> row) {
        String value = row.tags().getOrDefault(SnapshotPolicy.TAG, "");
        return value.equals(SnapshotPolicy.OFF)
                        || !Managed.isVisible(row)
                        || row.model().data().shared() != null
                ? null
                : Objects.requireNonNullElse(SnapshotPolicy.parse(value), SnapshotPolicy.DEFAULT);
    }

    /** Deletes the generations beyond a volume's policy, obsolete failures, and all snapshots of a deleted volume. */
    static Stream<Command> deletions(View view) {
        return all(view)
                .map(row -> row.model().spec().volumeId())
                .distinct()
                .flatMap(volumeId -> surplus(view, volumeId))
                .map(row -> new Snapshots.Delete(row.id()));
    }

    private static Stream<Resource<EbsSnapshot>> surplus(View view, String volumeId) {
        Resource<EbsVolume> volume = VOLUMES.find(view, volumeId);
        if (volume == null) {
            return newestFirst(view, volumeId);
        }
        SnapshotPolicy policy = policyOf(volume);
        return Stream.concat(
                completed(view, volumeId).skip(policy == null ? Long.MAX_VALUE : policy.generations()),
                newestFirst(view, volumeId)
                        .filter(row -> row.model().failed() && (policy == null || isSuperseded(view, row))));
    }

    private static boolean isSuperseded(View view, Resource<EbsSnapshot> failed) {
        return EbsState.snapshotsOf(view, failed.model().spec().volumeId())
                .filter(other -> other.version() > failed.version())
                .anyMatch(other -> other.model().completed()
                        || (isAutomatic(other) && other.model().failed()));
    }

    /** The ids of the volumes whose last automatic snapshot has failed. */
    public static Stream<String> failing(View view) {
        return all(view)
                .filter(row -> row.model().failed())
                .map(row -> row.model().spec().volumeId())
                .distinct();
    }

    /** A volume's completed automatic snapshots, the newest first. */
    static Stream<Resource<EbsSnapshot>> completed(View view, String volumeId) {
        return newestFirst(view, volumeId).filter(row -> row.model().completed());
    }

    private static @Nullable String latestId(View view, String volumeId) {
        return newestFirst(view, volumeId).findFirst().map(Resource::id).orElse(null);
    }

    private static Stream<Resource<EbsSnapshot>> newestFirst(View view, String volumeId) {
        return EbsState.snapshotsOf(view, volumeId)
                .filter(AutomaticSnapshots::isAutomatic)
                .sorted(Comparator.comparingLong(AutomaticSnapshots::sequence).reversed());
    }

    private static long sequence(Resource<EbsSnapshot> row) {
        return Long.parseLong(Check.present(row.tags().get(TAG), row.id()));
    }

    private static Stream<Resource<EbsSnapshot>> all(View view) {
        return SNAPSHOTS.list(view, "").filter(AutomaticSnapshots::isAutomatic);
    }
}
