package io.gantry.control.services.logs.store;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.kernel.blob.BlobStore;
import io.gantry.control.kernel.blob.LostBlobException;
import io.gantry.control.kernel.state.View;
import io.gantry.control.services.logs.core.LogItems;
import io.gantry.control.services.logs.core.LogSegment;
import io.gantry.control.services.logs.core.LogStream;
import io.gantry.control.services.logs.core.LogsState;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds one page of events. Segments can overlap in time, so it keeps the best events so far and stops at the first
 * segment that cannot hold a better one. It holds one segment at a time.
 */
public final class EventSearch {
    private static final int MAX_PAGE_BYTES = 1 << 20;

    /** A page ends early after this many bytes, so that a rare term does not block a request. */
    private static final long MAX_SCANNED_BYTES = 128L << 20;

    /**
     * What to find.
     *
     * @param endMillis inclusive
     * @param from the first position to consider in the direction of the search; null for all
     */
    public record Query(
            long startMillis,
            long endMillis,
            boolean forward,
            @Nullable EventPosition from,
            Predicate<String> filter,
            int limit) {}

    /**
     * Events in the direction of the search.
     *
     * @param next where the next page starts; null if there is none
     */
    public record Page(
            NavigableMap<EventPosition, LogEvent> events,
            @Nullable EventPosition next) {}

    private final Query query;
    private final Comparator<EventPosition> order;
    private final TreeMap<EventPosition, LogEvent> kept;
    private long keptBytes;
    private @Nullable EventPosition next;

    private EventSearch(Query query) {
        this.query = query;
        this.order = query.forward() ? Comparator.naturalOrder() : Comparator.reverseOrder();
        this.kept = new TreeMap<>(order);
    }

    public static Page run(View view, BlobStore blobs, Stream<LogStream> streams, Query query) throws IOException {
        var search = new EventSearch(query);
        return search.scan(blobs, search.candidates(view, streams));
    }

    private List<LogSegment> candidates(View view, Stream<LogStream> streams) {
        return streams.filter(stream -> stream.lastEventMillis() >= query.startMillis())
                .flatMap(stream -> LogsState.segments(view, stream.key()))
                .filter(segment ->
                        segment.maxMillis() >= query.startMillis() && segment.minMillis() <= query.endMillis())
                .filter(segment -> compareToStart(bound(segment, !query.forward())) >= 0)
                .sorted(Comparator.comparing(segment -> bound(segment, query.forward()), order))
                .toList();
    }

    private static EventPosition bound(LogSegment segment, boolean lower) {
        return lower
                ? new EventPosition(segment.minMillis(), segment.stream(), segment.firstSequence())
                : new EventPosition(segment.maxMillis(), segment.stream(), segment.endSequence() - 1);
    }

    private int compareToStart(EventPosition position) {
        return query.from() == null ? 1 : order.compare(position, query.from());
    }

    private boolean isOnLaterPage(EventPosition position) {
        return next != null && order.compare(position, next) >= 0;
    }

    private Page scan(BlobStore blobs, List<LogSegment> segments) throws IOException {
        long scanned = 0;
        for (LogSegment segment : segments) {
            EventPosition first = bound(segment, query.forward());
            if (isOnLaterPage(first)) {
                break;
            }
            if (scanned >= MAX_SCANNED_BYTES && compareToStart(first) > 0) {
                return new Page(kept.headMap(first, false), first);
            }
            List<LogEvent> events = read(blobs, segment);
            for (int i = 0; i < events.size(); i++) {
                int index = query.forward() ? i : events.size() - 1 - i;
                LogEvent event = events.get(index);
                offer(
                        new EventPosition(event.timestampMillis(), segment.stream(), segment.firstSequence() + index),
                        event);
            }
            scanned += segment.extent().rawBytes();
        }
        return new Page(kept, next);
    }

    private static List<LogEvent> read(BlobStore blobs, LogSegment segment) throws IOException {
        try {
            return SegmentCodec.read(blobs, segment);
        } catch (LostBlobException lost) {
            throw AwsErrors.dataLost(
                    "Log events were lost with the nodes that stored them: %s. Read other times, or delete the log stream."
                            .formatted(LogItems.name(segment)));
        }
    }

    private void offer(EventPosition position, LogEvent event) {
        if (event.timestampMillis() < query.startMillis()
                || event.timestampMillis() > query.endMillis()
                || compareToStart(position) < 0
                || isOnLaterPage(position)
                || !query.filter().test(event.message())) {
            return;
        }
        kept.put(position, event);
        keptBytes += event.size();
        while (kept.size() > query.limit() || (keptBytes > MAX_PAGE_BYTES && kept.size() > 1)) {
            var evicted = kept.pollLastEntry();
            keptBytes -= evicted.getValue().size();
            next = evicted.getKey();
        }
    }
}
