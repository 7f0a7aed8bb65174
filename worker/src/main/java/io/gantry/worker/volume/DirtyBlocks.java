package io.gantry.worker.volume;

import io.gantry.worker.linux.Syscalls.Extent;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/** The blocks of an image that its copy lacks. Blocks grow with the image, so that this takes at most 4 MiB. */
final class DirtyBlocks {
    private static final long MIN_BLOCK_BYTES = 4096;
    private static final long MAX_BLOCKS = 1 << 25;
    private static final long MAX_EXTENT_BYTES = 4 << 20;

    private final long imageBytes;
    private final long blockBytes;
    private final BitSet dirty;

    DirtyBlocks(long imageBytes) {
        this.imageBytes = imageBytes;
        blockBytes = Math.max(MIN_BLOCK_BYTES, 2 * Long.highestOneBit(imageBytes / MAX_BLOCKS));
        dirty = new BitSet(blocks(imageBytes));
    }

    private int blocks(long bytes) {
        return Math.toIntExact(Math.ceilDiv(bytes, blockBytes));
    }

    synchronized void add(Extent extent) {
        dirty.set((int) (extent.start() / blockBytes), blocks(extent.end()));
    }

    /** Removes the first adjacent blocks from an offset on; null if there are none. */
    synchronized @Nullable Extent take(long offset) {
        int first = dirty.nextSetBit(blocks(offset));
        if (first < 0) {
            return null;
        }
        int end = first + dirty.get(first, first + blocks(MAX_EXTENT_BYTES)).nextClearBit(0);
        dirty.clear(first, end);
        return new Extent(first * blockBytes, Math.min(end * blockBytes, imageBytes));
    }

    synchronized long bytes() {
        return dirty.cardinality() * blockBytes;
    }
}
