package io.gantry.worker.journal;

import org.jspecify.annotations.Nullable;

/**
 * The persistent identity of a worker.
 *
 * @param agentId drawn once per data directory; marks the containers that are ours
 * @param cluster the configured name or ARN
 * @param containerInstanceArn given by the control plane at the first registration
 */
public record Identity(
        String agentId, String cluster, @Nullable String containerInstanceArn) {

    public Identity registeredAs(String arn) {
        return new Identity(agentId, cluster, arn);
    }
}
