package io.gantry.control.services.ebs.core;

import io.gantry.common.check.Check;
import io.gantry.common.model.WorkerId;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.kernel.state.FeatureLevel;
import io.gantry.control.kernel.state.Present;
import io.gantry.control.kernel.state.Reply.Rejected;
import io.gantry.control.kernel.state.Schema;
import io.gantry.control.kernel.state.Table;
import io.gantry.control.kernel.state.View;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Declares and reads the state of EBS. */
public final class EbsState {
    public static final ResourceType<EbsVolume> VOLUMES = ResourceType.of(
                    "ebs.volumes",
                    EbsVolume.class,
                    id -> new Rejected("InvalidVolume.NotFound", "The volume '" + id + "' does not exist."))
            .quota(10_000, "VolumeLimitExceeded")
            .tooManyTags("TagLimitExceeded")
            .build();

    public static final ResourceType<EbsSnapshot> SNAPSHOTS = ResourceType.of(
                    "ebs.snapshots",
                    EbsSnapshot.class,
                    id -> new Rejected("InvalidSnapshot.NotFound", "The snapshot '" + id + "' does not exist."))
            .inUse(id -> new Rejected(
                    "InvalidParameterValue",
                    "The snapshot '" + id + "' is managed by AWS Backup. Delete its recovery point instead."))
            .quota(100_000, "SnapshotLimitExceeded")
            .outsideQuota(AutomaticSnapshots::isAutomatic)
            .tooManyTags("TagLimitExceeded")
            .build();

    public static final ResourceType<Garbage> GARBAGE = ResourceType.of(
                    "ebs.garbage",
                    Garbage.class,
                    id -> new Rejected("InvalidSnapshot.NotFound", "The data '" + id + "' does not exist."))
            .quota(Integer.MAX_VALUE, "SnapshotLimitExceeded")
            .build();

    public static final Table<VolumeCopy.Key, VolumeCopy> COPIES =
            Table.of("ebs.copies", VolumeCopy.class, VolumeCopy::key, Table.Scope.INSTALLATION);

    private static final Table<String, Present> BY_SERVICE =
            index(VOLUMES, "byService", volume -> volume.use().service());
    private static final Table<String, Present> BY_VOLUME =
            index(SNAPSHOTS, "byVolume", snapshot -> snapshot.spec().volumeId());
    private static final Table<String, Present> PENDING = index(
            SNAPSHOTS,
            "pending",
            snapshot -> snapshot.pending() && snapshot.copy() != null
                    ? snapshot.copy().worker()
                    : null);

    private EbsState() {}

    public static void declare(Schema.Builder schema) {
        VOLUMES.declare(schema);
        SNAPSHOTS.declare(schema);
        GARBAGE.declare(schema);
        UnknownCopies.declare(schema);
        UnknownImages.declare(schema);
        schema.tables(COPIES)
                .command("ebs.modifyVolume", FeatureLevel.V2, Volumes.Modify.class, Volumes::modify)
                .command("ebs.deleteVolume", FeatureLevel.V2, Volumes.Delete.class, Volumes::delete)
                .command("ebs.reportCopy", FeatureLevel.V2, Volumes.ReportCopy.class, Volumes::report)
                .command("ebs.forgetCopy", FeatureLevel.V2, Volumes.ForgetCopy.class, Volumes::forget)
                .command("ebs.reassignCopy", FeatureLevel.V4, SharedCopies.Reassign.class, SharedCopies::reassign)
                .command("ebs.reportShared", FeatureLevel.V4, SharedCopies.Report.class, SharedCopies::report)
                .command("ebs.startSnapshot", FeatureLevel.V2, Snapshots.Start.class, Snapshots::start)
                .command(
                        "ebs.startAutomaticSnapshot",
                        FeatureLevel.V5,
                        AutomaticSnapshots.Start.class,
                        AutomaticSnapshots::start)
                .command("ebs.endSnapshot", FeatureLevel.V2, Snapshots.End.class, Snapshots::end)
                .command("ebs.deleteSnapshot", FeatureLevel.V2, Snapshots.Delete.class, Snapshots::delete);
    }

    /** The volumes that tasks of a service use or used last. */
    public static Stream<Resource<EbsVolume>> volumesOf(View view, String service) {
        return lookUp(view, VOLUMES, BY_SERVICE, service);
    }

    public static Stream<Resource<EbsSnapshot>> snapshotsOf(View view, String volumeId) {
        return lookUp(view, SNAPSHOTS, BY_VOLUME, volumeId);
    }

    public static Stream<Resource<EbsSnapshot>> pendingOn(View view, WorkerId worker) {
        return lookUp(view, SNAPSHOTS, PENDING, worker);
    }

    /** The copies of all accounts and regions on a worker. */
    public static Stream<VolumeCopy> copiesOn(View view, WorkerId worker) {
        return view.get(COPIES)
                .streamFrom(new VolumeCopy.Key(worker, "", 0))
                .map(Map.Entry::getValue)
                .takeWhile(copy -> copy.key().worker().equals(worker));
    }

    public static long reservedGib(View view, WorkerId worker) {
        return copiesOn(view, worker)
                        .filter(copy -> copy.pool() == null)
                        .mapToLong(VolumeCopy::sizeGib)
                        .sum()
                + UnknownCopies.on(view, worker)
                        .mapToLong(copy -> copy.found().sizeGib())
                        .sum();
    }

    private static <M> Table<String, Present> index(
            ResourceType<M> type, String name, Function<M, @Nullable Object> member) {
        return type.table().index(type.name() + '.' + name, row -> {
            Object value = member.apply(row.model());
            return value == null ? null : value + " " + row.id();
        });
    }

    private static <M> Stream<Resource<M>> lookUp(
            View view, ResourceType<M> type, Table<String, Present> index, Object value) {
        String prefix = value + " ";
        return view.get(index)
                .streamFrom(prefix)
                .map(Map.Entry::getKey)
                .takeWhile(key -> key.startsWith(prefix))
                .map(key -> Check.present(type.find(view, key.substring(prefix.length())), key));
    }
}
