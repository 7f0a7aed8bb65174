package io.gantry.control.services.ecs.core.volume;

import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.View;
import io.gantry.control.services.ebs.core.EbsState;
import io.gantry.control.services.ebs.core.EbsVolume;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.ServiceVolumes;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.TaskDefinitionRow;
import io.gantry.control.services.ecs.core.state.TaskVolume;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ec2.model.Volume;
import software.amazon.awssdk.services.ecs.model.EBSTagSpecification;
import software.amazon.awssdk.services.ecs.model.PropagateTags;
import software.amazon.awssdk.services.ecs.model.ServiceManagedEBSVolumeConfiguration;
import software.amazon.awssdk.services.ecs.model.ServiceVolumeConfiguration;
import software.amazon.awssdk.services.ecs.model.Tag;
import software.amazon.awssdk.services.ecs.model.TaskDefinition;
import software.amazon.awssdk.services.ecs.model.TaskManagedEBSVolumeConfiguration;

/** Derives the volume of a task from the configuration of its request or service. */
public final class TaskVolumes {
    /** A volume has 50 tags, of which ECS sets two when it creates it. */
    public static final int MAX_TAGS = 48;

    private TaskVolumes() {}

    /** The name of the volume that is configured at launch; null if there is none. */
    public static @Nullable String nameIn(TaskDefinition definition) {
        return definition.volumes().stream()
                .filter(volume -> Boolean.TRUE.equals(volume.configuredAtLaunch()))
                .map(volume -> volume.name())
                .findFirst()
                .orElse(null);
    }

    /** The volume of a service's task under the configuration of one revision; null for none. */
    public static @Nullable TaskVolume of(
            Service service, software.amazon.awssdk.services.ecs.model.Service spec, TaskDefinitionRow definition) {
        List<ServiceVolumeConfiguration> volumes = ServiceVolumes.of(spec);
        return volumes.isEmpty()
                ? null
                : of(
                        volumes.getFirst().name(),
                        forTask(volumes.getFirst().managedEBSVolume()),
                        definition,
                        Boolean.TRUE.equals(spec.enableECSManagedTags())
                                ? service.key().cluster()
                                : null,
                        service);
    }

    /**
     * The volume of any task. Propagated tags that exceed the limit are left out.
     *
     * @param taggedCluster the cluster's name, if ECS-managed tags are enabled
     */
    public static TaskVolume of(
            String name,
            TaskManagedEBSVolumeConfiguration configuration,
            TaskDefinitionRow definition,
            @Nullable String taggedCluster,
            @Nullable Service service) {
        var tags = new HashMap<String, String>();
        var added = new ArrayList<Tag>();
        configuration.tagSpecifications().forEach(each -> added.addAll(each.tags()));
        if (taggedCluster != null) {
            added.add(Tag.builder()
                    .key("aws:ecs:clusterName")
                    .value(taggedCluster)
                    .build());
            if (service != null) {
                added.add(Tag.builder()
                        .key("aws:ecs:serviceName")
                        .value(service.key().name())
                        .build());
            }
        }
        for (EBSTagSpecification each : configuration.tagSpecifications()) {
            if (each.propagateTags() == PropagateTags.TASK_DEFINITION) {
                added.addAll(definition.tags());
            } else if (each.propagateTags() == PropagateTags.SERVICE && service != null) {
                added.addAll(service.tags());
            }
        }
        for (Tag tag : added) {
            if (tags.size() < MAX_TAGS) {
                tags.putIfAbsent(tag.key(), Objects.requireNonNullElse(tag.value(), ""));
            }
        }
        return new TaskVolume(
                name,
                configuration.toBuilder()
                        .tagSpecifications((List<EBSTagSpecification>) null)
                        .build(),
                tags,
                service == null ? null : service.key(),
                null);
    }

    /** The volume that a placed task has; null if it has none. */
    public static @Nullable Resource<EbsVolume> rowOf(View view, Task task) {
        TaskVolume own = task.footprint().volume();
        return own == null || own.copy() == null
                ? null
                : EbsState.VOLUMES.find(view, own.copy().volumeId());
    }

    /** The sentence of a service event about a problem that a volume's worker has reported. */
    public static String waitingFor(String volumeId, String problem) {
        return "is waiting for (volume %s), because %s.".formatted(volumeId, problem);
    }

    /** The same configuration in the model of RunTask. */
    public static TaskManagedEBSVolumeConfiguration forTask(ServiceManagedEBSVolumeConfiguration given) {
        return TaskManagedEBSVolumeConfiguration.builder()
                .encrypted(given.encrypted())
                .kmsKeyId(given.kmsKeyId())
                .volumeType(given.volumeType())
                .sizeInGiB(given.sizeInGiB())
                .snapshotId(given.snapshotId())
                .volumeInitializationRate(given.volumeInitializationRate())
                .iops(given.iops())
                .throughput(given.throughput())
                .tagSpecifications(given.tagSpecifications())
                .roleArn(given.roleArn())
                .filesystemType(given.filesystemTypeAsString())
                .build();
    }

    /** The same configuration in the model of EC2. Clients send 0 or nothing for a member that is not set. */
    public static Volume forEc2(TaskManagedEBSVolumeConfiguration given) {
        return Volume.builder()
                .size(set(given.sizeInGiB()))
                .snapshotId(set(given.snapshotId()))
                .volumeType(Objects.requireNonNullElse(set(given.volumeType()), "gp3"))
                .iops(set(given.iops()))
                .throughput(set(given.throughput()))
                .encrypted(given.encrypted())
                .kmsKeyId(set(given.kmsKeyId()))
                .build();
    }

    private static <T> @Nullable T set(@Nullable T value) {
        return Objects.equals(value, 0) || Objects.equals(value, "") ? null : value;
    }
}
