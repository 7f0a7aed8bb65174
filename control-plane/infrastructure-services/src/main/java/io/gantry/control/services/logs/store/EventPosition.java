package io.gantry.control.services.logs.store;

/** The place of an event in the order of a group: by timestamp, then stream, then arrival. */
public record EventPosition(long timestampMillis, String stream, long sequence) implements Comparable<EventPosition> {
    /**
     * Reads the form of {@link #toString}.
     *
     * @throws IllegalArgumentException if the text has another form
     */
    public static EventPosition parse(String text) {
        String[] parts = text.split("/", 3);
        if (parts.length != 3) {
            throw new IllegalArgumentException("not a position");
        }
        return new EventPosition(Long.parseLong(parts[0]), parts[2], Long.parseLong(parts[1]));
    }

    /** The position directly after (1) or before (-1) this one. */
    public EventPosition step(int direction) {
        return new EventPosition(timestampMillis, stream, sequence + direction);
    }

    @Override
    public int compareTo(EventPosition other) {
        int order = Long.compare(timestampMillis, other.timestampMillis);
        order = order != 0 ? order : stream.compareTo(other.stream);
        return order != 0 ? order : Long.compare(sequence, other.sequence);
    }

    @Override
    public String toString() {
        return timestampMillis + "/" + sequence + "/" + stream;
    }
}
