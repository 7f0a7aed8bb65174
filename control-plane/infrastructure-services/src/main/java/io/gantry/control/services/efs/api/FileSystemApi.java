package io.gantry.control.services.efs.api;

import static io.gantry.control.services.efs.api.EfsResources.BAD_REQUEST;
import static io.gantry.control.services.efs.api.EfsResources.FILE_SYSTEM;
import static io.gantry.control.services.efs.api.EfsResources.PAGING;
import static io.gantry.control.services.efs.core.EfsState.FILE_SYSTEMS;
import static java.util.Objects.requireNonNullElse;

import io.gantry.common.model.FileSystemKey;
import io.gantry.control.aws.ModelCopy;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.SdkTags;
import io.gantry.control.aws.WorkerAttributes;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.aws.core.EncryptionWaiver;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.ec2.core.Zones;
import io.gantry.control.services.efs.core.EfsState;
import io.gantry.control.services.efs.core.FileSystemDeletions;
import io.gantry.control.services.efs.core.SharedDirectoryEncryption;
import io.gantry.control.services.efs.core.StoredFileSystem;
import io.gantry.control.services.kms.api.KeyMembers;
import java.time.Instant;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.efs.model.CreateFileSystemRequest;
import software.amazon.awssdk.services.efs.model.CreateFileSystemResponse;
import software.amazon.awssdk.services.efs.model.DeleteFileSystemRequest;
import software.amazon.awssdk.services.efs.model.DescribeFileSystemsRequest;
import software.amazon.awssdk.services.efs.model.DescribeFileSystemsResponse;
import software.amazon.awssdk.services.efs.model.FileSystemAlreadyExistsException;
import software.amazon.awssdk.services.efs.model.FileSystemDescription;
import software.amazon.awssdk.services.efs.model.LifeCycleState;
import software.amazon.awssdk.services.efs.model.PerformanceMode;
import software.amazon.awssdk.services.efs.model.ReplicationOverwriteProtection;
import software.amazon.awssdk.services.efs.model.Tag;
import software.amazon.awssdk.services.efs.model.ThroughputMode;
import software.amazon.awssdk.services.efs.model.UpdateFileSystemProtectionRequest;
import software.amazon.awssdk.services.efs.model.UpdateFileSystemProtectionResponse;
import software.amazon.awssdk.services.efs.model.UpdateFileSystemRequest;
import software.amazon.awssdk.services.efs.model.UpdateFileSystemResponse;

/** Serves file systems. */
public final class FileSystemApi {
    private FileSystemApi() {}

    public static void declare(ServiceApi service, WorkerAttributes workers) {
        KeyMembers.onlyManaged(service.write(CreateFileSystemRequest.class, FileSystemApi::create), "KmsKeyId")
                .creates(FILE_SYSTEM)
                .condition("elasticfilesystem:Encrypted", request -> Boolean.TRUE.equals(request.encrypted()))
                .rejectsIf(
                        "Encrypted",
                        SharedDirectoryEncryption.ACCEPTED,
                        EncryptionWaiver.FILE_SYSTEMS.id(),
                        (scope, request) -> Boolean.TRUE.equals(request.encrypted())
                                ? new SharedDirectoryEncryption(workers.of(scope.root(), scope.state()))
                                        .violationAtRest()
                                : null)
                .withoutEffect("PerformanceMode")
                .withoutEffect("ThroughputMode", "ProvisionedThroughputInMibps");
        service.read(DescribeFileSystemsRequest.class, FileSystemApi::list).on(FILE_SYSTEM);
        service.write(UpdateFileSystemRequest.class, FileSystemApi::update)
                .on(FILE_SYSTEM)
                .withoutEffect("ThroughputMode", "ProvisionedThroughputInMibps");
        service.write(UpdateFileSystemProtectionRequest.class, FileSystemApi::protect)
                .on(FILE_SYSTEM)
                .withoutEffect("ReplicationOverwriteProtection");
        service.writeVoid(DeleteFileSystemRequest.class, FileSystemApi::delete).on(FILE_SYSTEM);
    }

    static Resource<StoredFileSystem> change(
            RequestContext context, SdkPojo request, UnaryOperator<StoredFileSystem> change) {
        return FILE_SYSTEM.update(context, request, row -> row.withModel(change.apply(row.model())));
    }

