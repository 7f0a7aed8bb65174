package io.gantry.control.kernel.raft.snapshot;

import io.gantry.control.kernel.raft.snapshot.SnapshotTaker.Thresholds;
import java.time.Duration;
import java.util.function.DoubleSupplier;

/**
 * Decides when a snapshot is due. A large snapshot would slow down a busy node, so it waits until the log has grown by
 * its size, or until writes have nearly ceased. Without the latter, a node whose state has grown would replay most of
 * its log at each restart.
 */
final class SnapshotSchedule {
    private static final long WINDOW_NANOS = Duration.ofSeconds(10).toNanos();

    /** A window is quiet if the log grows by less than this part of the threshold. */
    private static final int QUIET_DIVISOR = 64;

    private final Thresholds thresholds;
    private long begunBytes;
    private long begunNanos;
    private long windowBytes;
    private long windowNanos;

    SnapshotSchedule(Thresholds thresholds, long nowNanos) {
        this.thresholds = thresholds;
        begun(0, nowNanos);
    }

    /** Notes that a snapshot was begun or restored after so many bytes of log. */
    void begun(long bytes, long nowNanos) {
        begunBytes = bytes;
        begunNanos = nowNanos;
        windowBytes = bytes;
        windowNanos = nowNanos;
    }

    /**
     * Call it after each entry.
     *
     * @param entries since the last snapshot
     * @param bytes of log that this process has applied
     * @param expectedBytes estimates the snapshot's size
     */
    boolean isDue(long entries, long bytes, DoubleSupplier expectedBytes, long nowNanos) {
        boolean quiet = endsQuietWindow(bytes, nowNanos);
        long logged = bytes - begunBytes;
        if (nowNanos - begunNanos >= thresholds.age().toNanos() || (quiet && logged >= thresholds.bytes())) {
            return true;
        } else if (entries < thresholds.entries() && logged < thresholds.bytes()) {
            return false;
        }
        double expected = expectedBytes.getAsDouble();
        return expected < thresholds.bytes() || logged >= expected;
    }

    private boolean endsQuietWindow(long bytes, long nowNanos) {
        if (nowNanos - windowNanos < WINDOW_NANOS) {
            return false;
        }
        boolean quiet = bytes - windowBytes < thresholds.bytes() / QUIET_DIVISOR;
        windowBytes = bytes;
        windowNanos = nowNanos;
        return quiet;
    }
}
