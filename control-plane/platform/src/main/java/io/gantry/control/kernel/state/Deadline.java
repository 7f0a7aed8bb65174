package io.gantry.control.kernel.state;

import java.util.Comparator;

/**
 * Work that is due when the log's time reaches {@code atMillis}. The handler checks whether the deadline still matters.
 *
 * @param subject identifies the row, in the form that {@code kind} defines
 */
public record Deadline(long atMillis, Kind kind, String subject) implements Comparable<Deadline> {
    public static final Table<Deadline, Present> TABLE = Table.ofKeys("deadlines", Deadline.class);

    private static final Comparator<Deadline> ORDER = Comparator.comparingLong(Deadline::atMillis)
            .thenComparingInt(deadline -> deadline.kind().order())
            .thenComparing(deadline -> deadline.kind().name())
            .thenComparing(Deadline::subject);

    /** Selects the handler. Each service implements it with an enum. */
    public interface Kind {
        /** The stored name, unique across services. */
        String name();

        /** Orders deadlines with the same time, before their names do. */
        default int order() {
            return Integer.MAX_VALUE;
        }
    }

    @Override
    public int compareTo(Deadline other) {
        return ORDER.compare(this, other);
    }
}
