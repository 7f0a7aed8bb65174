package io.gantry.control.services.ec2.api;

import static io.gantry.control.services.ebs.core.EbsState.SNAPSHOTS;
import static io.gantry.control.services.ebs.core.EbsState.VOLUMES;
import static io.gantry.control.services.ec2.api.Ec2Errors.INVALID;
import static io.gantry.control.services.ec2.api.Ec2Resources.VOLUME;
import static io.gantry.control.services.ec2.api.Ec2Resources.onIds;

import io.gantry.control.aws.ModelCopy;
import io.gantry.control.aws.WorkerAttributes;
import io.gantry.control.aws.core.EncryptionWaiver;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.ebs.core.EbsSnapshot;
import io.gantry.control.services.ebs.core.EbsVolume;
import io.gantry.control.services.ebs.core.VolumeEncryption;
import io.gantry.control.services.ebs.core.VolumeTypes;
import io.gantry.control.services.ebs.core.Volumes;
import io.gantry.control.services.ec2.core.Zones;
import io.gantry.control.services.kms.api.KeyMembers;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.ec2.model.CreateVolumeRequest;
import software.amazon.awssdk.services.ec2.model.CreateVolumeResponse;
import software.amazon.awssdk.services.ec2.model.DeleteVolumeRequest;
import software.amazon.awssdk.services.ec2.model.DescribeVolumesModificationsRequest;
import software.amazon.awssdk.services.ec2.model.DescribeVolumesModificationsResponse;
import software.amazon.awssdk.services.ec2.model.DescribeVolumesRequest;
import software.amazon.awssdk.services.ec2.model.DescribeVolumesResponse;
import software.amazon.awssdk.services.ec2.model.ModifyVolumeRequest;
import software.amazon.awssdk.services.ec2.model.ModifyVolumeResponse;
import software.amazon.awssdk.services.ec2.model.Volume;
import software.amazon.awssdk.services.ec2.model.VolumeAttachment;
import software.amazon.awssdk.services.ec2.model.VolumeModification;
import software.amazon.awssdk.services.ec2.model.VolumeType;

/** Serves the operations on EBS volumes. */
final class EbsVolumes {
    private static final Listing<EbsVolume, Volume> LISTING = new Listing<>(
            VOLUMES,
            EbsVolumes::describe,
            new Filters<Volume>("volume-id", Volume::volumeId, Volume::tags)
                    .on("availability-zone", Volume::availabilityZone)
                    .on("create-time", Volume::createTime)
                    .on("encrypted", Volume::encrypted)
                    .on("multi-attach-enabled", Volume::multiAttachEnabled)
                    .on("size", Volume::size)
                    .on("snapshot-id", Volume::snapshotId)
                    .on("status", Volume::stateAsString)
                    .on("volume-type", Volume::volumeTypeAsString)
                    .any("attachment.instance-id", Volume::attachments, VolumeAttachment::instanceId)
                    .any("attachment.status", Volume::attachments, VolumeAttachment::stateAsString)
                    .any(
                            "attachment.delete-on-termination",
                            Volume::attachments,
                            VolumeAttachment::deleteOnTermination));

    private static final Filters<VolumeModification> MODIFICATIONS = new Filters<VolumeModification>(
                    "volume-id", VolumeModification::volumeId, _ -> List.of())
            .on("modification-state", VolumeModification::modificationStateAsString);

    private EbsVolumes() {}

