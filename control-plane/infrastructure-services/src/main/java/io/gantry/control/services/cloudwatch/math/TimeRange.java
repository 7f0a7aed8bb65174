package io.gantry.control.services.cloudwatch.math;

import java.util.Set;

/** From the start (inclusive) to the end (exclusive). Periods are counted from the start. */
public record TimeRange(long startMillis, long endMillis) {
    /** The start of the period that contains a time. */
    public long periodStart(long millis, int periodSeconds) {
        return millis - (millis - startMillis) % (periodSeconds * 1000L);
    }

    public long periods(int periodSeconds) {
        return Math.max(0, Math.ceilDiv(endMillis - startMillis, periodSeconds * 1000L));
    }

    public static boolean isPeriod(int seconds) {
        return seconds > 0 && (seconds % 60 == 0 || Set.of(1, 5, 10, 20, 30).contains(seconds));
    }
}
