package io.gantry.control.services.ecs.metric;

import io.gantry.common.traffic.TrafficCounts;
import io.gantry.common.traffic.TrafficCounts.Counter;
import io.gantry.common.traffic.TrafficCounts.Latency;
import io.gantry.control.kernel.state.AccountRegion;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Accumulates the counts of load balancers that reach this node, for Prometheus. Thread-safe. */
public final class TrafficTotals {
    /** The upper bounds of the histogram of response times, in seconds. */
    public static final List<Double> BOUNDS =
            List.of(.005, .01, .025, .05, .1, .25, .5, 1., 2.5, 5., 10., Double.POSITIVE_INFINITY);

    private static final int MAX_ENTRIES = 2_000;
    private static final long EXPIRY_MILLIS = 600_000;

    /** The group's ARN is empty for what belongs to no target group. */
    public record Key(AccountRegion region, String balancerArn, String groupArn) {}

    /** Totals since this node first heard of the key; each bucket includes the lower ones. */
    public record Totals(Map<Counter, Long> counters, List<Long> buckets, double seconds, long updatedMillis) {
        private static final Totals NONE = new Totals(Map.of(), Collections.nCopies(BOUNDS.size(), 0L), 0, 0);

        private Totals plus(TrafficCounts counts, long atMillis) {
            var sums = new EnumMap<Counter, Long>(Counter.class);
            for (Counter counter : Counter.values()) {
                sums.put(counter, counters.getOrDefault(counter, 0L) + Math.max(0, counts.get(counter)));
            }
            Latency latency = counts.latency();
            if (latency == null) {
                return new Totals(sums, buckets, seconds, atMillis);
            }
            var below = new ArrayList<>(buckets);
            latency.buckets().forEach((bucket, count) -> {
                double value = Latency.micros(bucket) / 1e6;
                for (int i = 0; i < BOUNDS.size(); i++) {
                    below.set(i, below.get(i) + (value <= BOUNDS.get(i) ? count : 0));
                }
            });
            return new Totals(sums, below, seconds + latency.sum() / 1e6, atMillis);
        }
    }

    private final Map<Key, Totals> totals = new LinkedHashMap<>();

    synchronized void add(Key key, TrafficCounts counts, long atMillis) {
        if (totals.size() >= MAX_ENTRIES && !totals.containsKey(key)) {
            expire(atMillis);
        }
        if (totals.size() < MAX_ENTRIES || totals.containsKey(key)) {
            totals.put(key, totals.getOrDefault(key, Totals.NONE).plus(counts, atMillis));
        }
    }

    public synchronized Map<Key, Totals> read(long nowMillis) {
        expire(nowMillis);
        return new LinkedHashMap<>(totals);
    }

    private void expire(long nowMillis) {
        totals.values().removeIf(each -> nowMillis - each.updatedMillis() > EXPIRY_MILLIS);
    }
}