    static void serve(Ec2Operations ec2, AvailabilityZones zones, WorkerAttributes workers) {
        var create = ec2.creates(
                        CreateVolumeRequest.class,
                        "AvailabilityZone AvailabilityZoneId Encrypted Iops KmsKeyId Size SnapshotId Throughput VolumeType VolumeInitializationRate",
                        "vol",
                        (edit, request, id) -> edit.create(Resource.of(id, create(edit.scope(), zones, request))),
                        EbsVolumes::created)
                .alsoNeeds(onIds("SnapshotId"))
                .withoutEffect(
                        "AvailabilityZone",
                        "AvailabilityZoneId",
                        "Iops",
                        "Throughput",
                        "VolumeType",
                        "VolumeInitializationRate");
        KeyMembers.onlyManaged(create, "KmsKeyId")
                .rejectsIf(
                        "Encrypted",
                        VolumeEncryption.ACCEPTED,
                        EncryptionWaiver.VOLUMES.id(),
                        (scope, request) -> VolumeEncryption.isRequested(
                                        scope.state(),
                                        Boolean.TRUE.equals(request.encrypted()),
                                        Objects.toString(request.snapshotId(), ""))
                                ? VolumeEncryption.violation(workers.of(scope.root(), scope.state()))
                                : null);
        ec2.writes(
                        DeleteVolumeRequest.class,
                        "VolumeId!",
                        (edit, request) -> edit.apply(request.volumeId(), new Volumes.Delete(request.volumeId())))
                .on(VOLUME);
        ec2.writes(
                        ModifyVolumeRequest.class,
                        "VolumeId! Size VolumeType Iops Throughput",
                        EbsVolumes::modify,
                        EbsVolumes::modifyVolumeResponse)
                .on(VOLUME)
                .withoutEffect("VolumeType", "Iops", "Throughput");
        ec2.reads(DescribeVolumesRequest.class, "VolumeIds", EbsVolumes::describe);
        ec2.reads(DescribeVolumesModificationsRequest.class, "VolumeIds", EbsVolumes::describeVolumesModifications);
    }

    private static SdkPojo modifyVolumeResponse(Scope scope, List<String> ids) {
        return ModifyVolumeResponse.builder()
                .volumeModification(modification(scope.get(VOLUMES, ids.getFirst()))
                        .findFirst()
                        .orElseThrow())
                .build();
    }

    private static SdkPojo describeVolumesModifications(Scope scope, DescribeVolumesModificationsRequest request) {
        request.volumeIds()
                .forEach(id -> Ec2Errors.require(
                        scope.get(VOLUMES, id).model().modification() != null,
                        "InvalidVolumeModification.NotFound",
                        "Modification for volume '" + id + "' does not exist."));
        var ids = new HashSet<>(request.volumeIds());
        var page = MODIFICATIONS.page(
                request,
                scope.all(VOLUMES)
                        .filter(row -> ids.isEmpty() || ids.contains(row.id()))
                        .flatMap(EbsVolumes::modification));
        return DescribeVolumesModificationsResponse.builder()
                .volumesModifications(page.rows())
                .nextToken(page.nextToken())
                .build();
    }

    private static EbsVolume create(Scope scope, AvailabilityZones zones, CreateVolumeRequest request) {
        if (request.availabilityZone() == null && request.availabilityZoneId() == null) {
            throw Ec2Errors.missing("AvailabilityZone");
        }
        Ec2Errors.require(
                request.kmsKeyId() == null || Boolean.TRUE.equals(request.encrypted()),
                "InvalidParameterDependency",
                "The parameter KmsKeyId requires the parameter Encrypted to be set.");
        String zone = zones.select(
                        scope,
                        Stream.ofNullable(request.availabilityZone()).toList(),
                        Stream.ofNullable(request.availabilityZoneId()).toList())
                .getFirst()
                .zoneName();
        String snapshotId =
                request.snapshotId() == null || request.snapshotId().isEmpty() ? null : request.snapshotId();
        EbsSnapshot from =
                snapshotId == null ? null : scope.get(SNAPSHOTS, snapshotId).model();
        Ec2Errors.require(
                from == null || from.completed(),
                "IncorrectState",
                "The snapshot '" + snapshotId + "' is not completed.");
        Volume spec = Volume.builder()
                .availabilityZone(zone)
                .size(request.size())
                .snapshotId(snapshotId)
                .volumeType(Objects.requireNonNullElse(request.volumeTypeAsString(), "gp2"))
                .iops(request.iops())
                .throughput(request.throughput())
                .encrypted(request.encrypted())
                .kmsKeyId(request.kmsKeyId())
                .volumeInitializationRate(request.volumeInitializationRate())
                .build();
        return EbsVolume.of(validated(spec, from), from);
    }

