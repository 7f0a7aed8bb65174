package io.gantry.common.traffic;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What a proxy counted in one interval.
 *
 * @param source the id of a balancer node, or of a task that calls through Service Connect
 * @param target a target group's ARN or a discovery name; empty for the balancer as a whole
 * @param counters by the name of the {@link Counter}; without zeros
 * @param latency from sending a request to its response's headers; null if there was none
 */
public record TrafficCounts(
        String source,
        String target,
        Map<String, Long> counters,
        @Nullable Latency latency) {
    /** The length of an interval. Intervals begin at its multiples. */
    public static final long INTERVAL_MILLIS = 5_000;

    /** What is counted. {@code ACTIVE_CONNECTIONS} is a gauge, read at the end of the interval. */
    public enum Counter {
        REQUESTS,
        TARGET_2XX,
        TARGET_3XX,
        TARGET_4XX,
        TARGET_5XX,
        TARGET_CONNECTION_ERRORS,
        PROXY_3XX,
        PROXY_4XX,
        PROXY_5XX,
        PROXY_500,
        PROXY_502,
        PROXY_503,
        PROXY_504,
        REDIRECTS,
        FIXED_RESPONSES,
        NEW_CONNECTIONS,
        ACTIVE_CONNECTIONS,
        BYTES
    }

    /** Durations in microseconds, with their numbers by {@link #bucket}. */
    public record Latency(long sum, long min, long max, Map<Integer, Long> buckets) {
        private static final double LOG_GROWTH = Math.log(1.04);

        /** The bounds of buckets grow by 4 %. */
        public static int bucket(long micros) {
            return (int) Math.round(Math.log((double) Math.max(1, micros)) / LOG_GROWTH);
        }

        /** The middle of a bucket. */
        public static double micros(int bucket) {
            return StrictMath.exp(bucket * LOG_GROWTH);
        }
    }

    public long get(Counter counter) {
        return counters.getOrDefault(counter.name(), 0L);
    }
}
