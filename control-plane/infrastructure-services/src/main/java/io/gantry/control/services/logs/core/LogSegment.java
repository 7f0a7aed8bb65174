package io.gantry.control.services.logs.core;

/**
 * Consecutive events of one stream. They are the last {@code count} events of the extent; any before them were
 * duplicates.
 *
 * @param stream the stream's key
 * @param minMillis no event has an earlier timestamp
 * @param maxMillis no event has a later timestamp
 * @param compacted whether it has a blob of its own
 */
public record LogSegment(
        String stream,
        long firstSequence,
        int count,
        long minMillis,
        long maxMillis,
        Extent extent,
        boolean compacted) {
    /** Orders segments by stream, then by arrival. */
    public record Key(String stream, long sequence) implements Comparable<Key> {
        @Override
        public int compareTo(Key other) {
            int order = stream.compareTo(other.stream);
            return order != 0 ? order : Long.compare(sequence, other.sequence);
        }
    }

    Key key() {
        return new Key(stream, firstSequence);
    }

    /** The number of the event after its last. */
    public long endSequence() {
        return firstSequence + count;
    }
}
