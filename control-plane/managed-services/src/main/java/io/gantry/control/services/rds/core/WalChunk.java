package io.gantry.control.services.rds.core;

import io.gantry.control.aws.core.Content;
import java.util.Comparator;
import java.util.stream.Stream;

/**
 * Archived bytes of one WAL file.
 *
 * @param markerMillis that of the last {@link WalMarker} up to its end; 0 if its span has none yet
 * @param data compressed with Deflate
 * @param note the id of the content that describes it to a control plane that has lost this row
 */
public record WalChunk(Key key, long end, long markerMillis, Content data, String note) {

    public record Key(String server, int span, int timeline, long start) implements Comparable<Key> {

        private static final Comparator<Key> ORDER = Comparator.comparing(Key::server)
                .thenComparingInt(Key::span)
                .thenComparingInt(Key::timeline)
                .thenComparingLong(Key::start);

        /** The key of the first chunk of its file. */
        public Key file() {
            return new Key(server, span, timeline, Wal.segmentStart(start));
        }

        @Override
        public int compareTo(Key other) {
            return ORDER.compare(this, other);
        }
    }

    public Stream<Content> contents() {
        return Stream.of(data, new Content(note, 1));
    }

    long storedAtMillis() {
        return Content.IDS.createdAtMillis(data.id());
    }
}
