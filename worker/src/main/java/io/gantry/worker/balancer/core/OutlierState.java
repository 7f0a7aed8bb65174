package io.gantry.worker.balancer.core;

/**
 * The passive health of a target: five failures in a row eject it for 30 s, and each further ejection without a success
 * in between lasts 30 s longer, up to 300 s.
 */
public record OutlierState(int failures, int ejections, long ejectedUntilMillis) {
    public static final OutlierState HEALTHY = new OutlierState(0, 0, 0);

    private static final int MAX_FAILURES = 5;
    private static final int MAX_EJECTIONS = 10;
    private static final long EJECTION_MILLIS = 30_000;

    public boolean isEjected(long nowMillis) {
        return nowMillis < ejectedUntilMillis;
    }

    /** The state after a connection or request; results during an ejection do not count. */
    public OutlierState after(boolean succeeded, long nowMillis) {
        if (isEjected(nowMillis)) {
            return this;
        } else if (succeeded) {
            return HEALTHY;
        } else if (failures + 1 < MAX_FAILURES) {
            return new OutlierState(failures + 1, ejections, 0);
        }
        int count = Math.min(MAX_EJECTIONS, ejections + 1);
        return new OutlierState(0, count, nowMillis + count * EJECTION_MILLIS);
    }
}
