package io.gantry.control.services.ecs.core.state;

import io.gantry.control.services.ebs.core.VolumeCopy;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.TaskManagedEBSVolumeConfiguration;

/**
 * The EBS volume that a task needs.
 *
 * @param name of the volume in the task definition
 * @param tags of a new volume
 * @param copy what the task has; null until it is placed
 */
public record TaskVolume(
        String name,
        TaskManagedEBSVolumeConfiguration configuration,
        Map<String, String> tags,
        @Nullable ServiceKey service,
        VolumeCopy.@Nullable Key copy) {
    public TaskVolume {
        tags = Collections.unmodifiableMap(new TreeMap<>(tags));
    }

    public boolean deleteOnTermination() {
        return configuration.terminationPolicy() == null
                || configuration.terminationPolicy().deleteOnTermination();
    }

    public String fileSystem() {
        return Objects.requireNonNullElse(configuration.filesystemTypeAsString(), "xfs");
    }

    /** The volume of a placed task. */
    public TaskVolume on(VolumeCopy.Key attached, boolean deleted) {
        return new TaskVolume(
                name,
                configuration.toBuilder()
                        .terminationPolicy(policy -> policy.deleteOnTermination(deleted))
                        .build(),
                Map.of(),
                service,
                attached);
    }
}
