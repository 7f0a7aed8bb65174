package io.gantry.control.services.cloudformation.types;

import io.gantry.control.services.cloudformation.resource.Properties;
import io.gantry.control.services.cloudformation.resource.ResourceContext;
import io.gantry.control.services.cloudformation.resource.ResourceHandler;
import java.util.List;
import software.amazon.awssdk.services.efs.model.CreateAccessPointRequest;
import software.amazon.awssdk.services.efs.model.CreateAccessPointResponse;
import software.amazon.awssdk.services.efs.model.CreateFileSystemRequest;
import software.amazon.awssdk.services.efs.model.CreateFileSystemResponse;
import software.amazon.awssdk.services.efs.model.CreateMountTargetRequest;
import software.amazon.awssdk.services.efs.model.CreateMountTargetResponse;
import software.amazon.awssdk.services.efs.model.DeleteAccessPointRequest;
import software.amazon.awssdk.services.efs.model.DeleteFileSystemPolicyRequest;
import software.amazon.awssdk.services.efs.model.DeleteFileSystemRequest;
import software.amazon.awssdk.services.efs.model.DeleteMountTargetRequest;
import software.amazon.awssdk.services.efs.model.ModifyMountTargetSecurityGroupsRequest;
import software.amazon.awssdk.services.efs.model.PutBackupPolicyRequest;
import software.amazon.awssdk.services.efs.model.PutFileSystemPolicyRequest;
import software.amazon.awssdk.services.efs.model.PutLifecycleConfigurationRequest;
import software.amazon.awssdk.services.efs.model.Status;
import software.amazon.awssdk.services.efs.model.TagResourceRequest;
import software.amazon.awssdk.services.efs.model.ThroughputMode;
import software.amazon.awssdk.services.efs.model.UntagResourceRequest;
import software.amazon.awssdk.services.efs.model.UpdateFileSystemProtectionRequest;
import software.amazon.awssdk.services.efs.model.UpdateFileSystemRequest;

/** The resource types of EFS. */
final class EfsTypes {
    private EfsTypes() {}

    static List<ResourceHandler> all() {
        return List.of(fileSystem(), mountTarget(), accessPoint());
    }

    private static ResourceHandler fileSystem() {
        return ResourceHandler.of("AWS::EFS::FileSystem")
                .model(CreateFileSystemRequest::builder)
                .model(PutBackupPolicyRequest::builder)
                .model(PutLifecycleConfigurationRequest::builder)
                .tags("FileSystemTags")
                .properties("BypassPolicyLockoutSafetyCheck", "FileSystemPolicy", "FileSystemProtection")
                .normalize(properties -> properties.renamed("FileSystemTags", "Tags"))
                .create(context -> {
                    var created = context.call(
                            context.request(CreateFileSystemRequest.builder()).creationToken(context.token()),
                            CreateFileSystemResponse.class);
                    context.setAttribute("Arn", created.fileSystemArn());
                    context.setAttribute("FileSystemId", created.fileSystemId());
                    return created.fileSystemId();
                })
                .configure(EfsTypes::configureFileSystem)
                .delete(
                        context ->
                                context.call(DeleteFileSystemRequest.builder().fileSystemId(context.id())),
                        "FileSystemNotFound")
                .build();
    }

    private static void configureFileSystem(ResourceContext context) {
        String id = context.id();
        Properties properties = context.properties();
        if (context.isUpdate() && context.changed("ThroughputMode", "ProvisionedThroughputInMibps")) {
            context.call(context.request(
                    UpdateFileSystemRequest.builder().fileSystemId(id).throughputMode(ThroughputMode.BURSTING)));
        }
        context.putOrDelete(
                "BackupPolicy",
                PutBackupPolicyRequest.builder().fileSystemId(id),
                PutBackupPolicyRequest.builder()
                        .fileSystemId(id)
                        .backupPolicy(policy -> policy.status(Status.DISABLED)));
        context.putOrDelete(
                "LifecyclePolicies",
                PutLifecycleConfigurationRequest.builder().fileSystemId(id),
                PutLifecycleConfigurationRequest.builder().fileSystemId(id).lifecyclePolicies(List.of()));
        if (context.changed("FileSystemPolicy")) {
            context.call(
                    properties.has("FileSystemPolicy")
                            ? context.request(PutFileSystemPolicyRequest.builder())
                                    .fileSystemId(id)
                                    .policy(properties.document("FileSystemPolicy"))
                            : DeleteFileSystemPolicyRequest.builder().fileSystemId(id));
        }
        if (context.changed("FileSystemProtection")) {
            context.call(UpdateFileSystemProtectionRequest.builder()
                    .fileSystemId(id)
                    .replicationOverwriteProtection(properties
                            .object("FileSystemProtection")
                            .text("ReplicationOverwriteProtection", "ENABLED")));
        }
        updateTags(context);
    }

    private static ResourceHandler mountTarget() {
        return ResourceHandler.of("AWS::EFS::MountTarget")
                .model(CreateMountTargetRequest::builder)
                .replacedByAllBut("SecurityGroups")
                .create(context -> {
                    var created = context.call(
                            context.request(CreateMountTargetRequest.builder()), CreateMountTargetResponse.class);
                    context.setAttribute("Id", created.mountTargetId());
                    context.setAttribute("IpAddress", created.ipAddress());
                    return created.mountTargetId();
                })
                .configure(context -> {
                    if (context.isUpdate()) {
                        context.call(context.request(ModifyMountTargetSecurityGroupsRequest.builder())
                                .mountTargetId(context.id()));
                    }
                })
                .delete(
                        context ->
                                context.call(DeleteMountTargetRequest.builder().mountTargetId(context.id())),
                        "MountTargetNotFound")
                .build();
    }

    private static ResourceHandler accessPoint() {
        return ResourceHandler.of("AWS::EFS::AccessPoint")
                .model(CreateAccessPointRequest::builder)
                .tags("AccessPointTags")
                .normalize(properties -> properties.renamed("AccessPointTags", "Tags"))
                .replacedByAllBut("AccessPointTags")
                .create(context -> {
                    var created = context.call(
                            context.request(CreateAccessPointRequest.builder().clientToken(context.token())),
                            CreateAccessPointResponse.class);
                    context.setAttribute("AccessPointId", created.accessPointId());
                    context.setAttribute("Arn", created.accessPointArn());
                    return created.accessPointId();
                })
                .configure(EfsTypes::updateTags)
                .delete(
                        context ->
                                context.call(DeleteAccessPointRequest.builder().accessPointId(context.id())),
                        "AccessPointNotFound")
                .build();
    }

    private static void updateTags(ResourceContext context) {
        context.updateTags(
                "Tags",
                tags -> tags.into(TagResourceRequest.builder()).resourceId(context.id()),
                keys -> UntagResourceRequest.builder().resourceId(context.id()).tagKeys(keys));
    }
}
