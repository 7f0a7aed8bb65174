package io.gantry.control.services.backup.resource;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.gantry.common.check.Check;
import io.gantry.common.model.Arn;
import io.gantry.common.wire.Identity;
import io.gantry.control.aws.RegionLoop.Scope;
import io.gantry.control.aws.SdkTags;
import io.gantry.control.kernel.resource.Managed;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.backup.core.AwsBackupState;
import io.gantry.control.services.backup.core.BackupJobRow;
import io.gantry.control.services.backup.core.ProtectableResource;
import io.gantry.control.services.backup.core.RecoveryPointRow;
import io.gantry.control.services.backup.core.RestoreJobRow;
import io.gantry.control.services.ebs.core.EbsSnapshot;
import io.gantry.control.services.ebs.core.EbsState;
import io.gantry.control.services.ebs.core.EbsVolume;
import io.gantry.control.services.ebs.core.VolumeTypes;
import io.gantry.control.services.ec2.core.Zones;
import io.gantry.control.services.ecs.api.instance.Ec2Instances;
import io.gantry.control.services.iam.auth.ServiceRoles;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.backup.model.BackupJob;
import software.amazon.awssdk.services.ec2.model.CreateSnapshotRequest;
import software.amazon.awssdk.services.ec2.model.CreateSnapshotResponse;
import software.amazon.awssdk.services.ec2.model.CreateVolumeRequest;
import software.amazon.awssdk.services.ec2.model.CreateVolumeResponse;
import software.amazon.awssdk.services.ec2.model.DeleteSnapshotRequest;
import software.amazon.awssdk.services.ec2.model.DeleteSnapshotResponse;
import software.amazon.awssdk.services.ec2.model.Tag;
import software.amazon.awssdk.services.ec2.model.TagSpecification;
import software.amazon.awssdk.services.ec2.model.Volume;

/** Backs up a volume as an EBS snapshot, and restores it as a new volume, through EC2's API. */
final class EbsDriver implements ResourceDriver {
    @Override
    public String type() {
        return "EBS";
    }

    @Override
    public boolean handles(Arn arn) {
        return arn.service().equals("ec2") && arn.resourceType().equals("volume");
    }

    @Override
    public Stream<ProtectableResource> resources(State state, AccountRegion region) {
        return EbsState.VOLUMES.list(state, "").filter(Managed::isVisible).map(row -> describe(region, row));
    }

    @Override
    public @Nullable ProtectableResource find(State state, AccountRegion region, String arn) {
        Resource<EbsVolume> row = EbsState.VOLUMES.find(state, ResourceType.idOf(arn));
        return row != null
                        && Managed.isVisible(row)
                        && volumeArn(region, row.id()).equals(arn)
                ? describe(region, row)
                : null;
    }

    private static ProtectableResource describe(AccountRegion region, Resource<EbsVolume> row) {
        Volume spec = row.model().spec();
        var metadata = new TreeMap<>(Map.of(
                "volumeId", row.id(),
                "availabilityZone", spec.availabilityZone(),
                "volumeType", spec.volumeTypeAsString(),
                "volumeSize", spec.size().toString(),
                "encrypted", String.valueOf(Boolean.TRUE.equals(spec.encrypted()))));
        if (spec.iops() != null) {
            metadata.put("iops", spec.iops().toString());
        }
        if (spec.throughput() != null) {
            metadata.put("throughput", spec.throughput().toString());
        }
        return new ProtectableResource(volumeArn(region, row.id()), row.tags(), metadata);
    }

    @Override
    public CompletableFuture<BackupProgress> backUp(Scope scope, BackupJobRow row, Supplier<Identity> role) {
        BackupJob job = row.job();
        Resource<EbsSnapshot> snapshot = snapshotOf(scope.state(), job);
        if (snapshot == null) {
            if (job.recoveryPointArn() != null) {
                throw ResourceDriver.failure("The snapshot was deleted before it was completed.");
            }
            CreateSnapshotRequest request = CreateSnapshotRequest.builder()
                    .volumeId(ResourceType.idOf(job.resourceArn()))
                    .description(description(job))
                    .tagSpecifications(tags("snapshot", row.recoveryPointTags()))
                    .build();
            return scope.node()
                    .calls()
                    .call(role.get(), request, CreateSnapshotResponse.class, job.backupJobId())
                    .thenApply(created -> Running.creating(snapshotArn(scope, created.snapshotId())));
        }
        String arn = snapshotArn(scope, snapshot.id());
        if (snapshot.model().pending()) {
            return completedFuture(Running.creating(arn));
        }
        if (!snapshot.model().completed()) {
            throw ResourceDriver.failure(
                    "The snapshot failed: " + snapshot.model().spec().stateMessage());
        }
        long bytes = snapshot.model().spec().volumeSize().longValue() << 30;
        return completedFuture(
                new BackedUp(arn, snapshot.id(), bytes, List.of(EbsState.SNAPSHOTS.reference(snapshot.id()))));
    }

