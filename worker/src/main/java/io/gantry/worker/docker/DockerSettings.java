package io.gantry.worker.docker;

import io.gantry.worker.runtime.TaskNetworks;

/**
 * What a {@link DockerRuntime} must know of its worker.
 *
 * @param agentId marks our containers
 * @param cluster shown as a label
 * @param networks connects tasks in network mode awsvpc
 */
public record DockerSettings(
        String agentId,
        String cluster,
        PullBehavior pullBehavior,
        ImageSettings images,
        TaskNetworks networks) {

    public DockerSettings(String agentId, String cluster, PullBehavior pullBehavior) {
        this(agentId, cluster, pullBehavior, ImageSettings.usual(), TaskNetworks.DISABLED);
    }
}
