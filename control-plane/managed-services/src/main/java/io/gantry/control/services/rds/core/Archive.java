package io.gantry.control.services.rds.core;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The archived WAL of a server.
 *
 * @param spans the oldest first, with a gap between any two
 * @param unverified whether the control plane has lost history, so that the store may have chunks that it does not know
 * @param problem why archiving last failed; null if it succeeded
 */
public record Archive(
        String server,
        List<Span> spans,
        boolean unverified,
        @Nullable String problem) {

    /**
     * WAL without a gap.
     *
     * @param beganMillis it continues any snapshot that was started from then on
     * @param timeline that of its last chunk
     * @param markerMillis that of its last {@link WalMarker}; 0 before the first
     * @param latestMillis it has all commits up to this time
     */
    public record Span(
            int number, long beganMillis, Timeline timeline, long end, long markerMillis, long latestMillis) {

        /** Where it goes on towards a timeline; -1 if that does not continue all that it has. */
        long resume(Timeline next) {
            return timeline.equals(next.ancestor(timeline.id())) ? next.resume(timeline, end) : -1;
        }
    }

    public @Nullable Span last() {
        return spans.isEmpty() ? null : spans.getLast();
    }

    /** Replaces its last span, or adds a later one. */
    Archive with(Span next) {
        return new Archive(
                server,
                Stream.concat(spans.stream().filter(span -> span.number() < next.number()), Stream.of(next))
                        .toList(),
                unverified,
                null);
    }
}
