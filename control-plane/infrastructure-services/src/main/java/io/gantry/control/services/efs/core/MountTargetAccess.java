package io.gantry.control.services.efs.core;

import io.gantry.common.model.IpRange;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.View;
import io.gantry.control.services.ec2.core.DefaultVpc;
import io.gantry.control.services.ec2.core.TaskInterface;
import io.gantry.control.services.ec2.core.TaskInterfaces;
import io.gantry.control.services.ec2.core.TcpRules;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/** Decides whether a client could reach a file system over NFS, as it would have to in AWS. */
public final class MountTargetAccess {
    private static final int NFS_PORT = 2049;

    private MountTargetAccess() {}

    /**
     * Why a client cannot reach the file system, or null. It uses the mount target of its zone or, without one, that of
     * another zone.
     *
     * @param client null for a task outside a VPC, for which any mount target will do
     */
    public static @Nullable String violation(View stored, String fileSystemId, @Nullable TaskInterface client) {
        View view = DefaultVpc.include(stored);
        String zone = client == null ? "" : TaskInterfaces.zoneOf(view, client.subnetId());
        String id = EfsState.childrenOf(stored, EfsState.MOUNT_TARGETS, fileSystemId)
                .min(Comparator.comparing(row -> !row.model().zone().equals(zone)))
                .map(Resource::id)
                .orElse(null);
        if (id == null) {
            return "file system %s has no mount target".formatted(fileSystemId);
        }
        if (client == null) {
            return null;
        }
        TaskInterface server = MountTargets.interfaceOf(stored, id);
        if (!server.vpcId().equals(client.vpcId())) {
            return "file system %s has no mount target in %s".formatted(fileSystemId, client.vpcId());
        }
        if (!allows(view, server, false, client)) {
            return "the security groups of mount target %s do not allow TCP port %d from the task"
                    .formatted(id, NFS_PORT);
        }
        return allows(view, client, true, server)
                ? null
                : "the task's security groups do not allow TCP port %d to mount target %s".formatted(NFS_PORT, id);
    }

    private static boolean allows(View view, TaskInterface own, boolean egress, TaskInterface peer) {
        return TcpRules.allow(
                view,
                own.groups(),
                egress,
                NFS_PORT,
                peer.groups(),
                range -> range.contains(IpRange.ipv4(peer.privateIp())));
    }
}
