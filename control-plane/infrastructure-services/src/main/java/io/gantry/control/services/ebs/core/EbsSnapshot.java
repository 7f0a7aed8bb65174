package io.gantry.control.services.ebs.core;

import java.time.Instant;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ec2.model.Snapshot;

/**
 * A snapshot of a volume.
 *
 * @param spec as it is described, without id, owner, start time and tags. An automatic snapshot has the time of the
 *     node that started it
 * @param fileSystem null if the volume never had one
 * @param copy what is backed up; null if the volume had no copy
 * @param data null until it is completed, and for a volume that was never written
 * @param published whether the event about its end has been published
 */
public record EbsSnapshot(
        Snapshot spec,
        @Nullable String fileSystem,
        VolumeCopy.@Nullable Key copy,
        @Nullable SnapshotData data,
        boolean published) {
    public boolean pending() {
        return "pending".equals(spec.stateAsString());
    }

    public boolean completed() {
        return "completed".equals(spec.stateAsString());
    }

    public boolean failed() {
        return !pending() && !completed();
    }

    public EbsSnapshot asPublished() {
        return new EbsSnapshot(spec, fileSystem, copy, data, true);
    }

    EbsSnapshot of(VolumeCopy.Key other) {
        return new EbsSnapshot(spec, fileSystem, other, data, published);
    }

    /** Ends it: completed unless there is an error. */
    EbsSnapshot ended(@Nullable SnapshotData stored, @Nullable String error, long nowMillis) {
        Snapshot ended = spec.toBuilder()
                .state(error == null ? "completed" : "error")
                .progress(error == null ? "100%" : "0%")
                .stateMessage(error)
                .completionTime(Instant.ofEpochMilli(nowMillis))
                .build();
        return new EbsSnapshot(ended, fileSystem, copy, stored, false);
    }
}
