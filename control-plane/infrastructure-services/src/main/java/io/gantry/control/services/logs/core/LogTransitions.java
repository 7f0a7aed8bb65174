package io.gantry.control.services.logs.core;

import static io.gantry.control.services.logs.core.LogsState.GROUPS;
import static io.gantry.control.services.logs.core.LogsState.METRIC_FILTERS;
import static io.gantry.control.services.logs.core.LogsState.SEGMENTS;
import static io.gantry.control.services.logs.core.LogsState.STREAMS;

import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Reply.Rejected;
import io.gantry.control.kernel.state.Tx;
import io.gantry.control.kernel.state.View;
import java.util.List;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.cloudwatchlogs.model.LogGroup;

/** Applies the commands of CloudWatch Logs. */
public final class LogTransitions {
    /** The code of a rejection that the sender should retry. */
    public static final String UNAVAILABLE = "ServiceUnavailableException";

    public static final int MAX_STREAMS = 250_000;
    private static final int MAX_UNCOMPACTED_SEGMENTS = 200_000;
    private static final Rejected LATE =
            new Rejected(UNAVAILABLE, "Storing the events took too long. Please try again.");

    private LogTransitions() {}

    static Reply createStream(Tx tx, LogCommands.CreateStream create) {
        if (GROUPS.find(tx, create.group()) == null) {
            return GROUPS.notFound(create.group());
        }
        if (tx.get(STREAMS, LogStream.key(create.group(), create.name())) != null) {
            return new Rejected("ResourceAlreadyExistsException", "The specified log stream already exists");
        }
        if (tx.get(STREAMS).size() >= MAX_STREAMS) {
            return new Rejected(
                    LogUsage.QUOTA_EXCEEDED, "The quota of " + MAX_STREAMS + " log streams has been reached.");
        }
        tx.put(STREAMS, new LogStream(create.group(), create.name(), tx.sequence(), tx.nowMillis(), 0, 0, 0, 0, 0));
        return Reply.DONE;
    }

    static Reply deleteStream(Tx tx, LogCommands.DeleteStream delete) {
        LogStream stream = tx.get(STREAMS, LogStream.key(delete.group(), delete.name()));
        if (stream == null) {
            return LogsState.streamNotFound(tx, delete.group());
        }
        remove(tx, stream);
        return Reply.DONE;
    }

    static Reply deleteGroup(Tx tx, LogCommands.DeleteGroup delete) {
        String name = delete.name();
        Resource<LogGroup> group = GROUPS.find(tx, name);
        if (group != null && Boolean.TRUE.equals(group.model().deletionProtectionEnabled())) {
            return new Rejected("ValidationException", "The log group has deletion protection enabled.");
        }
        LogsState.streams(tx, name, "").toList().forEach(stream -> remove(tx, stream));
        for (var type : List.of(METRIC_FILTERS, LogsState.SUBSCRIPTION_FILTERS)) {
            type.list(tx, name + ':').toList().forEach(filter -> type.delete(tx, filter.id()));
        }
        return GROUPS.delete(tx, name);
    }

    /** Why no more events can be stored; null if they can. */
    public static @Nullable Rejected validateCapacity(View view, String group, int bytes, long quotaBytes) {
        Rejected full = LogUsage.validate(view, group, bytes, quotaBytes);
        if (full != null) {
            return full;
        }
        return view.get(LogsState.UNCOMPACTED).size() >= MAX_UNCOMPACTED_SEGMENTS
                ? new Rejected(UNAVAILABLE, "Log compaction is behind. Please try again.")
                : null;
    }

    static Reply append(Tx tx, LogCommands.AppendEvents append) {
        LogStream stream = tx.get(STREAMS, LogStream.key(append.group(), append.name()));
        if (stream == null) {
            return LogsState.streamNotFound(tx, append.group());
        }
        int count = append.count() - stream.duplicates(append.offset(), append.count());
        if (count == 0) {
            return Reply.DONE;
        }
        if (!LogBlobs.IDS.canCommit(append.extent().blob(), tx.nowMillis())) {
            return LATE;
        }
        Rejected full = validateCapacity(tx, stream.group(), append.extent().length(), append.quotaBytes());
        if (full != null) {
            return full;
        }
        var segment = new LogSegment(
                stream.key(),
                stream.nextSequence(),
                count,
                append.minMillis(),
                append.maxMillis(),
                append.extent(),
                false);
        long shipped = append.offset() == LogCommands.NO_OFFSET ? 0 : append.offset() + append.count();
        add(tx, segment);
        tx.put(STREAMS, stream.appended(segment, shipped, tx.nowMillis()));
        return Reply.DONE;
    }

    static Reply compact(Tx tx, LogCommands.CompactSegments compact) {
        LogSegment merged = compact.merged();
        LogStream stream = tx.get(STREAMS, merged.stream());
        List<LogSegment> replaced = LogsState.segments(tx, merged.stream(), merged.firstSequence())
                .takeWhile(segment -> segment.endSequence() <= merged.endSequence())
                .toList();
        if (stream == null
                || stream.id() != compact.streamId()
                || replaced.stream().mapToLong(LogSegment::count).sum() != merged.count()) {
            return new Rejected("OperationAbortedException", "The segments have changed.");
        }
        if (!LogBlobs.IDS.canCommit(merged.extent().blob(), tx.nowMillis())) {
            return LATE;
        }
        remove(tx, replaced);
        add(tx, merged);
        return Reply.DONE;
    }

    static Reply expire(Tx tx, LogCommands.ExpireEvents expire) {
        LogStream stream = tx.get(STREAMS, expire.stream());
        if (stream == null) {
            return Reply.DONE;
        }
        Retention retention = Retention.of(tx, stream.group(), tx.nowMillis());
        if (retention.hasExpired(stream) || Retention.isAbandoned(tx, stream, tx.nowMillis())) {
            remove(tx, stream);
        } else {
            remove(
                    tx,
                    LogsState.segments(tx, stream.key())
                            .filter(retention::hasExpired)
                            .toList());
        }
        return Reply.DONE;
    }

    private static void add(Tx tx, LogSegment segment) {
        LogUsage.charge(tx, segment.stream(), segment.extent().length());
        tx.put(SEGMENTS, segment);
    }

    private static void remove(Tx tx, LogStream stream) {
        remove(tx, LogsState.segments(tx, stream.key()).toList());
        tx.remove(STREAMS, stream.key());
    }

    private static void remove(Tx tx, List<LogSegment> segments) {
        for (LogSegment segment : segments) {
            LogUsage.charge(tx, segment.stream(), -segment.extent().length());
            tx.remove(SEGMENTS, segment.key());
        }
    }
}
