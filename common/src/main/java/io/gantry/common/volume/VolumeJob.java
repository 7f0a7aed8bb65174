package io.gantry.common.volume;

import static java.util.Objects.requireNonNull;

import org.jspecify.annotations.Nullable;

/**
 * Work that a worker does once. It is listed until its final {@link JobStatus} is stored; the worker then discards the
 * result. A job that is no longer listed before that is cancelled.
 *
 * @param id unique for all time; letters, digits, {@code -} and {@code _}, at most 100
 * @param directory {@code FileSystemKey.directory()} of an EFS file system, or an entry directly in it
 * @param snapshotId restic's
 * @param whenUnused whether a snapshot must wait until no task of the worker uses the volume
 * @param passphrase of the volume, if it may be encrypted
 */
public record VolumeJob(
        String id,
        Kind kind,
        ResticRepository repository,
        @Nullable VolumeKey volume,
        @Nullable String directory,
        @Nullable String snapshotId,
        boolean whenUnused,
        @Nullable VolumePassphrase passphrase) {

    public VolumeJob {
        requireNonNull(id, "id");
        requireNonNull(kind, "kind");
        requireNonNull(repository, "repository");
    }

    public VolumeJob(
            String id,
            Kind kind,
            ResticRepository repository,
            @Nullable VolumeKey volume,
            @Nullable String directory,
            @Nullable String snapshotId) {
        this(id, kind, repository, volume, directory, snapshotId, false, null);
    }

    public VolumeJob withPassphrase(@Nullable VolumePassphrase next) {
        return new VolumeJob(id, kind, repository, volume, directory, snapshotId, whenUnused, next);
    }

    /** See the factory methods. */
    public enum Kind {
        SNAPSHOT_VOLUME,
        BACK_UP_DIRECTORY,
        RESTORE_DIRECTORY,
        FORGET_SNAPSHOT
    }

    /** Stores a crash-consistent copy of a volume of this worker, in use or not. */
    public static VolumeJob snapshotVolume(String id, ResticRepository to, VolumeKey volume) {
        return new VolumeJob(id, Kind.SNAPSHOT_VOLUME, to, volume, null, null);
    }

    /** Stores all writes to a volume, also those of a task that was given up and still runs. */
    public static VolumeJob finalSnapshot(String id, ResticRepository to, VolumeKey volume) {
        return new VolumeJob(id, Kind.SNAPSHOT_VOLUME, to, volume, null, null, true, null);
    }

    /** Stores a directory's files. A file system that was never used is empty. */
    public static VolumeJob backUpDirectory(String id, ResticRepository to, String directory) {
        return new VolumeJob(id, Kind.BACK_UP_DIRECTORY, to, null, directory, null);
    }

    /** Restores the files all at once as {@code directory}, which must be absent or empty. */
    public static VolumeJob restoreDirectory(String id, ResticSnapshot from, String directory) {
        return new VolumeJob(id, Kind.RESTORE_DIRECTORY, from.repository(), null, directory, from.id());
    }

    /**
     * Removes a snapshot, if it exists, and all data that no snapshot uses. Any worker can do it. The id of the job
     * that stored a snapshot can stand for restic's.
     */
    public static VolumeJob forgetSnapshot(String id, ResticSnapshot snapshot) {
        return new VolumeJob(id, Kind.FORGET_SNAPSHOT, snapshot.repository(), null, null, snapshot.id());
    }
}
