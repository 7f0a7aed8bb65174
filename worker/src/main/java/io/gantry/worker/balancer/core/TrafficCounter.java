package io.gantry.worker.balancer.core;

import io.gantry.common.traffic.TrafficCounts;
import io.gantry.common.traffic.TrafficCounts.Counter;
import io.gantry.common.traffic.TrafficCounts.Latency;
import java.util.Arrays;
import java.util.TreeMap;

/** Counts the traffic of one interval without allocating. Used by one thread. */
@SuppressWarnings("EnumOrdinal") // The index never leaves this class.
public final class TrafficCounter {
    /** The last bucket has all durations above four hours. */
    private static final int BUCKETS = 600;

    private final long[] counters = new long[Counter.values().length];
    private final int[] buckets = new int[BUCKETS];
    private long sumMicros;
    private long minMicros = Long.MAX_VALUE;
    private long maxMicros;

    public void add(Counter counter, long amount) {
        counters[counter.ordinal()] += amount;
    }

    public void increment(Counter counter) {
        add(counter, 1);
    }

    /** Counts a response of a target. */
    public void targetResponded(int status, long micros) {
        switch (status / 100) {
            case 2 -> increment(Counter.TARGET_2XX);
            case 3 -> increment(Counter.TARGET_3XX);
            case 4 -> increment(Counter.TARGET_4XX);
            case 5 -> increment(Counter.TARGET_5XX);
            default -> {}
        }
        buckets[Math.min(BUCKETS - 1, Latency.bucket(micros))]++;
        sumMicros += micros;
        minMicros = Math.min(minMicros, micros);
        maxMicros = Math.max(maxMicros, micros);
    }

    /** Counts a response that the proxy generated. */
    public void proxyResponded(int status) {
        switch (status / 100) {
            case 3 -> increment(Counter.PROXY_3XX);
            case 4 -> increment(Counter.PROXY_4XX);
            case 5 -> increment(Counter.PROXY_5XX);
            default -> {}
        }
        switch (status) {
            case 500 -> increment(Counter.PROXY_500);
            case 502 -> increment(Counter.PROXY_502);
            case 503 -> increment(Counter.PROXY_503);
            case 504 -> increment(Counter.PROXY_504);
            default -> {}
        }
    }

    /** Adds another thread's counts of the same interval, and returns this counter. */
    public TrafficCounter addAll(TrafficCounter other) {
        Arrays.setAll(counters, i -> counters[i] + other.counters[i]);
        Arrays.setAll(buckets, i -> buckets[i] + other.buckets[i]);
        sumMicros += other.sumMicros;
        minMicros = Math.min(minMicros, other.minMicros);
        maxMicros = Math.max(maxMicros, other.maxMicros);
        return this;
    }

    public TrafficCounts counts(String source, String target) {
        var named = new TreeMap<String, Long>();
        for (Counter counter : Counter.values()) {
            long value = counters[counter.ordinal()];
            if (value != 0) {
                named.put(counter.name(), value);
            }
        }
        var used = new TreeMap<Integer, Long>();
        for (int i = 0; i < BUCKETS; i++) {
            if (buckets[i] != 0) {
                used.put(i, (long) buckets[i]);
            }
        }
        return new TrafficCounts(
                source, target, named, used.isEmpty() ? null : new Latency(sumMicros, minMicros, maxMicros, used));
    }
}
