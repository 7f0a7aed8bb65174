package io.gantry.simulator.time;

import java.time.Duration;

/**
 * Defines the periods with load and faults: five minutes every four hours. The idle time in between is cheap to
 * simulate, and lets long timers expire.
 */
public final class BusyPeriods {
    private static final long ROUND_NANOS = Duration.ofHours(4).toNanos();
    private static final long BUSY_NANOS = Duration.ofMinutes(5).toNanos();

    private BusyPeriods() {}

    /**
     * Whether a time is in a busy period.
     *
     * @param atNanos since the simulation began
     */
    public static boolean isBusy(long atNanos) {
        return atNanos % ROUND_NANOS < BUSY_NANOS;
    }

    /**
     * The first busy moment at or after a time.
     *
     * @param atNanos since the simulation began
     */
    public static long nextBusyNanos(long atNanos) {
        return isBusy(atNanos) ? atNanos : atNanos - atNanos % ROUND_NANOS + ROUND_NANOS;
    }
}
