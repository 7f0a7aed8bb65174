package io.gantry.control.services.efs.api;

import static io.gantry.control.services.efs.api.EfsResources.ACCESS_POINT;
import static io.gantry.control.services.efs.api.EfsResources.BAD_REQUEST;
import static io.gantry.control.services.efs.api.EfsResources.FILE_SYSTEM;
import static io.gantry.control.services.efs.api.EfsResources.PAGING;
import static io.gantry.control.services.efs.core.EfsState.ACCESS_POINTS;
import static java.util.Objects.requireNonNullElse;

import io.gantry.control.aws.ModelCopy;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.SdkTags;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.efs.core.EfsState;
import java.util.List;
import java.util.stream.Stream;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.efs.model.AccessPointAlreadyExistsException;
import software.amazon.awssdk.services.efs.model.AccessPointDescription;
import software.amazon.awssdk.services.efs.model.CreateAccessPointRequest;
import software.amazon.awssdk.services.efs.model.CreateAccessPointResponse;
import software.amazon.awssdk.services.efs.model.DeleteAccessPointRequest;
import software.amazon.awssdk.services.efs.model.DescribeAccessPointsRequest;
import software.amazon.awssdk.services.efs.model.DescribeAccessPointsResponse;
import software.amazon.awssdk.services.efs.model.LifeCycleState;
import software.amazon.awssdk.services.efs.model.RootDirectory;
import software.amazon.awssdk.services.efs.model.Tag;

/** Serves access points. */
public final class AccessPointApi {
    private AccessPointApi() {}

    public static void declare(ServiceApi service) {
        // Both its own action and the tag action are needed on the file system.
        service.write(CreateAccessPointRequest.class, AccessPointApi::create).creates(FILE_SYSTEM);
        service.read(DescribeAccessPointsRequest.class, AccessPointApi::list)
                .on(FILE_SYSTEM)
                .on(ACCESS_POINT);
        service.writeVoid(DeleteAccessPointRequest.class, ACCESS_POINT::delete).on(ACCESS_POINT);
    }

    private static SdkPojo create(RequestContext context, CreateAccessPointRequest request) {
        var existing = ACCESS_POINTS.findByName(context.state(), request.clientToken());
        if (existing != null && context.earlierReply() == null) {
            throw AccessPointAlreadyExistsException.builder()
                    .accessPointId(existing.id())
                    .message("Access point '%s' already exists with client token '%s'."
                            .formatted(existing.id(), request.clientToken()))
                    .build();
        }
        RootDirectory root = requireNonNullElse(
                request.rootDirectory(), RootDirectory.builder().build());
        String path = requireNonNullElse(root.path(), "/");
        BAD_REQUEST.unless(path.indexOf('\0') < 0, "The path of the root directory contains NUL.");
        String id = EfsResources.newId(context, "fsap");
        String fileSystemId = FILE_SYSTEM.get(context, request).id();
        AccessPointDescription description = AccessPointDescription.builder()
                .accessPointId(id)
                .accessPointArn(ACCESS_POINT.arn(context.region(), id))
                .clientToken(request.clientToken())
                .fileSystemId(fileSystemId)
                .ownerId(context.region().account())
                .posixUser(request.posixUser())
                .rootDirectory(root.toBuilder().path(path).build())
                .build();
        var stored = context.resources(ACCESS_POINTS)
                .create(Resource.of(id, description)
                        .withTags(RequestMembers.tags(request))
                        .withReferences(List.of(EfsState.FILE_SYSTEMS.reference(fileSystemId))));
        return ModelCopy.into(CreateAccessPointResponse.builder(), describe(stored))
                .build();
    }

    private static AccessPointDescription describe(Resource<AccessPointDescription> row) {
        return row.model().toBuilder()
                .lifeCycleState(LifeCycleState.AVAILABLE)
                .name(row.tags().get("Name"))
                .tags(SdkTags.of(row.tags(), Tag::builder))
                .build();
    }

    private static SdkPojo list(RequestContext context, DescribeAccessPointsRequest request) {
        Stream<Resource<AccessPointDescription>> rows;
        if (request.accessPointId() != null) {
            BAD_REQUEST.unless(
                    request.fileSystemId() == null, "Only one of AccessPointId and FileSystemId can be specified.");
            rows = Stream.of(ACCESS_POINT.get(context, request));
        } else if (request.fileSystemId() != null) {
            rows = EfsState.childrenOf(
                    context.state(),
                    ACCESS_POINTS,
                    FILE_SYSTEM.get(context, request).id());
        } else {
            rows = context.resources(ACCESS_POINTS).list("");
        }
        var page = PAGING.page(request, rows);
        return DescribeAccessPointsResponse.builder()
                .accessPoints(page.map(AccessPointApi::describe))
                .nextToken(page.nextToken())
                .build();
    }
}
