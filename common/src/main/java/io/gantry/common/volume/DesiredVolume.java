package io.gantry.common.volume;

import static java.util.Objects.requireNonNull;

import org.jspecify.annotations.Nullable;

/**
 * A volume as a worker should have it. A worker leaves a volume that is not listed as it is.
 *
 * @param sizeBytes a larger size than before grows the volume; it never shrinks
 * @param fileSystemType ext3, ext4 or xfs; a volume from a snapshot has the snapshot's
 * @param source what a new volume is restored from; null for an empty one. Only read for {@link Intent#CREATE}
 * @param passphrase null unless the volume is encrypted
 * @param shared null unless the volume is in Ceph
 */
public record DesiredVolume(
        VolumeKey key,
        Intent intent,
        long sizeBytes,
        String fileSystemType,
        @Nullable ResticSnapshot source,
        @Nullable VolumePassphrase passphrase,
        @Nullable Shared shared) {

    /**
     * A worker's right to a volume in Ceph.
     *
     * @param epoch higher than that of every earlier attachment
     * @param task the id of the only task that may mount it; null while it is detached
     * @param sinceMillis when it was attached or detached
     */
    public record Shared(String pool, long epoch, @Nullable String task, long sinceMillis) {}

    /** A volume on the worker's disk. */
    public DesiredVolume(
            VolumeKey key,
            Intent intent,
            long sizeBytes,
            String fileSystemType,
            @Nullable ResticSnapshot source,
            @Nullable VolumePassphrase passphrase) {
        this(key, intent, sizeBytes, fileSystemType, source, passphrase, null);
    }

    public DesiredVolume {
        requireNonNull(key, "key");
        requireNonNull(intent, "intent");
        requireNonNull(fileSystemType, "fileSystemType");
    }

    /** A volume that is not encrypted. */
    public DesiredVolume(
            VolumeKey key, Intent intent, long sizeBytes, String fileSystemType, @Nullable ResticSnapshot source) {
        this(key, intent, sizeBytes, fileSystemType, source, null);
    }

    /** What the worker may do about the volume. */
    public enum Intent {
        /** Create it unless it exists. Sent until it is first reported as available. */
        CREATE,
        /** It exists. If it does not, it is reported as missing and not created. */
        KEEP,
        /** Delete its data once no task uses it. Sent until it is reported as deleted. */
        DELETE
    }
}
