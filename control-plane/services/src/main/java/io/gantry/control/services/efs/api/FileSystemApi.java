package io.gantry.control.services.efs.api;

import static io.gantry.control.services.efs.api.EfsRequests.require;
import static io.gantry.control.services.efs.core.EfsState.FILE_SYSTEMS;
import static java.util.Objects.requireNonNullElse;

import io.gantry.common.model.FileSystemKey;
import io.gantry.control.aws.ModelCopy;
import io.gantry.control.aws.Operations;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.ec2.core.Zones;
import io.gantry.control.services.efs.core.EfsState;
import io.gantry.control.services.efs.core.FileSystemDeletions;
import io.gantry.control.services.efs.core.StoredFileSystem;
import java.time.Instant;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import software.amazon.awssdk.services.efs.model.CreateFileSystemRequest;
import software.amazon.awssdk.services.efs.model.CreateFileSystemResponse;
import software.amazon.awssdk.services.efs.model.DeleteFileSystemRequest;
import software.amazon.awssdk.services.efs.model.DeleteFileSystemResponse;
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

    public static void serve(Operations operations) {
        operations
                .writes(CreateFileSystemRequest.class, FileSystemApi::create)
                .reads(DescribeFileSystemsRequest.class, FileSystemApi::list)
                .writes(UpdateFileSystemRequest.class, FileSystemApi::update)
                .writes(UpdateFileSystemProtectionRequest.class, FileSystemApi::protect)
                .writes(DeleteFileSystemRequest.class, FileSystemApi::delete);
    }

    static Resource<StoredFileSystem> get(RequestContext context, String idOrArn) {
        return context.resources(FILE_SYSTEMS).get(EfsRequests.id(context, idOrArn));
    }

    static Resource<StoredFileSystem> change(
            RequestContext context, String idOrArn, UnaryOperator<StoredFileSystem> change) {
        return context.resources(FILE_SYSTEMS)
                .update(
                        EfsRequests.id(context, idOrArn),
                        row -> row.withModel(change.apply(row.model())));
    }

    private static CreateFileSystemResponse create(
            RequestContext context, CreateFileSystemRequest request) {
        String token = request.creationToken();
        var existing = FILE_SYSTEMS.findByName(context.state(), token);
        if (existing != null && context.earlierReply() == null) {
            throw FileSystemAlreadyExistsException.builder()
                    .fileSystemId(existing.id())
                    .message(
                            "File system '%s' already exists with creation token '%s'."
                                    .formatted(existing.id(), token))
                    .build();
        }
        boolean encrypted = Boolean.TRUE.equals(request.encrypted());
        require(encrypted || request.kmsKeyId() == null, "KmsKeyId requires Encrypted.");
        String id = EfsRequests.newId(context, "fs");
        String zone = request.availabilityZoneName();
        FileSystemDescription description =
                ModelCopy.into(
                                FileSystemDescription.builder(),
                                request.toBuilder().tags((List<Tag>) null).build())
                        .fileSystemId(id)
                        .fileSystemArn(context.arn(EfsState.SERVICE, "file-system/" + id))
                        .ownerId(context.region().account())
                        .encrypted(encrypted)
                        .performanceMode(
                                requireNonNullElse(
                                        request.performanceMode(), PerformanceMode.GENERAL_PURPOSE))
                        .throughputMode(
                                requireNonNullElse(
                                        request.throughputMode(), ThroughputMode.BURSTING))
                        .availabilityZoneId(
                                zone == null ? null : Zones.idOf(context.region().region(), zone))
                        .fileSystemProtection(
                                protection ->
                                        protection.replicationOverwriteProtection(
                                                ReplicationOverwriteProtection.ENABLED))
                        .build();
        validateThroughput(description);
        var row =
                new StoredFileSystem(
                        description,
                        List.of(),
                        requireNonNullElse(request.backup(), zone != null),
                        null);
        var stored =
                context.resources(FILE_SYSTEMS)
                        .create(Resource.of(id, row).withTags(RequestMembers.tags(request)));
        return ModelCopy.into(CreateFileSystemResponse.builder(), describe(context, stored))
                .build();
    }

    private static void validateThroughput(FileSystemDescription description) {
        require(
                (description.throughputMode() == ThroughputMode.PROVISIONED)
                        == (description.provisionedThroughputInMibps() != null),
                "ProvisionedThroughputInMibps must be set if, and only if, ThroughputMode is provisioned.");
    }

    private static FileSystemDescription describe(
            RequestContext context, Resource<StoredFileSystem> row) {
        return row.model().description().toBuilder()
                .creationTime(Instant.ofEpochMilli(row.createdAtMillis()))
                .lifeCycleState(LifeCycleState.AVAILABLE)
                .name(row.tags().get("Name"))
                .numberOfMountTargets(
                        (int)
                                EfsState.childrenOf(
                                                context.state(), EfsState.MOUNT_TARGETS, row.id())
                                        .count())
                // The member is required; nothing measures it.
                .sizeInBytes(size -> size.value(0L))
                .tags(EfsTags.of(row))
                .build();
    }

    private static DescribeFileSystemsResponse list(
            RequestContext context, DescribeFileSystemsRequest request) {
        String token = request.creationToken();
        Stream<Resource<StoredFileSystem>> rows =
                request.fileSystemId() == null
                        ? context.resources(FILE_SYSTEMS).list("")
                        : Stream.of(get(context, request.fileSystemId()));
        var page =
                EfsRequests.page(
                        rows.filter(
                                row ->
                                        token == null
                                                || token.equals(
                                                        row.model().description().creationToken())),
                        Resource::id,
                        request.maxItems(),
                        request.marker());
        return DescribeFileSystemsResponse.builder()
                .fileSystems(page.rows().stream().map(row -> describe(context, row)).toList())
                .marker(request.marker())
                .nextMarker(page.nextToken())
                .build();
    }

    private static UpdateFileSystemResponse update(
            RequestContext context, UpdateFileSystemRequest request) {
        var stored =
                change(
                        context,
                        request.fileSystemId(),
                        row -> {
                            FileSystemDescription old = row.description();
                            ThroughputMode mode =
                                    requireNonNullElse(
                                            request.throughputMode(), old.throughputMode());
                            Double provisioned = request.provisionedThroughputInMibps();
                            if (provisioned == null && mode == ThroughputMode.PROVISIONED) {
                                provisioned = old.provisionedThroughputInMibps();
                            }
                            FileSystemDescription changed =
                                    old.toBuilder()
                                            .throughputMode(mode)
                                            .provisionedThroughputInMibps(provisioned)
                                            .build();
                            validateThroughput(changed);
                            return row.withDescription(changed);
                        });
        return ModelCopy.into(UpdateFileSystemResponse.builder(), describe(context, stored))
                .build();
    }

    private static UpdateFileSystemProtectionResponse protect(
            RequestContext context, UpdateFileSystemProtectionRequest request) {
        var wanted =
                requireNonNullElse(
                        request.replicationOverwriteProtection(),
                        ReplicationOverwriteProtection.ENABLED);
        require(
                wanted != ReplicationOverwriteProtection.REPLICATING,
                "ReplicationOverwriteProtection must be ENABLED or DISABLED.");
        change(
                context,
                request.fileSystemId(),
                row ->
                        row.withDescription(
                                row.description().toBuilder()
                                        .fileSystemProtection(
                                                protection ->
                                                        protection.replicationOverwriteProtection(
                                                                wanted))
                                        .build()));
        return UpdateFileSystemProtectionResponse.builder()
                .replicationOverwriteProtection(wanted)
                .build();
    }

    private static DeleteFileSystemResponse delete(
            RequestContext context, DeleteFileSystemRequest request) {
        if (context.earlierReply() == null) {
            String id = get(context, request.fileSystemId()).id();
            context.commit(
                    new FileSystemDeletions.DeleteFileSystem(
                            new FileSystemKey(
                                    context.region().account(), context.region().region(), id)));
        }
        return DeleteFileSystemResponse.builder().build();
    }
}
