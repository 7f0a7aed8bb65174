package io.gantry.control.services.ebs.core;

import static io.gantry.control.services.ebs.core.EbsState.COPIES;
import static io.gantry.control.services.ebs.core.EbsState.VOLUMES;

import io.gantry.common.check.Check;
import io.gantry.common.model.WorkerId;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.FeatureLevel;
import io.gantry.control.kernel.state.LostHistory;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Schema;
import io.gantry.control.kernel.state.Table;
import io.gantry.control.kernel.state.Tx;
import io.gantry.control.kernel.state.View;
import io.gantry.control.services.ebs.core.VolumeCopy.Role;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ec2.model.Volume;

/** The data on workers' disks and in Ceph that no volume refers to, as after a restore. Only a command deletes it. */
public final class UnknownCopies {
    /**
     * What a worker says about a copy.
     *
     * @param family of the task that had it mounted, if one had
     * @param region the account and region of that task
     * @param pool the Ceph pool that has it; null if it is on the worker's disk
     */
    public record Found(
            VolumeCopy.Key key,
            int sizeGib,
            boolean encrypted,
            @Nullable String family,
            @Nullable AccountRegion region,
            @Nullable String pool) {}

    /** A copy as it was first reported. */
    public record UnknownCopy(Found found, long foundAtMillis) {
        public VolumeCopy.Key key() {
            return found.key();
        }
    }

    /** Replaces the unknown copies on a worker's disk. */
    public record Report(WorkerId worker, List<Found> copies) implements Command {}

    /**
     * Makes a copy the current one of its volume, which is created with these tags if it does not exist. The copy that
     * it displaces becomes an unknown one.
     */
    public record Adopt(VolumeCopy.Key copy, Map<String, String> tags) implements Command {}

    /** Has the worker delete a copy. */
    public record Discard(VolumeCopy.Key copy) implements Command {}

    public static final Table<VolumeCopy.Key, UnknownCopy> TABLE =
            Table.of("ebs.unknownCopies", UnknownCopy.class, UnknownCopy::key, Table.Scope.INSTALLATION);

    /** Bounds the rows that one worker can cause. */
    public static final int MAX_PER_WORKER = 1_000;

    /** A worker finds the real one when it mounts a copy. */
    private static final String ASSUMED_FILE_SYSTEM = "xfs";

    private UnknownCopies() {}

    static void declare(Schema.Builder schema) {
        schema.tables(TABLE)
                .command("ebs.reportUnknown", FeatureLevel.V5, Report.class, UnknownCopies::report)
                .command("ebs.adoptUnknown", FeatureLevel.V5, Adopt.class, UnknownCopies::adopt)
                .command("ebs.discardUnknown", FeatureLevel.V5, Discard.class, UnknownCopies::discard);
    }

    /** Those on a worker's disk. */
    public static Stream<UnknownCopy> on(View view, WorkerId worker) {
        return view.get(TABLE)
                .streamFrom(new VolumeCopy.Key(worker, "", 0))
                .map(Map.Entry::getValue)
                .takeWhile(copy -> copy.key().worker().equals(worker))
                .filter(copy -> copy.found().pool() == null);
    }

    /** Those that the latest restore or recovery has left on disks. Older ones have been passed over. */
    public static Stream<VolumeCopy.Key> recent(View view) {
        return foundAfter(view, LostHistory.lastBeginMillis(view));
    }

    public static Stream<VolumeCopy.Key> foundAfter(View view, long since) {
        return view.get(TABLE)
                .values()
                .filter(copy -> copy.foundAtMillis() > since && copy.found().pool() == null)
                .map(UnknownCopy::key);
    }

    private static Reply report(Tx tx, Report report) {
        Set<VolumeCopy.Key> present = report.copies().stream().map(Found::key).collect(Collectors.toSet());
        on(tx, report.worker())
                .map(UnknownCopy::key)
                .filter(key -> !present.contains(key))
                .toList()
                .forEach(key -> tx.remove(TABLE, key));
        for (Found found : report.copies()) {
            if (tx.get(COPIES, found.key()) == null && tx.get(TABLE, found.key()) == null) {
                tx.put(TABLE, new UnknownCopy(found, tx.nowMillis()));
            }
        }

        return Reply.DONE;
    }

    private static Reply adopt(Tx tx, Adopt adopt) {
        VolumeCopy.Key key = adopt.copy();
        UnknownCopy unknown = tx.get(TABLE, key);
        if (unknown == null) {
            return notFound(key);
        }
        Found found = unknown.found();
        Resource<EbsVolume> row = Objects.requireNonNullElseGet(
                VOLUMES.find(tx, key.volumeId()),
                () -> Resource.of(key.volumeId(), newVolume(tx, found)).withTags(adopt.tags()));
        EbsVolume volume = row.model();
        if (volume.attached()) {
            return new Reply.Rejected(
                    "VolumeInUse", "A task uses another copy of the volume %s. Stop it first.".formatted(row.id()));
        }
        List<VolumeCopy> former = Volumes.copies(tx, volume);
        int sizeGib = Math.max(volume.spec().size(), found.sizeGib());
        var data = new EbsVolume.Data(
                EbsVolume.Status.READY,
                Objects.requireNonNullElse(volume.data().fileSystem(), ASSUMED_FILE_SYSTEM),
                null,
                Stream.concat(former.stream().map(VolumeCopy::key), Stream.of(key))
                        .distinct()
                        .toList(),
                found.sizeGib(),
                found.encrypted(),
                found.pool() == null ? null : new EbsVolume.Shared(found.pool(), tx.nowMillis(), false, null));
        Reply reply = VOLUMES.put(
                tx,
                row.withModel(new EbsVolume(
                        volume.spec().toBuilder().size(sizeGib).build(),
                        data,
                        new EbsVolume.Use(null, volume.use().service(), tx.nowMillis(), 0, null),
                        volume.modification())));
        if (reply instanceof Reply.Rejection) {
            return reply;
        }
        for (VolumeCopy copy : former) {
            if (copy.role() == Role.CURRENT && copy.pool() == null) {
                tx.remove(COPIES, copy.key());
            } else if (copy.role() != Role.DELETING) {
                tx.put(COPIES, copy.as(Role.ABANDONED));
            }
        }
        replace(tx, found, sizeGib, Role.CURRENT);
        return Reply.DONE;
    }

    private static EbsVolume newVolume(View view, Found found) {
        Volume spec = Volume.builder()
                .size(found.sizeGib())
                .encrypted(found.encrypted())
                .volumeType("gp3")
                .availabilityZone(Check.present(view.realm(), "realm").region() + 'a')
                .build();
        return EbsVolume.of(VolumeTypes.complete(spec, null), null);
    }

    private static Reply discard(Tx tx, Discard discard) {
        UnknownCopy unknown = tx.get(TABLE, discard.copy());
        if (unknown == null) {
            return notFound(discard.copy());
        }
        replace(tx, unknown.found(), unknown.found().sizeGib(), Role.DELETING);
        return Reply.DONE;
    }

    /** The worker's capacity is recorded by the next attachment. */
    private static void replace(Tx tx, Found found, int sizeGib, Role role) {
        tx.remove(TABLE, found.key());
        tx.put(COPIES, new VolumeCopy(found.key(), sizeGib, Integer.MAX_VALUE, role, found.pool()));
    }

    private static Reply notFound(VolumeCopy.Key key) {
        return new Reply.Rejected(
                "InvalidVolume.NotFound", "The worker has no unknown copy of %s.".formatted(key.volumeId()));
    }
}
