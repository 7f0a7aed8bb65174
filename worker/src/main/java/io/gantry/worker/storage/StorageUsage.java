package io.gantry.worker.storage;

import java.time.Duration;

/**
 * The last measurement of a task. It can have written no more since than its disk has filled, so
 * most rounds need not walk its files.
 *
 * @param upperBound the measured bytes, plus each later decrease of the disk's free space
 */
record StorageUsage(long bytes, long upperBound, long freeBytes, long measuredAtNanos) {
    /** Others may free space as fast as the task takes it. */
    private static final Duration MAX_AGE = Duration.ofMinutes(5);

    static StorageUsage measured(long bytes, long freeBytes, long nowNanos) {
        return new StorageUsage(bytes, bytes, freeBytes, nowNanos);
    }

    StorageUsage withFreeBytes(long now) {
        return new StorageUsage(
                bytes, upperBound + Math.max(0, freeBytes - now), now, measuredAtNanos);
    }

    /** Whether the task may have grown, to more than its limit or than a scarce disk's reserve. */
    boolean needsMeasuring(long limitBytes, DiskPressure disks, long nowNanos) {
        return upperBound > Math.max(bytes, Math.min(limitBytes, disks.reserveBytes()))
                || nowNanos - measuredAtNanos > MAX_AGE.toNanos();
    }
}
