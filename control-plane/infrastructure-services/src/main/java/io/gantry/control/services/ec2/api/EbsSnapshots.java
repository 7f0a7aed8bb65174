package io.gantry.control.services.ec2.api;

import static io.gantry.control.services.ebs.core.EbsState.SNAPSHOTS;
import static io.gantry.control.services.ec2.api.Ec2Errors.INVALID;
import static io.gantry.control.services.ec2.api.Ec2Resources.SNAPSHOT;
import static io.gantry.control.services.ec2.api.Ec2Resources.onIds;

import io.gantry.control.aws.ModelCopy;
import io.gantry.control.services.ebs.core.EbsSnapshot;
import io.gantry.control.services.ebs.core.EbsState;
import io.gantry.control.services.ebs.core.Snapshots;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.ec2.model.CreateSnapshotRequest;
import software.amazon.awssdk.services.ec2.model.CreateSnapshotResponse;
import software.amazon.awssdk.services.ec2.model.DeleteSnapshotRequest;
import software.amazon.awssdk.services.ec2.model.DescribeSnapshotsRequest;
import software.amazon.awssdk.services.ec2.model.DescribeSnapshotsResponse;
import software.amazon.awssdk.services.ec2.model.Snapshot;

/** Serves the operations on EBS snapshots. A snapshot is visible only to its own account. */
final class EbsSnapshots {
    private static final int MAX_DESCRIPTION_LENGTH = 255;

    private static final Listing<EbsSnapshot, Snapshot> LISTING = new Listing<>(
            SNAPSHOTS,
            (scope, row) -> row.model().spec().toBuilder()
                    .snapshotId(row.id())
                    .ownerId(scope.account())
                    .startTime(Instant.ofEpochMilli(row.createdAtMillis()))
                    .storageTier("standard")
                    .tags(Tags.of(row))
                    .build(),
            new Filters<Snapshot>("snapshot-id", Snapshot::snapshotId, Snapshot::tags)
                    .on("description", Snapshot::description)
                    .on("encrypted", Snapshot::encrypted)
                    .on("owner-id", Snapshot::ownerId)
                    .on("progress", Snapshot::progress)
                    .on("start-time", Snapshot::startTime)
                    .on("status", Snapshot::stateAsString)
                    .on("storage-tier", Snapshot::storageTierAsString)
                    .on("volume-id", Snapshot::volumeId)
                    .on("volume-size", Snapshot::volumeSize));

    private EbsSnapshots() {}

    static void serve(Ec2Operations ec2) {
        ec2.creates(
                        CreateSnapshotRequest.class,
                        "VolumeId! Description",
                        "snap",
                        EbsSnapshots::create,
                        EbsSnapshots::created)
                .alsoNeeds(onIds("VolumeId"));
        ec2.writes(
                        DeleteSnapshotRequest.class,
                        "SnapshotId!",
                        (edit, request) -> edit.apply(request.snapshotId(), new Snapshots.Delete(request.snapshotId())))
                .on(SNAPSHOT);
        ec2.reads(
                DescribeSnapshotsRequest.class,
                "SnapshotIds OwnerIds RestorableByUserIds",
                EbsSnapshots::describeSnapshots);
    }

    private static SdkPojo describeSnapshots(Scope scope, DescribeSnapshotsRequest request) {
        var page = LISTING.page(scope, request, request.snapshotIds());
        return includesCaller(scope, request.ownerIds()) && includesCaller(scope, request.restorableByUserIds())
                ? DescribeSnapshotsResponse.builder()
                        .snapshots(page.rows())
                        .nextToken(page.nextToken())
                        .build()
                : DescribeSnapshotsResponse.builder().snapshots(List.of()).build();
    }

    private static boolean includesCaller(Scope scope, List<String> accounts) {
        return accounts.isEmpty() || accounts.contains("self") || accounts.contains(scope.account());
    }

    private static void create(Edit edit, CreateSnapshotRequest request, String id) {
        String description = Objects.requireNonNullElse(request.description(), "");
        if (description.length() > MAX_DESCRIPTION_LENGTH || description.chars().anyMatch(c -> c < ' ')) {
            throw INVALID.apply(
                    "A description has at most " + MAX_DESCRIPTION_LENGTH + " characters, and no control characters.");
        }
        edit.scope().get(EbsState.VOLUMES, request.volumeId());
        edit.apply(id, new Snapshots.Start(id, request.volumeId(), description, Tags.specified(request, id)));
    }

    private static SdkPojo created(Scope scope, String id) {
        return ModelCopy.into(CreateSnapshotResponse.builder(), LISTING.one(scope, id))
                .build();
    }
}
