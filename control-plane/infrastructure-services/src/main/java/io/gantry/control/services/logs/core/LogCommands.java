package io.gantry.control.services.logs.core;

import io.gantry.control.kernel.state.Command;

/** The commands of CloudWatch Logs. */
public final class LogCommands {
    /** The offset of a sender that does not count its events. */
    public static final long NO_OFFSET = -1;

    /** Creates an empty stream. */
    public record CreateStream(String group, String name) implements Command {}

    /** Deletes a stream with its events. */
    public record DeleteStream(String group, String name) implements Command {}

    /** Deletes a group with its streams and metric filters. */
    public record DeleteGroup(String name) implements Command {}

    /**
     * Appends events that are in the object store, except the leading ones that the stream has.
     *
     * @param offset how many events the sender shipped before these, or {@link #NO_OFFSET}
     */
    public record AppendEvents(
            String group,
            String name,
            long offset,
            int count,
            long minMillis,
            long maxMillis,
            Extent extent,
            long quotaBytes)
            implements Command {}

    /** Replaces the segments that hold exactly the events of {@code merged}. */
    public record CompactSegments(long streamId, LogSegment merged) implements Command {}

    /** Applies the group's retention to a stream. */
    public record ExpireEvents(String stream) implements Command {}

    private LogCommands() {}
}
