package io.gantry.control.services.ecs.api.task;

import io.gantry.control.services.ebs.core.VolumeCopy;
import io.gantry.control.services.ecs.core.state.InterfaceAttachment;
import io.gantry.control.services.ecs.core.state.LastStatus;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.TaskVolume;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import software.amazon.awssdk.services.ecs.model.Attachment;
import software.amazon.awssdk.services.ecs.model.KeyValuePair;
import software.amazon.awssdk.services.ecs.model.NetworkInterface;

/** Describes the network interface and the EBS volume of a task as ECS does. */
final class AttachmentView {
    private AttachmentView() {}

    static List<Attachment> attachments(Task task) {
        TaskVolume volume = task.footprint().volume();
        return volume == null
                ? interfaces(task)
                : Stream.concat(interfaces(task).stream(), Stream.of(volume(task, volume)))
                        .toList();
    }

    private static Attachment volume(Task task, TaskVolume volume) {
        VolumeCopy.Key copy = volume.copy();
        var details = new ArrayList<>(List.of(
                detail("volumeName", volume.name()),
                detail("roleArn", volume.configuration().roleArn()),
                detail("deleteOnTermination", String.valueOf(volume.deleteOnTermination()))));
        if (copy != null) {
            details.add(detail("volumeId", copy.volumeId()));
        }
        String status = switch (task.last()) {
            case PENDING -> copy == null ? "PRECREATED" : "ATTACHING";
            case RUNNING -> "ATTACHED";
            case STOPPED -> volume.deleteOnTermination() ? "DELETED" : "DETACHED";
        };
        return Attachment.builder()
                .id(UUID.nameUUIDFromBytes((task.id() + "/ebs").getBytes(StandardCharsets.UTF_8))
                        .toString())
                .type("AmazonElasticBlockStorage")
                .status(status)
                .details(details)
                .build();
    }

    private static List<Attachment> interfaces(Task task) {
        InterfaceAttachment attachment = task.attachment();
        if (attachment == null) {
            return List.of();
        }
        return List.of(Attachment.builder()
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
            case PENDING, ACTIVATING, RUNNING, DEACTIVATING, STOPPING -> "ATTACHED";
            case DEPROVISIONING -> "DETACHING";
            case STOPPED -> "DELETED";
        };
    }

    /** The network interfaces in the description of each container. */
    static List<NetworkInterface> networkInterfaces(Task task) {
        InterfaceAttachment attachment = task.attachment();
        return attachment == null
                ? List.of()
                : List.of(NetworkInterface.builder()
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
