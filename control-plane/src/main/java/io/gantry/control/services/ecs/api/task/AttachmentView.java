package io.gantry.control.services.ecs.api.task;

import io.gantry.control.services.ecs.core.state.InterfaceAttachment;
import io.gantry.control.services.ecs.core.state.Task;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;
import software.amazon.awssdk.services.ecs.model.Attachment;
import software.amazon.awssdk.services.ecs.model.KeyValuePair;
import software.amazon.awssdk.services.ecs.model.NetworkInterface;

/** Describes the network interface of a task as ECS does. */
final class AttachmentView {
    private AttachmentView() {}

    static List<Attachment> attachments(Task task) {
        InterfaceAttachment attachment = task.attachment();
        if (attachment == null) {
            return List.of();
        }
        return List.of(
                Attachment.builder()
                        .id(id(task))
                        .type("ElasticNetworkInterface")
                        .status(status(task))
                        .details(
                                detail("subnetId", attachment.subnet()),
                                detail("networkInterfaceId", attachment.id()),
                                detail("macAddress", attachment.macAddress()),
                                detail("privateDnsName", attachment.privateDnsName()),
                                detail("privateIPv4Address", attachment.privateIp()))
                        .build());
    }

    private static String status(Task task) {
        return switch (LastStatus.of(task)) {
            case PROVISIONING -> "PRECREATED";
            case PENDING, ACTIVATING, RUNNING, DEACTIVATING -> "ATTACHED";
            case DEPROVISIONING -> "DETACHING";
            case STOPPED -> "DELETED";
        };
    }

    /** What each container of the task shows. */
    static List<NetworkInterface> networkInterfaces(Task task) {
        InterfaceAttachment attachment = task.attachment();
        return attachment == null
                ? List.of()
                : List.of(
                        NetworkInterface.builder()
                                .attachmentId(id(task))
                                .privateIpv4Address(attachment.privateIp())
                                .build());
    }

    private static String id(Task task) {
        return UUID.nameUUIDFromBytes(task.id().toString().getBytes(StandardCharsets.UTF_8))
                .toString();
    }

    private static KeyValuePair detail(String name, String value) {
        return KeyValuePair.builder().name(name).value(value).build();
    }
}
