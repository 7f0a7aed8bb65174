package io.gantry.worker.storage;

import java.time.Duration;

/**
 * The last measurement of a task. It can have written no more since than its disk has filled, so most rounds need not
 * walk its files.
 *
 * @param upperBound the measured bytes, plus each later decrease of the disk's free space
 */
record StorageUsage(long bytes, long upperBound, long freeBytes, long measuredAtNanos) {
    /** Others may free space as fast as the task takes it. */
    private static final Duration MAX_AGE = Duration.ofMinutes(5);

    /** Logs take a little space all the time; less than this part of the reserve is ignored. */
    private static final int GROWTH_DIVISOR = 100;

    static StorageUsage measured(long bytes, long freeBytes, long nowNanos) {
        return new StorageUsage(bytes, bytes, freeBytes, nowNanos);
    }

    StorageUsage withFreeBytes(long now) {
        return new StorageUsage(bytes, upperBound + Math.max(0, freeBytes - now), now, measuredAtNanos);
    }

    /** Whether the task may be above its limit, or have grown on a scarce disk. */
    boolean needsMeasuring(long limitBytes, DiskPressure disks, long nowNanos) {
        long reserve = disks.reserveBytes();
        return upperBound > limitBytes
                || (upperBound > reserve && upperBound - bytes > reserve / GROWTH_DIVISOR)
                || nowNanos - measuredAtNanos > MAX_AGE.toNanos();
    }
}
