package io.gantry.control.services.efs.api;

import static io.gantry.control.services.efs.core.EfsState.ACCESS_POINTS;
import static java.util.Objects.requireNonNullElse;

import io.gantry.control.aws.ModelCopy;
import io.gantry.control.aws.Operations;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.efs.core.EfsState;
import java.util.List;
import java.util.stream.Stream;
import software.amazon.awssdk.services.efs.model.AccessPointAlreadyExistsException;
import software.amazon.awssdk.services.efs.model.AccessPointDescription;
import software.amazon.awssdk.services.efs.model.CreateAccessPointRequest;
import software.amazon.awssdk.services.efs.model.CreateAccessPointResponse;
import software.amazon.awssdk.services.efs.model.DeleteAccessPointRequest;
import software.amazon.awssdk.services.efs.model.DeleteAccessPointResponse;
import software.amazon.awssdk.services.efs.model.DescribeAccessPointsRequest;
import software.amazon.awssdk.services.efs.model.DescribeAccessPointsResponse;
import software.amazon.awssdk.services.efs.model.LifeCycleState;
import software.amazon.awssdk.services.efs.model.RootDirectory;

/** Serves access points. */
public final class AccessPointApi {
    private AccessPointApi() {}

    public static void serve(Operations operations) {
        operations
                .writes(CreateAccessPointRequest.class, AccessPointApi::create)
                .reads(DescribeAccessPointsRequest.class, AccessPointApi::list)
                .writes(
                        DeleteAccessPointRequest.class,
                        (context, request) -> {
                            context.resources(ACCESS_POINTS)
                                    .delete(EfsRequests.id(context, request.accessPointId()));
                            return DeleteAccessPointResponse.builder().build();
                        });
    }

    static Resource<AccessPointDescription> get(RequestContext context, String idOrArn) {
        return context.resources(ACCESS_POINTS).get(EfsRequests.id(context, idOrArn));
    }

    private static CreateAccessPointResponse create(
            RequestContext context, CreateAccessPointRequest request) {
        var existing = ACCESS_POINTS.findByName(context.state(), request.clientToken());
        if (existing != null && context.earlierReply() == null) {
            throw AccessPointAlreadyExistsException.builder()
                    .accessPointId(existing.id())
                    .message(
                            "Access point '%s' already exists with client token '%s'."
                                    .formatted(existing.id(), request.clientToken()))
                    .build();
        }
        RootDirectory root =
                requireNonNullElse(request.rootDirectory(), RootDirectory.builder().build());
        String path = requireNonNullElse(root.path(), "/");
        EfsRequests.require(path.indexOf('\0') < 0, "The path of the root directory contains NUL.");
        String id = EfsRequests.newId(context, "fsap");
        String fileSystemId = EfsRequests.id(context, request.fileSystemId());
        AccessPointDescription description =
                AccessPointDescription.builder()
                        .accessPointId(id)
                        .accessPointArn(context.arn(EfsState.SERVICE, "access-point/" + id))
                        .clientToken(request.clientToken())
                        .fileSystemId(fileSystemId)
                        .ownerId(context.region().account())
                        .posixUser(request.posixUser())
                        .rootDirectory(root.toBuilder().path(path).build())
                        .build();
        var stored =
                context.resources(ACCESS_POINTS)
                        .create(
                                Resource.of(id, description)
                                        .withTags(RequestMembers.tags(request))
                                        .withReferences(
                                                List.of(
                                                        EfsState.FILE_SYSTEMS.reference(
                                                                fileSystemId))));
        return ModelCopy.into(CreateAccessPointResponse.builder(), describe(stored)).build();
    }

    private static AccessPointDescription describe(Resource<AccessPointDescription> row) {
        return row.model().toBuilder()
                .lifeCycleState(LifeCycleState.AVAILABLE)
                .name(row.tags().get("Name"))
                .tags(EfsTags.of(row))
                .build();
    }

    private static DescribeAccessPointsResponse list(
            RequestContext context, DescribeAccessPointsRequest request) {
        Stream<Resource<AccessPointDescription>> rows;
        if (request.accessPointId() != null) {
            EfsRequests.require(
                    request.fileSystemId() == null,
                    "Only one of AccessPointId and FileSystemId can be specified.");
            rows = Stream.of(get(context, request.accessPointId()));
        } else if (request.fileSystemId() != null) {
            rows =
                    EfsState.childrenOf(
                            context.state(),
                            ACCESS_POINTS,
                            FileSystemApi.get(context, request.fileSystemId()).id());
        } else {
            rows = context.resources(ACCESS_POINTS).list("");
        }
        var page = EfsRequests.page(rows, Resource::id, request.maxResults(), request.nextToken());
        return DescribeAccessPointsResponse.builder()
                .accessPoints(page.rows().stream().map(AccessPointApi::describe).toList())
                .nextToken(page.nextToken())
                .build();
    }
}
