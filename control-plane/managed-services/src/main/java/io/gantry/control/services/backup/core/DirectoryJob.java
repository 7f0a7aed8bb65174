package io.gantry.control.services.backup.core;

import io.gantry.common.model.WorkerId;
import org.jspecify.annotations.Nullable;

/**
 * A worker's part of a backup, restore or deletion of an EFS file system's backup.
 *
 * @param repository the id of the file system that is or was backed up
 * @param directory relative to the workers' shared directory
 * @param snapshotId restic's
 * @param worker null until it is assigned
 * @param status the latest that the worker reported
 */
public record DirectoryJob(
        Kind kind,
        String repository,
        @Nullable String directory,
        @Nullable String snapshotId,
        @Nullable WorkerId worker,
        @Nullable Status status) {
    /** What the worker does. */
    public enum Kind {
        BACK_UP_DIRECTORY,
        RESTORE_DIRECTORY,
        FORGET_SNAPSHOT
    }

    /**
     * What a worker reported.
     *
     * @param error why it failed; while it runs, the failure that is being retried
     */
    public record Status(
            boolean finished,
            boolean failed,
            @Nullable String snapshotId,
            long bytesProcessed,
            @Nullable String error) {}

    public static DirectoryJob of(
            Kind kind, String repository, @Nullable String directory, @Nullable String snapshotId) {
        return new DirectoryJob(kind, repository, directory, snapshotId, null, null);
    }

    public boolean isFinished() {
        return status != null && status.finished();
    }

    public DirectoryJob assignedTo(@Nullable WorkerId next) {
        return new DirectoryJob(kind, repository, directory, snapshotId, next, null);
    }

    public DirectoryJob reported(Status next) {
        return new DirectoryJob(kind, repository, directory, snapshotId, worker, next);
    }
}
