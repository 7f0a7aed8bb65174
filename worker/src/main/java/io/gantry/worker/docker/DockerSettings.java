package io.gantry.worker.docker;

import io.gantry.worker.docker.image.ImageSettings;
import io.gantry.worker.docker.image.PullBehavior;
import io.gantry.worker.efs.SharedDirectory;
import io.gantry.worker.runtime.HostPortGuard;
import io.gantry.worker.runtime.TaskNetworks;
import io.gantry.worker.runtime.TaskVolumes;
import java.nio.file.Path;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The worker's settings and services that a {@link DockerRuntime} needs.
 *
 * @param agentId marks our containers
 * @param cluster shown as a label
 * @param networks connects tasks in network mode awsvpc
 * @param volumes mounts the EBS volumes of tasks
 * @param fargateRuntime the container engine's runtime for Fargate tasks, such as runsc; null for its default
 * @param efs holds the EFS file systems
 * @param firelens holds the files of log routers; null if tasks cannot have one
 * @param instanceArn names the worker's account; null until the worker has registered
 */
public record DockerSettings(
        String agentId,
        String cluster,
        PullBehavior pullBehavior,
        ImageSettings images,
        TaskNetworks networks,
        HostPortGuard hostPorts,
        TaskVolumes volumes,
        @Nullable String fargateRuntime,
        SharedDirectory efs,
        @Nullable Path firelens,
        Supplier<@Nullable String> instanceArn) {

    public DockerSettings(String agentId, String cluster, PullBehavior pullBehavior) {
        this(
                agentId,
                cluster,
                pullBehavior,
                ImageSettings.defaults(),
                TaskNetworks.DISABLED,
                HostPortGuard.NONE,
                TaskVolumes.NONE,
                null,
                SharedDirectory.NONE,
                null,
                () -> null);
    }
}
