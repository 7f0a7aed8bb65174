package io.gantry.control.services.logs.core;

import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.FeatureLevel.Feature;
import io.gantry.control.kernel.state.View;
import java.time.Duration;
import java.util.regex.Pattern;
import software.amazon.awssdk.services.cloudwatchlogs.model.LogGroup;

/**
 * The retention of a group at one moment.
 *
 * @param oldestMillis events with an earlier timestamp have expired; 0 if none ever do
 */
public record Retention(long oldestMillis) {
    /** How long a stream outlives its last event, since every task leaves a stream behind. */
    private static final long EMPTY_STREAM_MILLIS = Duration.ofDays(30).toMillis();

    /** The awslogs driver and FireLens end a stream's name with the id of its task or container. */
    private static final Pattern TASK_STREAM = Pattern.compile(".*[/-][0-9a-f]{32}|[0-9a-f]{64}");

    /** Whether a task has left a stream without ever writing to it; no retention keeps that. */
    public static boolean isAbandoned(View view, LogStream stream, long nowMillis) {
        return view.has(Feature.ABANDONED_LOG_STREAMS)
                && stream.nextSequence() == 0
                && stream.createdAtMillis() + EMPTY_STREAM_MILLIS < nowMillis
                && TASK_STREAM.matcher(stream.name()).matches();
    }

    public static Retention of(View view, String group, long nowMillis) {
        Resource<LogGroup> row = LogsState.GROUPS.find(view, group);
        Integer days = row == null ? null : row.model().retentionInDays();
        return new Retention(
                days == null ? 0 : Math.max(0, nowMillis - Duration.ofDays(days).toMillis()));
    }

    public boolean isUnlimited() {
        return oldestMillis == 0;
    }

    public boolean hasExpired(LogSegment segment) {
        return segment.maxMillis() < oldestMillis;
    }

    public boolean hasExpired(LogStream stream) {
        return Math.max(stream.createdAtMillis(), stream.lastIngestionMillis()) + EMPTY_STREAM_MILLIS < oldestMillis;
    }
}
