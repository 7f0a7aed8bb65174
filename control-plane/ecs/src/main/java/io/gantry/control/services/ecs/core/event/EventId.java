package io.gantry.control.services.ecs.core.event;

import java.util.Comparator;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The id of an event, the same on all nodes. Later events have greater ids.
 *
 * @param sequence number of the command that it comes from
 * @param ordinal from 0 on among the events of that command
 */
public record EventId(long sequence, int ordinal) implements Comparable<EventId> {
    private static final Pattern FORM = Pattern.compile("([0-9]{1,18})-([0-9]{1,9})");
    private static final Comparator<EventId> ORDER =
            Comparator.comparingLong(EventId::sequence).thenComparingInt(EventId::ordinal);

    /** What comes after it comes after all events of the commands up to that one. */
    public static EventId endOf(long sequence) {
        return new EventId(sequence, Integer.MAX_VALUE);
    }

    /** Reads what {@link #toString} writes; null if it is something else. */
    public static @Nullable EventId parse(String text) {
        Matcher parts = FORM.matcher(text);
        return parts.matches() ? new EventId(Long.parseLong(parts.group(1)), Integer.parseInt(parts.group(2))) : null;
    }

    /** The same as EventBridge writes ids. */
    public UUID uuid() {
        return new UUID(sequence << 16 | 0x4000, Long.MIN_VALUE | ordinal);
    }

    @Override
    public int compareTo(EventId other) {
        return ORDER.compare(this, other);
    }

    @Override
    public String toString() {
        return sequence + "-" + ordinal;
    }
}