    /** The description identifies it even after an outage that outlasted the call's token. */
    private static @Nullable Resource<EbsSnapshot> snapshotOf(State state, BackupJob job) {
        String description = description(job);
        return EbsState.snapshotsOf(state, ResourceType.idOf(job.resourceArn()))
                .filter(row -> description.equals(row.model().spec().description()))
                .findFirst()
                .orElse(null);
    }

    private static String description(BackupJob job) {
        return "Created by AWS Backup for the job " + job.backupJobId();
    }

    @Override
    public CompletableFuture<List<Command>> endBackup(Scope scope, BackupJob job, boolean succeeded) {
        Resource<EbsSnapshot> unwanted = succeeded ? null : snapshotOf(scope.state(), job);
        return unwanted == null ? completedFuture(List.of()) : deleteSnapshot(scope, unwanted.id());
    }

    /** The original zone may have gone with its workers. The region's first zone then replaces it. */
    @Override
    public Map<String, String> withFallbacks(
            State state, String region, RecoveryPointRow point, Map<String, String> metadata) {
        var result = new TreeMap<>(metadata);
        String zone = metadata.getOrDefault("availabilityzone", "");
        if (zone.equals(point.restoreMetadata().get("availabilityZone"))
                && !Zones.isAlwaysValid(region, zone)
                && new Ec2Instances()
                        .instances(state)
                        .noneMatch(each -> zone.equals(each.placement().availabilityZone()))) {
            result.put("availabilityzone", Zones.standard(region).getFirst());
        }
        return result;
    }

    @Override
    public void validateRestore(State state, Map<String, String> metadata) {
        List.of("volumesize", "iops", "throughput").forEach(key -> number(metadata, key));
    }

    @Override
    public CompletableFuture<RestoreProgress> restore(
            Scope scope, RestoreJobRow row, RecoveryPointRow point, Supplier<Identity> role) {
        Map<String, String> metadata = row.metadata();
        String type = Check.present(metadata.get("volumetype"), "volumeType");
        String token = row.job().restoreJobId();
        CreateVolumeRequest request = CreateVolumeRequest.builder()
                .clientToken(token)
                .snapshotId(point.snapshotId())
                .availabilityZone(metadata.get("availabilityzone"))
                .volumeType(type)
                .size(number(metadata, "volumesize"))
                .iops(VolumeTypes.hasIops(type) ? number(metadata, "iops") : null)
                .throughput(type.equals("gp3") ? number(metadata, "throughput") : null)
                .encrypted(Boolean.parseBoolean(metadata.get("encrypted")))
                .kmsKeyId(metadata.get("kmskeyid"))
                .tagSpecifications(tags("volume", row.resourceTags()))
                .build();
        return scope.node()
                .calls()
                .call(role.get(), request, CreateVolumeResponse.class, token)
                .thenApply(created -> new Restored(volumeArn(scope.region(), created.volumeId())));
    }

    @Override
    public CompletableFuture<List<Command>> delete(Scope scope, RecoveryPointRow point) {
        return deleteSnapshot(scope, point.snapshotId());
    }

    /** As the account, so that retention does not depend on a role that may be gone. */
    private static CompletableFuture<List<Command>> deleteSnapshot(Scope scope, String id) {
        if (EbsState.SNAPSHOTS.find(scope.state(), id) == null) {
            return completedFuture(List.of());
        }
        return scope.node()
                .calls()
                .call(
                        new ServiceRoles(AwsBackupState.SERVICE_PRINCIPAL).ofAccount(scope.region()),
                        DeleteSnapshotRequest.builder().snapshotId(id).build(),
                        DeleteSnapshotResponse.class,
                        id)
                .thenApply(_ -> List.of());
    }

    private static @Nullable Integer number(Map<String, String> metadata, String key) {
        String text = metadata.get(key);
        if (text != null && !text.matches("[0-9]{1,9}")) {
            throw ResourceDriver.failure("The metadata '%s' must be a whole number.".formatted(key));
        }
        return text == null ? null : Integer.valueOf(text);
    }

    private static @Nullable List<TagSpecification> tags(String resourceType, Map<String, String> tags) {
        List<Tag> list = SdkTags.of(tags, Tag::builder);
        return list.isEmpty()
                ? null
                : List.of(TagSpecification.builder()
                        .resourceType(resourceType)
                        .tags(list)
                        .build());
    }

    private static String volumeArn(AccountRegion region, String id) {
        return new Arn("ec2", region.region(), region.account(), "volume/" + id).toString();
    }

    private static String snapshotArn(Scope scope, String id) {
        return new Arn("ec2", scope.region().region(), "", "snapshot/" + id).toString();
    }
}
