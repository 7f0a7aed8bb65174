package io.gantry.control.services.ebs.core;

import io.gantry.common.model.TaskId;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ec2.model.Volume;
import software.amazon.awssdk.services.ec2.model.VolumeModification;

/**
 * A volume. It has no data on any worker until a task first uses it.
 *
 * @param spec what the user configured
 * @param modification the last one
 */
public record EbsVolume(
        Volume spec, Data data, Use use, @Nullable VolumeModification modification) {
    /** The state of the current copy. */
    public enum Status {
        UNPLACED,
        CREATING,
        READY,
        /** It could not be created, so it never had writes. */
        FAILED,
        /** It was ready, and its worker no longer has it. */
        MISSING
    }

    /**
     * Where the data is.
     *
     * @param fileSystem null until it is known
     * @param source what the current copy is restored from, until it is ready
     * @param copies the last is the current one
     * @param sizeGib as the worker last reported it
     * @param encrypted whether the current copy is; the spec says only that this was asked for
     * @param shared null unless the current copy is in Ceph
     */
    public record Data(
            Status status,
            @Nullable String fileSystem,
            @Nullable SnapshotData source,
            List<VolumeCopy.Key> copies,
            int sizeGib,
            boolean encrypted,
            @Nullable Shared shared) {
        public Data {
            copies = List.copyOf(copies);
        }

        Data in(Status next, int reportedGib) {
            return new Data(
                    next, fileSystem, next == Status.READY ? null : source, copies, reportedGib, encrypted, shared);
        }

        /** The same with another worker's key for the current copy. */
        Data in(VolumeCopy.Key current, Shared next) {
            return new Data(
                    status,
                    fileSystem,
                    source,
                    Stream.concat(copies.stream().limit(copies.size() - 1L), Stream.of(current))
                            .toList(),
                    sizeGib,
                    encrypted,
                    next);
        }
    }

    /**
     * The state of a copy in Ceph.
     *
     * @param epoch rises with each attachment. It follows the time, so that a restored control plane exceeds the epochs
     *     that it has lost
     * @param released whether its worker has unmounted it since its last task, and so has written all that task's data
     * @param problem why its worker cannot use it now
     */
    public record Shared(
            String pool,
            long epoch,
            boolean released,
            @Nullable String problem) {}

    /** The one task that may write to the volume. */
    public record Attachment(TaskId task, String instanceId, boolean deleteOnTermination) {}

    /**
     * The current or last use.
     *
     * @param service the key of the service whose task that is or was
     * @param sinceMillis when it was attached or detached
     * @param fencedAtMillis if the last task was given up, when it is certain to have stopped; else 0
     * @param finalSnapshotId the snapshot that was requested after the last task had stopped
     */
    public record Use(
            @Nullable Attachment attachment,
            @Nullable String service,
            long sinceMillis,
            long fencedAtMillis,
            @Nullable String finalSnapshotId) {
        /** The last task was given up without a lease, so it may run for any time. */
        public static final long NEVER_FENCED = Long.MAX_VALUE;
    }

    /** A volume without a copy: empty, or with the content of a completed snapshot. */
    public static EbsVolume of(Volume spec, @Nullable EbsSnapshot from) {
        return new EbsVolume(
                spec,
                new Data(
                        Status.UNPLACED,
                        from == null ? null : from.fileSystem(),
                        from == null ? null : from.data(),
                        List.of(),
                        0,
                        false,
                        null),
                new Use(null, null, 0, 0, null),
                null);
    }

    /** The current copy; null if it was never placed. */
    public VolumeCopy.@Nullable Key copy() {
        return data.copies().isEmpty() ? null : data.copies().getLast();
    }

    /** Why the worker cannot use a volume in Ceph now; null if nothing is known. */
    public @Nullable String problem() {
        return data.shared() == null ? null : data.shared().problem();
    }

    public boolean attached() {
        return use.attachment() != null;
    }

    /** Whether it has no usable copy although it should. */
    public boolean inError() {
        return data.status() == Status.FAILED || data.status() == Status.MISSING;
    }

    EbsVolume with(Data next) {
        return new EbsVolume(spec, next, use, modification);
    }

    EbsVolume with(Use next) {
        return new EbsVolume(spec, data, next, modification);
    }
}
