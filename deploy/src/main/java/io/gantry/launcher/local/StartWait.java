package io.gantry.launcher.local;

import java.time.Duration;

/**
 * Tells a slow start from a stalled one. A starting process takes memory or writes data; its CPU
 * time says nothing, because on a slow machine an idle process uses much of it, too.
 *
 * @param progressAt the elapsed time of the latest progress
 * @param sizeMib the process's memory and written data at that time
 */
public record StartWait(Duration elapsed, Duration progressAt, long sizeMib) {
    public static final StartWait BEGUN = new StartWait(Duration.ZERO, Duration.ZERO, 0);

    static final Duration MAX_STALL = Duration.ofSeconds(90);
    private static final int MIN_GROWTH_MIB = 4;

    public StartWait at(Duration now, long sizeNowMib) {
        return sizeNowMib >= sizeMib + MIN_GROWTH_MIB
                ? new StartWait(now, now, sizeNowMib)
                : new StartWait(now, progressAt, sizeMib);
    }

    public boolean isStalled() {
        return elapsed.minus(progressAt).compareTo(MAX_STALL) > 0;
    }

    /** Frequent polls would take a slow machine's CPU from the process. */
    public int pauseMillis() {
        return Math.clamp(elapsed.toMillis() / 20, 100, 5_000);
    }
}
