package io.gantry.control.services.rds.core;

import io.gantry.common.check.Check;
import io.gantry.control.kernel.state.View;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The WAL that an archive lacks up to a marker.
 *
 * @param ranges each within one file
 */
public record ArchivePlan(long spanBeganMillis, List<Range> ranges) {

    /** What becomes a {@link WalChunk}. */
    public record Range(WalChunk.Key key, Timeline timeline, long end, long markerMillis) {}

    /** Continues the last span; null if there is none, or if the server's WAL does not continue it. */
    public static @Nullable ArchivePlan continuing(View view, Archive archive, WalMarker marker) {
        Archive.Span span = archive.last();
        long from = span == null ? -1 : span.resume(marker.timeline());
        return span == null || from < 0 || from > marker.end()
                ? null
                : new ArchivePlan(
                        span.beganMillis(),
                        ranges(view, archive.server(), span.number(), from, span.markerMillis(), marker));
    }

    /** Begins a span with the file of a marker that was committed before now. */
    public static ArchivePlan beginning(View view, Archive archive, WalMarker marker, long nowMillis) {
        Archive.Span last = archive.last();
        int number = last == null ? 1 : last.number() + 1;
        return new ArchivePlan(
                nowMillis, ranges(view, archive.server(), number, Wal.segmentStart(marker.end() - 1), 0, marker));
    }

    private static List<Range> ranges(
            View view, String server, int span, long from, long lastMarkerMillis, WalMarker marker) {
        var ranges = new ArrayList<Range>();
        long start = from;
        while (start < marker.end()) {
            long end = Math.min(marker.end(), Wal.segmentStart(start) + Wal.SEGMENT_BYTES);
            Timeline timeline =
                    Check.present(marker.timeline().ancestor(marker.timeline().at(start)), marker);
            ranges.add(new Range(
                    merged(view, new WalChunk.Key(server, span, timeline.id(), start), end),
                    timeline,
                    end,
                    end == marker.end() ? marker.millis() : lastMarkerMillis));
            start = end;
        }
        return ranges;
    }

    /**
     * Extends a range over the last chunks of its file while they are no longer than it is. So a file has few chunks,
     * and each byte is stored only a few times. A complete file has one.
     */
    private static WalChunk.Key merged(View view, WalChunk.Key key, long end) {
        WalChunk.Key merged = key;
        for (WalChunk earlier : ArchiveState.file(view, key).reversed()) {
            if (end % Wal.SEGMENT_BYTES != 0 && earlier.end() - earlier.key().start() > end - merged.start()) {
                break;
            }
            merged = earlier.key();
        }
        return merged;
    }
}
