package io.gantry.control.services.ebs.core;

import io.gantry.common.model.WorkerId;
import org.jspecify.annotations.Nullable;

/**
 * The data of a deleted or failed snapshot. A worker removes it once nothing refers to it.
 *
 * @param data of a snapshot that was never completed, has the id of its job in place of restic's
 * @param worker null until the job is assigned
 * @param assignedAtMillis tells the attempts apart
 */
public record Garbage(SnapshotData data, @Nullable WorkerId worker, long assignedAtMillis) {
    public String jobId() {
        return "forget-" + data.resticId() + '-' + assignedAtMillis;
    }
}
