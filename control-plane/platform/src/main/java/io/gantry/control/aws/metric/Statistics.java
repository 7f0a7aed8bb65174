package io.gantry.control.aws.metric;

import org.jspecify.annotations.Nullable;

/**
 * The statistic set of one or more samples.
 *
 * @param histogram null if all samples are equal, or if their distribution is unknown
 */
public record Statistics(
        double count,
        double sum,
        double min,
        double max,
        @Nullable Histogram histogram) {
    /** One sample. */
    public static Statistics of(double value) {
        return of(value, 1);
    }

    /** A value that occurred {@code count} times. Add several with {@link #plus} for percentiles. */
    public static Statistics of(double value, double count) {
        return new Statistics(count, value * count, value, value, null);
    }

    /** Samples without a distribution. They take the least memory and have no percentiles. */
    public static Statistics summary(double count, double sum, double min, double max) {
        return new Statistics(count, sum, min, max, null);
    }

    public Statistics plus(Statistics other) {
        double low = Math.min(min, other.min);
        double high = Math.max(max, other.max);
        Histogram left = low < high ? distribution() : null;
        Histogram right = left == null ? null : other.distribution();
        return new Statistics(
                count + other.count,
                sum + other.sum,
                low,
                high,
                left == null || right == null ? null : left.plus(right));
    }

    /** As {@link #plus}, without the distribution. */
    public Statistics plusSummary(Statistics other) {
        return summary(count + other.count, sum + other.sum, Math.min(min, other.min), Math.max(max, other.max));
    }

    /** Null if the distribution is unknown or, as in CloudWatch, a sample is negative. */
    public @Nullable Histogram distribution() {
        return histogram == null && min >= max && min >= 0 ? Histogram.of(min, count) : histogram;
    }
}
