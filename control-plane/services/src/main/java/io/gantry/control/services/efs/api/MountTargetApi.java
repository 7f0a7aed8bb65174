package io.gantry.control.services.efs.api;

import static io.gantry.control.services.efs.core.EfsState.MOUNT_TARGETS;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.ModelCopy;
import io.gantry.control.aws.Operations;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceCommands;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.services.ec2.core.TaskInterface;
import io.gantry.control.services.ec2.core.TaskInterfaces;
import io.gantry.control.services.ec2.core.Zones;
import io.gantry.control.services.efs.core.EfsState;
import io.gantry.control.services.efs.core.EfsState.MountTarget;
import io.gantry.control.services.efs.core.MountTargets;
import java.util.List;
import java.util.stream.Stream;
import software.amazon.awssdk.services.efs.model.CreateMountTargetRequest;
import software.amazon.awssdk.services.efs.model.CreateMountTargetResponse;
import software.amazon.awssdk.services.efs.model.DeleteMountTargetRequest;
import software.amazon.awssdk.services.efs.model.DeleteMountTargetResponse;
import software.amazon.awssdk.services.efs.model.DescribeMountTargetSecurityGroupsRequest;
import software.amazon.awssdk.services.efs.model.DescribeMountTargetSecurityGroupsResponse;
import software.amazon.awssdk.services.efs.model.DescribeMountTargetsRequest;
import software.amazon.awssdk.services.efs.model.DescribeMountTargetsResponse;
import software.amazon.awssdk.services.efs.model.IpAddressType;
import software.amazon.awssdk.services.efs.model.LifeCycleState;
import software.amazon.awssdk.services.efs.model.ModifyMountTargetSecurityGroupsRequest;
import software.amazon.awssdk.services.efs.model.ModifyMountTargetSecurityGroupsResponse;
import software.amazon.awssdk.services.efs.model.MountTargetDescription;

/** Serves mount targets. */
public final class MountTargetApi {
    private MountTargetApi() {}

    public static void serve(Operations operations) {
        operations
                .writes(CreateMountTargetRequest.class, MountTargetApi::create)
                .reads(DescribeMountTargetsRequest.class, MountTargetApi::list)
                .reads(
                        DescribeMountTargetSecurityGroupsRequest.class,
                        (context, request) -> {
                            String id =
                                    context.resources(MOUNT_TARGETS)
                                            .get(request.mountTargetId())
                                            .id();
                            return DescribeMountTargetSecurityGroupsResponse.builder()
                                    .securityGroups(interfaceOf(context, id).groups())
                                    .build();
                        })
                .writes(
                        ModifyMountTargetSecurityGroupsRequest.class,
                        (context, request) -> {
                            context.commit(
                                    new MountTargets.SetMountTargetGroups(
                                            request.mountTargetId(),
                                            List.copyOf(request.securityGroups())));
                            return ModifyMountTargetSecurityGroupsResponse.builder().build();
                        })
                .writes(
                        DeleteMountTargetRequest.class,
                        (context, request) -> {
                            context.commit(
                                    new MountTargets.DeleteMountTarget(request.mountTargetId()));
                            return DeleteMountTargetResponse.builder().build();
                        });
    }

    private static CreateMountTargetResponse create(
            RequestContext context, CreateMountTargetRequest request) {
        EfsRequests.require(
                request.ipv6Address() == null
                        && (request.ipAddressType() == null
                                || request.ipAddressType() == IpAddressType.IPV4_ONLY),
                "Gantry supports only IPv4 mount targets.");
        Reply reply =
                context.commit(
                        new MountTargets.CreateMountTarget(
                                EfsRequests.newId(context, "fsmt"),
                                EfsRequests.id(context, request.fileSystemId()),
                                request.subnetId(),
                                request.ipAddress(),
                                List.copyOf(request.securityGroups())));
        String id = ((ResourceCommands.Stored) reply).resource().id();
        return ModelCopy.into(
                        CreateMountTargetResponse.builder(),
                        describe(context, context.resources(MOUNT_TARGETS).get(id)))
                .build();
    }

    /** The mount target may have been deleted since the request read it. */
    private static TaskInterface interfaceOf(RequestContext context, String id) {
        TaskInterface eni = TaskInterfaces.of(context.state(), id);
        if (eni == null) {
            throw AwsErrors.of(MOUNT_TARGETS.notFound(id));
        }
        return eni;
    }

    private static MountTargetDescription describe(
            RequestContext context, Resource<MountTarget> row) {
        TaskInterface eni = interfaceOf(context, row.id());
        return MountTargetDescription.builder()
                .mountTargetId(row.id())
                .fileSystemId(row.model().fileSystemId())
                .ownerId(context.region().account())
                .lifeCycleState(LifeCycleState.AVAILABLE)
                .availabilityZoneName(row.model().zone())
                .availabilityZoneId(Zones.idOf(context.region().region(), row.model().zone()))
                .vpcId(eni.vpcId())
                .subnetId(eni.subnetId())
                .ipAddress(eni.privateIp())
                .networkInterfaceId(eni.id())
                .build();
    }

    private static DescribeMountTargetsResponse list(
            RequestContext context, DescribeMountTargetsRequest request) {
        EfsRequests.require(
                RequestMembers.texts(request, "FileSystemId", "MountTargetId", "AccessPointId")
                                .size()
                        == 1,
                "Exactly one of FileSystemId, MountTargetId and AccessPointId must be specified.");
        Stream<Resource<MountTarget>> rows;
        if (request.mountTargetId() != null) {
            rows = Stream.of(context.resources(MOUNT_TARGETS).get(request.mountTargetId()));
        } else {
            String fileSystemId =
                    request.fileSystemId() != null
                            ? FileSystemApi.get(context, request.fileSystemId()).id()
                            : AccessPointApi.get(context, request.accessPointId())
                                    .model()
                                    .fileSystemId();
            rows = EfsState.childrenOf(context.state(), MOUNT_TARGETS, fileSystemId);
        }
        var page = EfsRequests.page(rows, Resource::id, request.maxItems(), request.marker());
        return DescribeMountTargetsResponse.builder()
                .mountTargets(page.rows().stream().map(row -> describe(context, row)).toList())
                .marker(request.marker())
                .nextMarker(page.nextToken())
                .build();
    }
}
