package io.gantry.control.services.efs.api;

import static io.gantry.control.services.efs.api.EfsResources.ACCESS_POINT;
import static io.gantry.control.services.efs.api.EfsResources.BAD_REQUEST;
import static io.gantry.control.services.efs.api.EfsResources.FILE_SYSTEM;
import static io.gantry.control.services.efs.api.EfsResources.PAGING;
import static io.gantry.control.services.efs.core.EfsState.MOUNT_TARGETS;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.ModelCopy;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.api.ServiceApi;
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
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.efs.model.CreateMountTargetRequest;
import software.amazon.awssdk.services.efs.model.CreateMountTargetResponse;
import software.amazon.awssdk.services.efs.model.DeleteMountTargetRequest;
import software.amazon.awssdk.services.efs.model.DescribeMountTargetSecurityGroupsRequest;
import software.amazon.awssdk.services.efs.model.DescribeMountTargetSecurityGroupsResponse;
import software.amazon.awssdk.services.efs.model.DescribeMountTargetsRequest;
import software.amazon.awssdk.services.efs.model.DescribeMountTargetsResponse;
import software.amazon.awssdk.services.efs.model.IpAddressType;
import software.amazon.awssdk.services.efs.model.LifeCycleState;
import software.amazon.awssdk.services.efs.model.ModifyMountTargetSecurityGroupsRequest;
import software.amazon.awssdk.services.efs.model.MountTargetDescription;

/** Serves mount targets. */
public final class MountTargetApi {
    private MountTargetApi() {}

    public static void declare(ServiceApi service) {
        service.write(CreateMountTargetRequest.class, MountTargetApi::create)
                .on(FILE_SYSTEM)
                .rejects("Ipv6Address")
                .restricts("IpAddressType", "IPV4_ONLY");
        service.read(DescribeMountTargetsRequest.class, MountTargetApi::list)
                .on(FILE_SYSTEM)
                .on(ACCESS_POINT)
                .on(FILE_SYSTEM, MountTargetApi::fileSystemOf);
        service.read(DescribeMountTargetSecurityGroupsRequest.class, MountTargetApi::groups)
                .on(FILE_SYSTEM, MountTargetApi::fileSystemOf);
        service.writeVoid(ModifyMountTargetSecurityGroupsRequest.class, MountTargetApi::setGroups)
                .on(FILE_SYSTEM, MountTargetApi::fileSystemOf);
        service.writeVoid(DeleteMountTargetRequest.class, MountTargetApi::delete)
                .on(FILE_SYSTEM, MountTargetApi::fileSystemOf);
    }

    /** An action on a mount target is one on its file system. */
    private static List<String> fileSystemOf(Scope scope, SdkPojo request) {
        var row = MOUNT_TARGETS.find(scope.state(), RequestMembers.text(request, "MountTargetId"));
        return row == null ? List.of() : List.of(row.model().fileSystemId());
    }

    private static SdkPojo create(RequestContext context, CreateMountTargetRequest request) {
        BAD_REQUEST.unless(
                request.ipAddressType() == null || request.ipAddressType() == IpAddressType.IPV4_ONLY,
                "Gantry supports only IPv4 mount targets.");
        Reply reply = context.commit(new MountTargets.CreateMountTarget(
                EfsResources.newId(context, "fsmt"),
                FILE_SYSTEM.get(context, request).id(),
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

    private static MountTargetDescription describe(RequestContext context, Resource<MountTarget> row) {
        TaskInterface eni = interfaceOf(context, row.id());
        return MountTargetDescription.builder()
                .mountTargetId(row.id())
                .fileSystemId(row.model().fileSystemId())
                .ownerId(context.region().account())
                .lifeCycleState(LifeCycleState.AVAILABLE)
                .availabilityZoneName(row.model().zone())
                .availabilityZoneId(
                        Zones.idOf(context.region().region(), row.model().zone()))
                .vpcId(eni.vpcId())
                .subnetId(eni.subnetId())
                .ipAddress(eni.privateIp())
                .networkInterfaceId(eni.id())
                .build();
    }

    private static SdkPojo list(RequestContext context, DescribeMountTargetsRequest request) {
        BAD_REQUEST.unless(
                RequestMembers.texts(request, "FileSystemId", "MountTargetId", "AccessPointId")
                                .size()
                        == 1,
                "Exactly one of FileSystemId, MountTargetId and AccessPointId must be specified.");
        Stream<Resource<MountTarget>> rows;
        if (request.mountTargetId() != null) {
            rows = Stream.of(context.resources(MOUNT_TARGETS).get(request.mountTargetId()));
        } else {
            String fileSystemId = request.fileSystemId() != null
                    ? FILE_SYSTEM.get(context, request).id()
                    : ACCESS_POINT.get(context, request).model().fileSystemId();
            rows = EfsState.childrenOf(context.state(), MOUNT_TARGETS, fileSystemId);
        }
        var page = PAGING.page(request, rows);
        return DescribeMountTargetsResponse.builder()
                .mountTargets(page.map(row -> describe(context, row)))
                .marker(request.marker())
                .nextMarker(page.nextToken())
                .build();
    }

    private static SdkPojo groups(RequestContext context, DescribeMountTargetSecurityGroupsRequest request) {
        String id =
                context.resources(MOUNT_TARGETS).get(request.mountTargetId()).id();
        return DescribeMountTargetSecurityGroupsResponse.builder()
                .securityGroups(interfaceOf(context, id).groups())
                .build();
    }

    private static void setGroups(RequestContext context, ModifyMountTargetSecurityGroupsRequest request) {
        context.commit(
                new MountTargets.SetMountTargetGroups(request.mountTargetId(), List.copyOf(request.securityGroups())));
    }

    private static void delete(RequestContext context, DeleteMountTargetRequest request) {
        context.commit(new MountTargets.DeleteMountTarget(request.mountTargetId()));
    }
}