    private static SdkPojo create(RequestContext context, CreateFileSystemRequest request) {
        String token = request.creationToken();
        var existing = FILE_SYSTEMS.findByName(context.state(), token);
        if (existing != null && context.earlierReply() == null) {
            throw FileSystemAlreadyExistsException.builder()
                    .fileSystemId(existing.id())
                    .message(
                            "File system '%s' already exists with creation token '%s'.".formatted(existing.id(), token))
                    .build();
        }
        boolean encrypted = Boolean.TRUE.equals(request.encrypted());
        BAD_REQUEST.unless(encrypted || request.kmsKeyId() == null, "KmsKeyId requires Encrypted.");
        String id = EfsResources.newId(context, "fs");
        String zone = request.availabilityZoneName();
        FileSystemDescription description = ModelCopy.into(
                        FileSystemDescription.builder(),
                        request.toBuilder().tags((List<Tag>) null).build())
                .fileSystemId(id)
                .fileSystemArn(FILE_SYSTEM.arn(context.region(), id))
                .ownerId(context.region().account())
                .encrypted(encrypted)
                .performanceMode(requireNonNullElse(request.performanceMode(), PerformanceMode.GENERAL_PURPOSE))
                .throughputMode(requireNonNullElse(request.throughputMode(), ThroughputMode.BURSTING))
                .availabilityZoneId(
                        zone == null ? null : Zones.idOf(context.region().region(), zone))
                .fileSystemProtection(
                        protection -> protection.replicationOverwriteProtection(ReplicationOverwriteProtection.ENABLED))
                .build();
        validateThroughput(description);
        var row =
                new StoredFileSystem(description, List.of(), requireNonNullElse(request.backup(), zone != null), null);
        var stored =
                context.resources(FILE_SYSTEMS).create(Resource.of(id, row).withTags(RequestMembers.tags(request)));
        return ModelCopy.into(CreateFileSystemResponse.builder(), describe(context, stored))
                .build();
    }

    private static void validateThroughput(FileSystemDescription description) {
        BAD_REQUEST.unless(
                (description.throughputMode() == ThroughputMode.PROVISIONED)
                        == (description.provisionedThroughputInMibps() != null),
                "ProvisionedThroughputInMibps must be set if, and only if, ThroughputMode is provisioned.");
    }

    private static FileSystemDescription describe(RequestContext context, Resource<StoredFileSystem> row) {
        return row.model().description().toBuilder()
                .creationTime(Instant.ofEpochMilli(row.createdAtMillis()))
                .lifeCycleState(LifeCycleState.AVAILABLE)
                .name(row.tags().get("Name"))
                .numberOfMountTargets((int) EfsState.childrenOf(context.state(), EfsState.MOUNT_TARGETS, row.id())
                        .count())
                // The member is required; nothing measures it.
                .sizeInBytes(size -> size.value(0L))
                .tags(SdkTags.of(row.tags(), Tag::builder))
                .build();
    }

    private static SdkPojo list(RequestContext context, DescribeFileSystemsRequest request) {
        var rows = request.fileSystemId() == null
                ? FILE_SYSTEM.list(context.scope())
                : Stream.of(FILE_SYSTEM.get(context, request));
        String token = request.creationToken();
        if (token != null) {
            rows = rows.filter(row -> token.equals(row.model().description().creationToken()));
        }
        var page = PAGING.page(request, rows);
        return DescribeFileSystemsResponse.builder()
                .fileSystems(page.map(row -> describe(context, row)))
                .marker(request.marker())
                .nextMarker(page.nextToken())
                .build();
    }

    private static SdkPojo update(RequestContext context, UpdateFileSystemRequest request) {
        var stored = change(context, request, row -> withThroughput(row, request));
        return ModelCopy.into(UpdateFileSystemResponse.builder(), describe(context, stored))
                .build();
    }

    private static StoredFileSystem withThroughput(StoredFileSystem row, UpdateFileSystemRequest request) {
        FileSystemDescription old = row.description();
        ThroughputMode mode = requireNonNullElse(request.throughputMode(), old.throughputMode());
        Double provisioned = request.provisionedThroughputInMibps();
        if (provisioned == null && mode == ThroughputMode.PROVISIONED) {
            provisioned = old.provisionedThroughputInMibps();
        }
        FileSystemDescription changed = old.toBuilder()
                .throughputMode(mode)
                .provisionedThroughputInMibps(provisioned)
                .build();
        validateThroughput(changed);
        return row.withDescription(changed);
    }

    private static SdkPojo protect(RequestContext context, UpdateFileSystemProtectionRequest request) {
        var wanted =
                requireNonNullElse(request.replicationOverwriteProtection(), ReplicationOverwriteProtection.ENABLED);
        BAD_REQUEST.unless(
                wanted != ReplicationOverwriteProtection.REPLICATING,
                "ReplicationOverwriteProtection must be ENABLED or DISABLED.");
        change(
                context,
                request,
                row -> row.withDescription(row.description().toBuilder()
                        .fileSystemProtection(protection -> protection.replicationOverwriteProtection(wanted))
                        .build()));
        return UpdateFileSystemProtectionResponse.builder()
                .replicationOverwriteProtection(wanted)
                .build();
    }

    private static void delete(RequestContext context, DeleteFileSystemRequest request) {
        if (context.earlierReply() == null) {
            String id = FILE_SYSTEM.get(context, request).id();
            context.commit(new FileSystemDeletions.DeleteFileSystem(new FileSystemKey(
                    context.region().account(), context.region().region(), id)));
        }
    }
}
