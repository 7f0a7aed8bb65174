package io.gantry.worker;

import io.gantry.common.time.Clock;
import java.time.Duration;

/** Detects jumps of the wall clock by comparing it with the monotonic clock. Not thread-safe. */
final class ClockJumpDetector {
    // Slewing adjusts the clock by less than this between two checks.
    private static final long TOLERANCE_MILLIS = 1_000;

    private final Clock clock;
    private long wallMillis;
    private long monotonicNanos;

    ClockJumpDetector(Clock clock) {
        this.clock = clock;
        reset();
    }

    /** By how much the clock was set ahead since the last check; 0 if it was not. */
    long jumpMillis() {
        long wall = clock.nowMillis() - wallMillis;
        long monotonic = Duration.ofNanos(clock.nanoTime() - monotonicNanos).toMillis();
        if (Math.abs(wall - monotonic) > TOLERANCE_MILLIS) {
            return wall - monotonic;
        }
        reset();
        return 0;
    }

    /** Takes the current wall time as the new baseline. */
    void reset() {
        wallMillis = clock.nowMillis();
        monotonicNanos = clock.nanoTime();
    }
}
