package io.gantry.control.services.cloudwatch.math;

/** Limits the time and memory of one evaluation by the data points that it reads and computes. */
final class Budget {
    static final int MAX_POINTS = 2_000_000;
    private static final int SERIES_COST = 8;

    private long left = MAX_POINTS;

    void charge(long points) {
        left -= points;
        if (left < 0) {
            throw new IllegalArgumentException("the request needs more than "
                    + MAX_POINTS
                    + " data points; use a longer period or a shorter time range");
        }
    }

    void charge(Series series) {
        charge((long) SERIES_COST + series.times.length);
    }
}
