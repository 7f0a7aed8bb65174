package io.gantry.worker.storage;

import io.gantry.worker.linux.DiskSpace;
import java.util.List;

/**
 * The free space on the disks of a task, compared with their reserve.
 *
 * @param freeBytes a disk with several directories counts several times, which only measures earlier
 * @param reserveBytes the least reserve of those disks that have less free than theirs
 * @param full whether nothing can grow any more, as after one large allocation
 */
record DiskPressure(long freeBytes, long reserveBytes, boolean full) {
    static final DiskPressure NONE = of(List.of());

    private static final int FULL_DIVISOR = 4;

    static DiskPressure of(List<DiskSpace> disks) {
        return new DiskPressure(
                disks.stream().mapToLong(DiskSpace::freeBytes).sum(),
                disks.stream()
                        .filter(disk -> disk.freeBytes() < disk.reserveBytes())
                        .mapToLong(DiskSpace::reserveBytes)
                        .min()
                        .orElse(Long.MAX_VALUE),
                disks.stream().anyMatch(disk -> disk.freeBytes() < disk.reserveBytes() / FULL_DIVISOR));
    }

    /**
     * Whether a task of this size is to blame. Growth counts only if the disks were scarce {@code before}, as an older
     * measurement does not show who writes now.
     */
    boolean isCausedBy(long taskBytes, boolean grew, DiskPressure before) {
        return taskBytes > reserveBytes && (full || (grew && before.reserveBytes != Long.MAX_VALUE));
    }
}
