package io.gantry.control.services.efs.core;

import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.kernel.state.Reply.Rejected;
import io.gantry.control.kernel.state.Schema;
import io.gantry.control.kernel.state.View;
import io.gantry.control.services.ec2.core.Ec2State;
import java.util.stream.Stream;
import software.amazon.awssdk.services.efs.model.AccessPointDescription;

/** Declares the state of EFS. Access points and mount targets refer to their file system. */
public final class EfsState {
    /** The name in ARNs, actions and signatures. */
    public static final String SERVICE = "elasticfilesystem";

    /** A mount target. It owns a network interface, which has its address and security groups. */
    public record MountTarget(String fileSystemId, String zone) {}

    public static final ResourceType<StoredFileSystem> FILE_SYSTEMS = type(
                    "efs.fileSystems", StoredFileSystem.class, "FileSystem", "File system")
            .uniqueName(row -> row.description().creationToken())
            .duplicate(token -> new Rejected(
                    "FileSystemAlreadyExists",
                    "A file system already exists with creation token '%s'.".formatted(token)))
            .inUse(id ->
                    new Rejected("FileSystemInUse", "File system '%s' has mount targets created in it.".formatted(id)))
            .quota(1_000, "FileSystemLimitExceeded")
            .build();

    public static final ResourceType<AccessPointDescription> ACCESS_POINTS = type(
                    "efs.accessPoints", AccessPointDescription.class, "AccessPoint", "Access point")
            .uniqueName(AccessPointDescription::clientToken)
            .duplicate(token -> new Rejected(
                    "AccessPointAlreadyExists",
                    "An access point already exists with client token '%s'.".formatted(token)))
            .quota(10_000, "AccessPointLimitExceeded")
            .build();

    public static final ResourceType<MountTarget> MOUNT_TARGETS = type(
                    "efs.mountTargets", MountTarget.class, "MountTarget", "Mount target")
            .uniqueName(row -> row.fileSystemId() + ' ' + row.zone())
            .duplicate(_ ->
                    new Rejected("MountTargetConflict", "A mount target already exists in this Availability Zone."))
            .quota(10_000, "NetworkInterfaceLimitExceeded")
            .build();

    private EfsState() {}

    private static <M> ResourceType.Builder<M> type(String name, Class<M> model, String errorPrefix, String noun) {
        return ResourceType.of(
                        name,
                        model,
                        id -> new Rejected(errorPrefix + "NotFound", "%s '%s' does not exist.".formatted(noun, id)))
                .tooManyTags("BadRequest");
    }

    public static void declare(Schema.Builder schema) {
        FILE_SYSTEMS.declarePolicy(schema, StoredFileSystem::policy, StoredFileSystem::withPolicy);
        FILE_SYSTEMS.declare(schema);
        ACCESS_POINTS.declare(schema);
        MOUNT_TARGETS.declare(schema);
        FileSystemDeletions.declare(schema);
        MountTargets.declare(schema);
    }

    /** The id in an ARN, or the id itself. */
    public static String idOf(String idOrArn) {
        return idOrArn.substring(idOrArn.lastIndexOf('/') + 1);
    }

    /** The access points or mount targets of a file system, in the order of their ids. */
    public static <M> Stream<Resource<M>> childrenOf(View view, ResourceType<M> type, String fileSystemId) {
        return Ec2State.dependents(view, type, FILE_SYSTEMS, fileSystemId);
    }
}
