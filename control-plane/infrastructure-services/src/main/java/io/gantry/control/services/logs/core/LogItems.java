package io.gantry.control.services.logs.core;

import io.gantry.control.aws.core.StoredItem;
import io.gantry.control.kernel.state.View;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

/** Names log segments for users. */
public final class LogItems {
    private static final StoredItem.Kind SEGMENT =
            new StoredItem.Kind("Log segments", "read other times, or delete the log stream");

    private LogItems() {}

    public static Stream<StoredItem> of(View region) {
        return region.get(LogsState.SEGMENTS)
                .values()
                .map(each -> new StoredItem(
                        SEGMENT, name(each), List.of(each.extent().blob())));
    }

    /** The group, the stream and the times of a segment's events. */
    public static String name(LogSegment segment) {
        int colon = segment.stream().indexOf(':');
        return "log group %s, stream %s, %d %s from %s to %s"
                .formatted(
                        segment.stream().substring(0, colon),
                        segment.stream().substring(colon + 1),
                        segment.count(),
                        segment.count() == 1 ? "event" : "events",
                        Instant.ofEpochMilli(segment.minMillis()),
                        Instant.ofEpochMilli(segment.maxMillis()));
    }
}
