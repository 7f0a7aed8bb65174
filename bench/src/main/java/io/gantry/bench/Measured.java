package io.gantry.bench;

import java.util.Arrays;

/** How many calls were answered, how many of them a second, and how long they took. */
record Measured(long calls, double perSecond, double p50Millis, double p99Millis) {

    /**
     * Of calls that took so long.
     *
     * @param elapsedNanos from the first question to the last answer
     */
    static Measured of(long[] nanos, long elapsedNanos) {
        long[] sorted = nanos.clone();
        Arrays.sort(sorted);
        return new Measured(
                sorted.length, sorted.length * 1e9 / elapsedNanos, percentile(sorted, 50), percentile(sorted, 99));
    }

    /** The same where each call stands for so many, which have all taken as long as it. */
    Measured times(int each) {
        return new Measured(calls * each, perSecond * each, p50Millis, p99Millis);
    }

    /** Milliseconds since {@link System#nanoTime} said so much. */
    static double millisSince(long nanos) {
        return (System.nanoTime() - nanos) / 1e6;
    }

    private static double percentile(long[] sorted, int percent) {
        return sorted.length == 0 ? 0 : sorted[(sorted.length - 1) * percent / 100] / 1e6;
    }

    /** One line, for another process. */
    String print() {
        return calls + " " + perSecond + ' ' + p50Millis + ' ' + p99Millis;
    }

    /** Reads what {@link #print} has written. */
    static Measured parse(String line) {
        String[] figures = line.split(" ", -1);
        return new Measured(
                Long.parseLong(figures[0]),
                Double.parseDouble(figures[1]),
                Double.parseDouble(figures[2]),
                Double.parseDouble(figures[3]));
    }
}
