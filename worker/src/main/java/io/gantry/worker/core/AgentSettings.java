package io.gantry.worker.core;

import io.gantry.common.model.HostAccess;
import java.time.Duration;
import java.util.Set;

/**
 * The worker's timeouts and limits.
 *
 * @param stopTimeout for containers that do not bring their own
 * @param cleanupWait from a task's end to the removal of its containers
 * @param keptStoppedTasks the oldest beyond these are removed earlier
 * @param removedTaskRetention how long a removed task is still known, so that it does not run again
 * @param reportBatch how long a change of a single container may wait to be batched with others
 * @param forbidden what tasks may not have of the machine
 */
public record AgentSettings(
        Duration stopTimeout,
        Duration cleanupWait,
        int keptStoppedTasks,
        Duration removedTaskRetention,
        Duration reportBatch,
        Set<HostAccess> forbidden) {

    public static AgentSettings defaults() {
        return new AgentSettings(
                Duration.ofSeconds(30),
                Duration.ofHours(3),
                100,
                Duration.ofHours(24),
                Duration.ofMillis(250),
                Set.of());
    }

    /** The same with other times for stopping and for cleaning up. */
    public AgentSettings with(Duration newStopTimeout, Duration newCleanupWait) {
        return new AgentSettings(
                newStopTimeout, newCleanupWait, keptStoppedTasks, removedTaskRetention, reportBatch, forbidden);
    }

    /** The same for a worker that forbids these kinds of access. */
    public AgentSettings forbidding(Set<HostAccess> access) {
        return new AgentSettings(stopTimeout, cleanupWait, keptStoppedTasks, removedTaskRetention, reportBatch, access);
    }
}
