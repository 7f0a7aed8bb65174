package io.gantry.common.volume;

import java.util.List;

/**
 * The volumes in a worker's Ceph pool.
 *
 * @param request the number with which the control plane asked for it
 */
public record PoolListing(long request, String pool, List<Image> images) {
    /** The image of one volume. */
    public record Image(VolumeKey key, long sizeBytes, boolean encrypted) {}

    public PoolListing {
        images = List.copyOf(images);
    }
}
