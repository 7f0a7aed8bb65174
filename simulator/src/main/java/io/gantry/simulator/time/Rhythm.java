package io.gantry.simulator.time;

import java.time.Duration;

/**
 * When people work and things go wrong: five minutes every four hours. In the rest of it time only passes, as most of
 * it does in earnest; so what takes an hour to happen happens too.
 */
public final class Rhythm {
    private static final long ROUND_NANOS = Duration.ofHours(4).toNanos();
    private static final long BUSY_NANOS = Duration.ofMinutes(5).toNanos();

    private Rhythm() {}

    /**
     * Whether it is busy.
     *
     * @param atNanos since the simulation began
     */
    public static boolean isBusy(long atNanos) {
        return atNanos % ROUND_NANOS < BUSY_NANOS;
    }

    /**
     * The first busy moment from another one on.
     *
     * @param atNanos since the simulation began
     */
    public static long nextBusyNanos(long atNanos) {
        return isBusy(atNanos) ? atNanos : atNanos - atNanos % ROUND_NANOS + ROUND_NANOS;
    }
}
