package io.gantry.control.services.ecs.agent.payload;

import io.gantry.common.acs.AcsNetworkInterface;
import io.gantry.common.acs.AcsTask;
import io.gantry.common.model.IpRange;
import io.gantry.control.services.ecs.core.connect.BridgeTasks;
import io.gantry.control.services.ecs.core.state.InterfaceAttachment;
import io.gantry.control.services.ecs.core.state.Task;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Describes the network interface of a task to its worker. */
final class NetworkPayloads {
    private NetworkPayloads() {}

    /** The zone of the task's subnet; null unless it uses awsvpc. */
    static @Nullable String zone(Task task) {
        InterfaceAttachment attachment = task.attachment();
        return attachment == null ? null : attachment.zone();
    }

    /** Empty unless the task uses awsvpc. */
    static List<AcsNetworkInterface> of(Task task) {
        InterfaceAttachment attachment = task.attachment();
        if (attachment == null) {
            return List.of();
        }
        IpRange subnet = IpRange.ipv4(attachment.subnetCidr());
        String gateway = IpRange.format(subnet.first() + 1) + '/' + subnet.prefix();
        return List.of(new AcsNetworkInterface(
                null,
                attachment.macAddress(),
                null,
                attachment.id(),
                0,
                "default",
                null,
                null,
                null,
                List.of(new AcsNetworkInterface.Ipv4Address(attachment.privateIp(), true)),
                List.of(),
                List.of(),
                List.of(),
                attachment.privateDnsName(),
                gateway,
                null));
    }

    static List<AcsTask.Attachment> attachments(Task task) {
        return BridgeTasks.includes(task) ? List.of(AcsTask.Attachment.SERVICE_CONNECT) : List.of();
    }
}
