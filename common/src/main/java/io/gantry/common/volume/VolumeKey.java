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
    public VolumeKey {
        requireNonNull(id, "id");
    }
}
