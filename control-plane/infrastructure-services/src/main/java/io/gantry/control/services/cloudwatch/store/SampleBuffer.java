package io.gantry.control.services.cloudwatch.store;

import io.gantry.control.aws.Headroom;
import io.gantry.control.aws.metric.Histogram;
import io.gantry.control.aws.metric.Statistics;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.FairShare;
import io.gantry.control.kernel.state.View;
import io.gantry.control.services.cloudwatch.core.MetricSegments;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The samples of all nodes that are in no segment yet, and the series that are active. Each sample belongs to a
 * numbered batch of its origin. Not safe for use by several threads.
 */
final class SampleBuffer {
    /** A series counts against its quota for this long after its last sample. */
    static final Duration ACTIVE = Duration.ofMinutes(15);

    private static final Headroom.Kind SERIES = new Headroom.Kind(
            "metric_series",
            Headroom.Unit.COUNT,
            "the quota of active metrics of the kind",
            "publish fewer metrics or dimensions");

    private static final int SERIES_BYTES = 160;
    private static final int POINT_BYTES = 96;
    private static final int BUCKET_BYTES = 10;
    private static final int MAX_MERGE_DISTANCE = 8;

    /** Samples of one series and time in one batch. */
    record Point(String origin, long batch, long atMillis, Statistics samples) {
        long bytes() {
            Histogram histogram = samples.histogram();
            return POINT_BYTES + (histogram == null ? 0 : POINT_BYTES + (long) BUCKET_BYTES * histogram.size());
        }
    }

    private record Owner(String region, SeriesQuota quota) {
        static Owner of(String key) {
            return new Owner(SeriesKeys.region(key), SeriesQuota.of(key));
        }
    }

    private static final class Series {
        final ArrayList<Point> points = new ArrayList<>();
        final String account;
        long updatedAtMillis;

        Series(String key) {
            account = SeriesKeys.account(key);
        }
    }

    private final NavigableMap<String, Series> series = new TreeMap<>();
    private final Map<Owner, Integer> counts = new HashMap<>();

    /** When each batch was added, by origin and number. */
    private final Map<String, NavigableMap<Long, Long>> batches = new TreeMap<>();

    private long bytes;
    private final Map<String, Long> bytesByAccount = new HashMap<>();

    /** Why samples of series that share a region and namespace cannot be added; null if they can. */
    @Nullable String validate(Set<String> keys, Set<String> accounts) {
        String first = keys.iterator().next();
        Owner owner = Owner.of(first);
        var share = new FairShare(owner.quota().maxBufferBytes, accounts);
        if (share.isContended(bytes)) {
            String account = SeriesKeys.account(first);
            // Another account's series of services may exceed the limit of this kind.
            boolean reserved = !isFull() && share.isBelowReserve(account, bytesByAccount);
            if (!reserved && share.room(account, bytesByAccount) < 0) {
                return bytes > share.capacity()
                        ? "Samples arrive faster than they can be stored. Try again later."
                        : FairShare.exceeded(account, "the metric buffer");
            }
        }
        long added = keys.stream().filter(key -> !series.containsKey(key)).count();
        if (added > 0 && counts.getOrDefault(owner, 0) + added > owner.quota().maxSeries) {
            return "At most %d metrics of this kind in an account and region may receive samples within %d minutes."
                    .formatted(owner.quota().maxSeries, ACTIVE.toMinutes());
        }
        return null;
    }

    List<Headroom> headroom() {
        var all = new ArrayList<Headroom>();
        counts.forEach((owner, count) -> all.add(
                Headroom.ofLimit(SERIES, owner.quota().name().toLowerCase(Locale.ROOT), count, owner.quota().maxSeries)
                        .in(AccountRegion.parse(owner.region()))));
        return all;
    }

    boolean isFull() {
        return bytes > SeriesQuota.SERVICE.maxBufferBytes;
    }

    void add(String key, Point point, long nowMillis) {
        Series target = series.get(key);
        if (target == null) {
            target = new Series(key);
            series.put(key, target);
            count(key, 1);
        }
        target.updatedAtMillis = nowMillis;
        batches.computeIfAbsent(point.origin(), _ -> new TreeMap<>()).putIfAbsent(point.batch(), nowMillis);
        List<Point> points = target.points;
        for (int i = points.size() - 1; i >= Math.max(0, points.size() - MAX_MERGE_DISTANCE); i--) {
            Point old = points.get(i);
            if (old.atMillis() == point.atMillis()
                    && old.batch() == point.batch()
                    && old.origin().equals(point.origin())) {
                points.set(
                        i,
                        new Point(
                                old.origin(),
                                old.batch(),
                                old.atMillis(),
                                old.samples().plus(point.samples())));
                charge(target.account, points.get(i).bytes() - old.bytes());
                return;
            }
        }
        points.add(point);
        charge(target.account, point.bytes());
    }

    private void count(String key, int change) {
        counts.merge(Owner.of(key), change, (a, b) -> a + b == 0 ? null : a + b);
        charge(SeriesKeys.account(key), (long) change * (SERIES_BYTES + key.length()));
    }

    private void charge(String account, long added) {
        bytes += added;
        bytesByAccount.merge(account, added, Long::sum);
    }

    /** Removes the points that a state has in segments, and the series that are no longer active. */
    void prune(View state, long nowMillis) {
        var cursors = new HashMap<String, Long>();
        batches.forEach((origin, numbers) -> {
            long cursor = MetricSegments.cursor(state, origin);
            cursors.put(origin, cursor);
            numbers.headMap(cursor, true).clear();
        });
        batches.values().removeIf(Map::isEmpty);
        Predicate<Point> stored = point -> point.batch() <= cursors.getOrDefault(point.origin(), 0L);
        for (var entries = series.entrySet().iterator(); entries.hasNext(); ) {
            var entry = entries.next();
            ArrayList<Point> points = entry.getValue().points;
            charge(
                    entry.getValue().account,
                    -points.stream().filter(stored).mapToLong(Point::bytes).sum());
            points.removeIf(stored);
            points.trimToSize();
            if (points.isEmpty() && entry.getValue().updatedAtMillis < nowMillis - ACTIVE.toMillis()) {
                count(entry.getKey(), -1);
                entries.remove();
            }
        }
    }

    /** The keys with a prefix, beginning at {@code from}. */
    SortedSet<String> keys(String prefix, String from) {
        return series.navigableKeySet().subSet(from, prefix + Character.MAX_VALUE);
    }

    /** A copy of some points of some series; series without such points are left out. */
    SortedMap<String, List<Point>> select(Collection<String> keys, Predicate<Point> filter) {
        var selected = new TreeMap<String, List<Point>>();
        for (String key : keys) {
            Series found = series.get(key);
            List<Point> points = found == null
                    ? List.of()
                    : found.points.stream().filter(filter).toList();
            if (!points.isEmpty()) {
                selected.put(key, points);
            }
        }
        return selected;
    }

    List<String> origins() {
        return List.copyOf(batches.keySet());
    }

    /** When each batch of an origin was added, by its number. */
    NavigableMap<Long, Long> batches(String origin) {
        return batches.getOrDefault(origin, Collections.emptyNavigableMap());
    }

    static SortedMap<Long, Statistics> byTime(List<Point> points) {
        var merged = new TreeMap<Long, Statistics>();
        points.forEach(point -> merged.merge(point.atMillis(), point.samples(), Statistics::plus));
        return merged;
    }
}
