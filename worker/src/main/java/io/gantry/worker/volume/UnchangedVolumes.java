package io.gantry.worker.volume;

import io.gantry.common.volume.VolumeKey;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Remembers which mounted volumes had no write since their last snapshot. Any other volume counts as changed. */
final class UnchangedVolumes {
    /** A thaw of ext3 or ext4 writes the superblock. Any change also writes to the journal, and so exceeds this. */
    private static final long THAW_SECTORS = 8;

    private record Mark(String job, Path point, BlockDevice device, long sectorsWritten) {
        boolean holds() throws IOException {
            long written = device.sectorsWritten() - sectorsWritten;
            return device.equals(BlockDevice.of(point))
                    && device.countsWrites()
                    && written >= 0
                    && written <= THAW_SECTORS;
        }
    }

    private final Map<VolumeKey, Mark> marks = new ConcurrentHashMap<>();

    /** Call this while the volume is frozen in the state that the job stores. */
    void mark(VolumeKey key, String job, Path point) throws IOException {
        BlockDevice device = BlockDevice.of(point);
        marks.put(key, new Mark(job, point, device, device.sectorsWritten()));
    }

    /** Call this before the volume is unmounted. */
    void forget(VolumeKey key) {
        marks.remove(key);
    }

    /** The job whose snapshot has all writes that have reached the volume's device; null if there is none. */
    @Nullable String since(VolumeKey key) {
        Mark mark = marks.get(key);
        try {
            return mark != null && mark.holds() ? mark.job() : null;
        } catch (IOException detached) {
            return null;
        }
    }
}
