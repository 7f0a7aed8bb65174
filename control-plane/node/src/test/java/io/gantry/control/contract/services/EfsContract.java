package io.gantry.control.contract.services;

import io.gantry.control.contract.Instance;
import io.gantry.control.contract.ResourceContract;
import io.gantry.control.contract.ServiceContract;
import java.util.List;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.ec2.model.Subnet;
import software.amazon.awssdk.services.efs.EfsClient;
import software.amazon.awssdk.services.efs.model.LifecyclePolicy;
import software.amazon.awssdk.services.efs.model.Tag;

final class EfsContract extends ServiceContract<EfsClient> {
    private static final String POLICY = """
    {"Statement": {"Effect": "Allow", "Principal": "*", "Action": "elasticfilesystem:ClientMount"}}""";

    private final ResourceContract<EfsClient> fileSystem = tagged(
                    resource("elasticfilesystem:file-system", this::createFileSystem))
            .notFound("FileSystemNotFound")
            .quota("efs.fileSystems", "FileSystemLimitExceeded")
            .policy(
                    (c, it, policy) ->
                            c.putFileSystemPolicy(r -> r.fileSystemId(it.name()).policy(policy)),
                    ".*FileSystemPolicy")
            .delete((c, it) -> c.deleteFileSystem(r -> r.fileSystemId(it.name())));
    private final ResourceContract<EfsClient> accessPoint = tagged(
                    resource("elasticfilesystem:access-point", this::createAccessPoint))
            .notFound("AccessPointNotFound")
            .quota("efs.accessPoints", "AccessPointLimitExceeded")
            .delete((c, it) -> c.deleteAccessPoint(r -> r.accessPointId(it.name())));
    private final ResourceContract<EfsClient> mountTarget = resource(
                    "elasticfilesystem:mount-target", this::createMountTarget)
            .notFound("MountTargetNotFound")
            .quota("efs.mountTargets", "NetworkInterfaceLimitExceeded")
            .delete((c, it) -> c.deleteMountTarget(r -> r.mountTargetId(it.name())));
    private List<Subnet> subnets;

    EfsContract() {
        super("elasticfilesystem", EfsClient.class);
        prepare(() -> subnets = client(Ec2Client.class).describeSubnets().subnets());
        write(c -> c.createFileSystem(r -> r.tags(tags(Tag::builder)))).creates(fileSystem, arn("file-system/*"));
        read(c -> c.describeFileSystems(_ -> {}))
                .lists(fileSystem)
                .on(arn("file-system/*"))
                .otherFilter("CreationToken", "other");
        read(c -> c.describeFileSystems(r -> r.fileSystemId(fileSystem.arn())));
        write(c -> c.updateFileSystem(r -> r.fileSystemId(fileSystem.name()).throughputMode("elastic")));
        write(c -> c.updateFileSystemProtection(
                r -> r.fileSystemId(fileSystem.name()).replicationOverwriteProtection("DISABLED")));
        policies();
        write(c -> c.createAccessPoint(r -> r.fileSystemId(fileSystem.name()).tags(tags(Tag::builder))))
                .creates(accessPoint, arn("file-system/*"))
                .on(fileSystem::arn);
        read(c -> c.describeAccessPoints(r -> r.fileSystemId(fileSystem.name())))
                .lists(accessPoint);
        read(c -> c.describeAccessPoints(r -> r.accessPointId(accessPoint.name())));
        mountTargets();
        exempt(
                "retry.client-token",
                "CreateFileSystem|CreateAccessPoint",
                "EFS answers a used token with an AlreadyExists error that names the resource.");
    }

    private void policies() {
        write(c -> c.putLifecycleConfiguration(r -> r.fileSystemId(fileSystem.name())
                .lifecyclePolicies(
                        LifecyclePolicy.builder().transitionToIA("AFTER_7_DAYS").build())));
        read(c -> c.describeLifecycleConfiguration(r -> r.fileSystemId(fileSystem.name())));
        write(c -> c.putBackupPolicy(r -> r.fileSystemId(fileSystem.name()).backupPolicy(p -> p.status("ENABLED"))));
        read(c -> c.describeBackupPolicy(r -> r.fileSystemId(fileSystem.name())));
        write(this::putPolicy);
        read(c -> {
            putPolicy(client());
            c.describeFileSystemPolicy(r -> r.fileSystemId(fileSystem.name()));
        });
        write(c -> {
            putPolicy(client());
            c.deleteFileSystemPolicy(r -> r.fileSystemId(fileSystem.name()));
        });
    }

    private void mountTargets() {
        write(c -> c.createMountTarget(r ->
                r.fileSystemId(fileSystem.name()).subnetId(subnets.getFirst().subnetId())));
        read(c -> c.describeMountTargets(r -> r.fileSystemId(fileSystem.name())))
                .lists(mountTarget);
        read(c -> c.describeMountTargets(r -> r.mountTargetId(mountTarget.name())))
                .on(fileSystem::arn);
        read(c -> c.describeMountTargets(r -> r.accessPointId(accessPoint.name())));
        read(c -> c.describeMountTargetSecurityGroups(r -> r.mountTargetId(mountTarget.name())));
        write(c -> {
            String group = client(Ec2Client.class)
                    .createSecurityGroup(r -> r.groupName("nfs")
                            .description("nfs")
                            .vpcId(subnets.getFirst().vpcId()))
                    .groupId();
            c.modifyMountTargetSecurityGroups(
                    r -> r.mountTargetId(mountTarget.name()).securityGroups(group));
        });
        configure("DeleteMountTarget|.*MountTargetSecurityGroups", each -> each.on(fileSystem::arn));
    }

    private void putPolicy(EfsClient c) {
        c.putFileSystemPolicy(r -> r.fileSystemId(fileSystem.name()).policy(POLICY));
    }

    private static ResourceContract<EfsClient> tagged(ResourceContract<EfsClient> resource) {
        return resource.tags(
                (c, it, tags) -> c.tagResource(r -> r.resourceId(it.name()).tags(tags(tags, Tag::builder))),
                (c, it, keys) -> c.untagResource(r -> r.resourceId(it.name()).tagKeys(keys)),
                (c, it) -> c.listTagsForResource(r -> r.resourceId(it.name())).tags());
    }

    private Instance createFileSystem(int n) {
        var created = client().createFileSystem(r -> r.creationToken("token" + n));
        return new Instance(created.fileSystemId(), created.fileSystemArn());
    }

    private Instance createAccessPoint(int n) {
        var created = client().createAccessPoint(
                        r -> r.fileSystemId(fileSystem.name()).clientToken("token" + n));
        return new Instance(created.accessPointId(), created.accessPointArn());
    }

    /** A mount target has no ARN. */
    private Instance createMountTarget(int n) {
        String id = client().createMountTarget(r -> r.fileSystemId(fileSystem.name())
                        .subnetId(subnets.get(n).subnetId()))
                .mountTargetId();
        return new Instance(id, id);
    }
}
