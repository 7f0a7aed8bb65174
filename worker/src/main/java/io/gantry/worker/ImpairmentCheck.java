package io.gantry.worker;

import io.gantry.common.disk.DiskHeadroom;
import io.gantry.worker.linux.DiskSpace;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks whether this worker can start containers.
 *
 * @param directories where the worker and its container engine write
 * @param space null for a directory that cannot be measured
 */
record ImpairmentCheck(
        BooleanSupplier engineAnswers, List<Path> directories, Function<Path, @Nullable DiskSpace> space) {
    private static final long MIN_FREE_BYTES = 256L << 20;
    private static final long MIN_FREE_INODES = 1_000;

    /** A small file system is full only when less than this share of it is free. */
    private static final int MIN_FREE_PERCENT = 5;

    /** A busy container engine may miss one. */
    private static final int MAX_PINGS = 2;

    /** Why it cannot, or null if it can. Blocks, for seconds at worst. */
    @Nullable String reason() {
        // The disk comes first, as a full one can be why the container engine is gone.
        for (Path directory : directories) {
            DiskSpace disk = space.apply(directory);
            if (disk != null && isLow(disk.freeBytes(), disk.bytes(), MIN_FREE_BYTES)) {
                return "the disk of " + directory + " is full";
            }
            if (disk != null && isLow(disk.freeInodes(), disk.inodes(), MIN_FREE_INODES)) {
                return "the disk of " + directory + " is out of inodes";
            }
        }
        for (int ping = 0; ping < MAX_PINGS; ping++) {
            if (engineAnswers.getAsBoolean()) {
                return null;
            }
        }
        return "its container engine does not answer";
    }

    /** The disk that is closest to a warning, also of other directories; null if none can be measured. Blocks. */
    @Nullable DiskSpace fullest(List<Path> others) {
        return Stream.concat(directories.stream(), others.stream())
                .map(space)
                .filter(Objects::nonNull)
                .min(Comparator.comparingDouble(
                        disk -> (double) disk.freeBytes() / DiskHeadroom.thresholdBytes(disk.bytes())))
                .orElse(null);
    }

    private static boolean isLow(long free, long total, long minimum) {
        return total > 0 && free < minimum && free * 100 / total < MIN_FREE_PERCENT;
    }
}