    private static void modify(Edit edit, ModifyVolumeRequest request) {
        Volume old = edit.model(VOLUMES, request.volumeId()).spec();
        String type = Objects.requireNonNullElse(request.volumeTypeAsString(), old.volumeTypeAsString());
        Volume spec = old.toBuilder()
                .volumeType(type)
                .size(Objects.requireNonNullElse(request.size(), old.size()))
                .iops(request.iops() == null && VolumeTypes.hasIops(type) ? old.iops() : request.iops())
                .throughput(
                        request.throughput() == null && type.equals("gp3") ? old.throughput() : request.throughput())
                .build();
        edit.apply(edit.result(request.volumeId()), new Volumes.Modify(request.volumeId(), validated(spec, null)));
    }

    private static Volume validated(Volume spec, @Nullable EbsSnapshot from) {
        String violation = VolumeTypes.validate(spec, from);
        if (violation != null) {
            throw INVALID.apply(violation);
        }
        return VolumeTypes.complete(spec, from);
    }

    private static Stream<VolumeModification> modification(Resource<EbsVolume> row) {
        EbsVolume volume = row.model();
        boolean done = volume.copy() == null
                || volume.data().sizeGib() >= volume.spec().size();
        return Optional.ofNullable(volume.modification()).stream()
                .map(last -> last.toBuilder()
                        .volumeId(row.id())
                        .modificationState(done ? "completed" : volume.inError() ? "failed" : "modifying")
                        .progress(done ? 100L : 0L)
                        .build());
    }

    private static Volume describe(Scope scope, Resource<EbsVolume> row) {
        EbsVolume volume = row.model();
        Volume spec = volume.spec();
        Volume.Builder shown = spec.toBuilder()
                .volumeId(row.id())
                .createTime(Instant.ofEpochMilli(row.createdAtMillis()))
                .snapshotId(Objects.requireNonNullElse(spec.snapshotId(), ""))
                .availabilityZoneId(Zones.idOf(scope.region(), spec.availabilityZone()))
                .state(volume.inError() ? "error" : volume.attached() ? "in-use" : "available")
                .multiAttachEnabled(false)
                .tags(Tags.of(row))
                .attachments(Optional.ofNullable(volume.use().attachment()).stream()
                        .map(each -> attachment(row, volume, each))
                        .toList());
        if (spec.volumeType() == VolumeType.GP2) {
            shown.iops(Math.clamp(3L * spec.size(), 100, 16_000));
        }
        return shown.build();
    }

    private static VolumeAttachment attachment(
            Resource<EbsVolume> row, EbsVolume volume, EbsVolume.Attachment attachment) {
        return VolumeAttachment.builder()
                .volumeId(row.id())
                .instanceId(attachment.instanceId())
                .deleteOnTermination(attachment.deleteOnTermination())
                .state(volume.data().status() == EbsVolume.Status.CREATING ? "attaching" : "attached")
                .attachTime(Instant.ofEpochMilli(volume.use().sinceMillis()))
                .build();
    }

    private static SdkPojo created(Scope scope, String id) {
        return ModelCopy.into(CreateVolumeResponse.builder(), LISTING.one(scope, id))
                .build();
    }

    private static SdkPojo describe(Scope scope, DescribeVolumesRequest request) {
        Map<String, Volume> disks = InstanceDisks.volumes(scope, request.volumeIds());
        var page = disks.isEmpty()
                ? LISTING.page(scope, request, request.volumeIds())
                : LISTING.filters().page(request, requestedVolumes(scope, request, disks));
        return DescribeVolumesResponse.builder()
                .volumes(page.rows())
                .nextToken(page.nextToken())
                .build();
    }

    private static Stream<Volume> requestedVolumes(
            Scope scope, DescribeVolumesRequest request, Map<String, Volume> disks) {
        return new TreeSet<>(request.volumeIds())
                .stream().map(id -> Objects.requireNonNullElseGet(disks.get(id), () -> LISTING.one(scope, id)));
    }
}
