package io.gantry.control.services.logs.core;

/**
 * A log stream. Its events are numbered in the order of their arrival.
 *
 * @param id distinguishes it from a deleted stream of the same name
 * @param nextSequence the number of its next event; 0 if it never had one
 * @param shippedEvents how many events a sender that counts them has delivered
 */
public record LogStream(
        String group,
        String name,
        long id,
        long createdAtMillis,
        long nextSequence,
        long shippedEvents,
        long firstEventMillis,
        long lastEventMillis,
        long lastIngestionMillis) {
    /** The key of a stream. Neither name can contain a colon. */
    public static String key(String group, String name) {
        return group + ':' + name;
    }

    public String key() {
        return key(group, name);
    }

    /** How many leading events of a batch are stored already; none without an offset. */
    public int duplicates(long offset, int count) {
        return offset == LogCommands.NO_OFFSET ? 0 : Math.clamp(shippedEvents - offset, 0, count);
    }

    LogStream appended(LogSegment segment, long shipped, long nowMillis) {
        return new LogStream(
                group,
                name,
                id,
                createdAtMillis,
                segment.endSequence(),
                Math.max(shippedEvents, shipped),
                nextSequence == 0 ? segment.minMillis() : Math.min(firstEventMillis, segment.minMillis()),
                Math.max(lastEventMillis, segment.maxMillis()),
                nowMillis);
    }
}
