package io.gantry.control.services.cloudwatch.store;

import io.gantry.control.aws.Headroom;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.State;
import io.gantry.control.live.LiveStore;
import io.gantry.control.services.cloudwatch.core.MetricSegment;
import io.gantry.control.services.cloudwatch.core.MetricSegments;
import io.gantry.control.services.cloudwatch.store.SampleBuffer.Point;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Buffers this node's samples, and exchanges them with the other nodes in a batch each second. A node that misses a
 * batch sees its samples once they are in a segment.
 */
final class RecentSamples {
    private static final Logger log = LoggerFactory.getLogger(RecentSamples.class);
    private static final Duration BATCH_DELAY = Duration.ofSeconds(1);

    /** A batch that has not been stored for this long is from a node that stopped. */
    private static final Duration ORPHANED = Duration.ofSeconds(90);

    /** A segment is built in memory, where it takes up to five times the size of its keys. */
    private static final long MAX_SEGMENT_KEY_BYTES = 16 << 20;

    /** A segment holds whole batches, so a batch with more is closed early. */
    private static final long MAX_BATCH_KEY_BYTES = MAX_SEGMENT_KEY_BYTES / 2;

    /** The buffered points that are in none of the segments, and the segments. */
    record Snapshot(SortedMap<String, List<Point>> points, List<MetricSegment> segments) {}

    /** The batches of an origin from {@code after} (exclusive) to {@code last}. */
    record Unstored(String origin, long after, long last, SortedMap<String, List<Point>> points) {}

    private final NodeContext node;
    private final String self;
    private final SampleBuffer buffer = new SampleBuffer();
    private final Set<String> openKeys = new HashSet<>();
    private long openBatch = 1;
    private long openKeyBytes;

    RecentSamples(NodeContext node) {
        this.node = node;
        // The sequence tells two starts apart if the clock does not.
        self = node.node()
                + '-'
                + node.clock().nowMillis()
                + '-'
                + node.replica().state().sequence();
    }

    /** Adds all samples, which share a region and namespace, or returns why none was added. */
    synchronized @Nullable String add(AccountRegion region, List<Sample> samples) {
        List<String> keys = samples.stream()
                .map(sample -> SeriesKeys.of(region, sample.id(), sample.unit()))
                .toList();
        String rejection = keys.isEmpty()
                ? null
                : buffer.validate(Set.copyOf(keys), node.replica().state().accounts());
        if (rejection != null || keys.isEmpty()) {
            return rejection;
        }
        if (openKeys.isEmpty()) {
            node.loops()
                    .patrol()
                    .after(BATCH_DELAY, () -> node.storage().executor().execute(this::publish));
        }
        boolean hadRoom = openKeyBytes <= MAX_BATCH_KEY_BYTES;
        long now = node.clock().nowMillis();
        for (int i = 0; i < keys.size(); i++) {
            openKeyBytes += openKeys.add(keys.get(i)) ? keys.get(i).length() : 0;
            Sample sample = samples.get(i);
            buffer.add(keys.get(i), new Point(self, openBatch, sample.atMillis(), sample.statistics()), now);
        }
        if (hadRoom && openKeyBytes > MAX_BATCH_KEY_BYTES) {
            node.storage().executor().execute(this::publish);
        }
        return null;
    }

    /** Closes the open batch and sends it to the other nodes. */
    void publish() {
        long batch;
        SortedMap<String, List<Point>> points;
        synchronized (this) {
            if (openKeys.isEmpty()) {
                return;
            }
            batch = openBatch++;
            points = buffer.select(
                    openKeys, point -> point.batch() == batch && point.origin().equals(self));
            openKeys.clear();
            openKeyBytes = 0;
        }
        if (node.live().nodes() > 1) {
            var block = new Block();
            points.forEach((key, own) -> block.put(key, Points.encode(SampleBuffer.byTime(own))));
            node.live().publish(new LiveStore.MetricBatch(self, batch, block.encode()));
        }
    }

    void receive(LiveStore.MetricBatch batch) {
        try {
            if (!batch.origin().equals(self)) {
                receive(batch.origin(), batch.number(), Block.decode(batch.content()));
            }
        } catch (IOException damaged) {
            log.atWarn().setCause(damaged).log("ignored a damaged batch of metric samples");
        }
    }

    private synchronized void receive(String origin, long batch, Block block) throws IOException {
        if (buffer.batches(origin).containsKey(batch) || buffer.isFull()) {
            return;
        }
        long now = node.clock().nowMillis();
        for (var entry : block.entries().entrySet()) {
            Points.decode(
                    entry.getValue(),
                    (time, samples) -> buffer.add(entry.getKey(), new Point(origin, batch, time, samples), now));
        }
    }

    /** The state is read under the lock, so it is never older than the one that pruned the buffer. */
    synchronized Snapshot snapshot(String prefix) {
        State state = node.replica().state();
        return new Snapshot(
                buffer.select(
                        buffer.keys(prefix, prefix),
                        point -> point.batch() > MetricSegments.cursor(state, point.origin())),
                state.get(MetricSegments.SEGMENTS).values().toList());
    }

    synchronized List<String> keys(String prefix, String from) {
        return List.copyOf(buffer.keys(prefix, from));
    }

    synchronized List<Headroom> headroom() {
        return buffer.headroom();
    }

    synchronized void prune() {
        buffer.prune(node.replica().state(), node.clock().nowMillis());
    }

    /**
     * What this node should store: its own closed batches, and orphaned ones.
     *
     * @param stopping also include other nodes' batches up to the first that is missing, because those nodes may be
     *     about to lose their quorum
     */
    synchronized List<Unstored> unstored(boolean stopping) {
        State state = node.replica().state();
        long now = node.clock().nowMillis();
        buffer.prune(state, now);
        var all = new ArrayList<Unstored>();
        for (String origin : buffer.origins()) {
            NavigableMap<Long, Long> batches = buffer.batches(origin);
            long after = MetricSegments.cursor(state, origin);
            long last = after;
            if (origin.equals(self)) {
                last = openBatch - 1;
            } else if (batches.firstEntry().getValue() < now - ORPHANED.toMillis()) {
                last = batches.lastKey();
            } else {
                while (stopping && batches.containsKey(last + 1)) {
                    last++;
                }
            }
            while (!batches.subMap(after, false, Math.max(after, last), true).isEmpty()) {
                all.add(firstSegment(origin, after, last));
                after = all.getLast().last();
            }
        }
        return all;
    }

    /** The first batch of a range, and further ones that fit into its segment. */
    private Unstored firstSegment(String origin, long after, long last) {
        SortedMap<String, List<Point>> points = buffer.select(
                buffer.keys("", ""),
                point -> point.batch() > after
                        && point.batch() <= last
                        && point.origin().equals(origin));
        long first = buffer.batches(origin).tailMap(after, false).firstKey();
        return first < last
                        && points.keySet().stream().mapToLong(String::length).sum() > MAX_SEGMENT_KEY_BYTES
                ? firstSegment(origin, after, (first + last) / 2)
                : new Unstored(origin, after, last, points);
    }
}
