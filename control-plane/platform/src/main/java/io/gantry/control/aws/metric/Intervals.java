package io.gantry.control.aws.metric;

import io.gantry.common.traffic.TrafficCounts;

/** The 5-second intervals in which samples are taken. */
public final class Intervals {
    public static final long MILLIS = TrafficCounts.INTERVAL_MILLIS;
    public static final long MINUTE_MILLIS = 60_000;

    private static final double DENOMINATOR = 1024;

    private Intervals() {}

    public static long start(long atMillis) {
        return atMillis - Math.floorMod(atMillis, MILLIS);
    }

    /**
     * The sample count of a gauge that AWS samples once a minute: about a twelfth, so that {@code Sum} and
     * {@code SampleCount} of a minute are AWS's. Binary fractions add up to exactly 1.
     */
    public static double weight(long atMillis) {
        long offset = Math.floorMod(start(atMillis), MINUTE_MILLIS);
        return share(offset + MILLIS) - share(offset);
    }

    private static double share(long millis) {
        return Math.rint(DENOMINATOR * millis / MINUTE_MILLIS) / DENOMINATOR;
    }
}
