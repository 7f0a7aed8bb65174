package io.gantry.common.volume;

import static java.util.Objects.requireNonNull;

/**
 * One copy of a volume on one worker.
 *
 * @param id such as {@code vol-0123456789abcdef0}
 * @param generation raised whenever the volume is created again under its id, such as from a snapshot after its worker
 *     was lost; a worker keeps generations apart
 */
public record VolumeKey(String id, long generation) {
    /** The tag that asks for a volume to be on a worker's disk or in Ceph. */
    public static final String STORAGE_TAG = "gantry:volume-storage";

    public VolumeKey {
        requireNonNull(id, "id");
    }
}
