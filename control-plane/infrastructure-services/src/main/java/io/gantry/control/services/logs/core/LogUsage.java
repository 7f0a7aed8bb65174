package io.gantry.control.services.logs.core;

import io.gantry.control.kernel.state.FeatureLevel.Feature;
import io.gantry.control.kernel.state.Reply.Rejected;
import io.gantry.control.kernel.state.Table;
import io.gantry.control.kernel.state.Tx;
import io.gantry.control.kernel.state.View;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Counts the stored bytes of log groups, and divides the log quota between them. */
public final class LogUsage {
    public static final String QUOTA_EXCEEDED = "ServiceQuotaExceededException";

    /**
     * A group may hold this many times the bytes that remain free. So the largest group is the first to be rejected, at
     * four fifths of the quota if it is alone, and the others keep room.
     */
    private static final int MAX_RATIO_TO_FREE = 4;

    /** The compressed size of a group's events. A group without a row has not been counted yet, or is empty. */
    record GroupUsage(String group, long bytes) {}

    static final Table<String, GroupUsage> GROUPS = Table.of("logs.groupUsage", GroupUsage.class, GroupUsage::group);

    private LogUsage() {}

    /** The compressed size of a group's events. */
    public static long bytesOf(View view, String group) {
        GroupUsage usage = view.get(GROUPS, group);
        if (usage != null) {
            return usage.bytes();
        }
        String prefix = LogStream.key(group, "");
        return view.get(LogsState.SEGMENTS)
                .streamFrom(new LogSegment.Key(prefix, 0))
                .takeWhile(entry -> entry.getKey().stream().startsWith(prefix))
                .mapToLong(entry -> entry.getValue().extent().length())
                .sum();
    }

    /** The groups with events that count against a share of their own. */
    public static Stream<String> countedGroups(View view) {
        return view.get(GROUPS).values().map(GroupUsage::group);
    }

    /** How many more bytes a group may store if no other grows. */
    public static long roomOf(View view, String group, long quotaBytes) {
        long free = quotaBytes - LogsState.storedBytes(view);
        return (free - bytesOf(view, group) / MAX_RATIO_TO_FREE) / (MAX_RATIO_TO_FREE + 1) * MAX_RATIO_TO_FREE;
    }

    /** Why the quota has no room for more bytes of a group; null if it has. */
    static @Nullable Rejected validate(View view, String group, int bytes, long quotaBytes) {
        long free = quotaBytes - LogsState.storedBytes(view) - bytes;
        if (free < 0) {
            return new Rejected(
                    QUOTA_EXCEEDED,
                    "The log quota of "
                            + quotaBytes
                            + " bytes is full. Delete logs, shorten their retention or raise log-quota.");
        }
        if (view.has(Feature.LOG_GROUP_SHARES)
                && Math.ceilDiv(bytesOf(view, group) + bytes, MAX_RATIO_TO_FREE) > free) {
            return new Rejected(
                    QUOTA_EXCEEDED,
                    "The log group "
                            + group
                            + " has used its share of the log quota of "
                            + quotaBytes
                            + " bytes. Delete logs, shorten their retention or raise log-quota.");
        }
        return null;
    }

    /** Counts bytes that are about to be added to a stream or, if negative, removed from it. */
    static void charge(Tx tx, String stream, long bytes) {
        tx.put(LogsState.USAGE, new LogsState.Usage(LogsState.storedBytes(tx) + bytes));
        if (tx.has(Feature.LOG_GROUP_USAGE)) {
            String group = stream.substring(0, stream.indexOf(':'));
            long sum = bytesOf(tx, group) + bytes;
            if (sum == 0) {
                tx.remove(GROUPS, group);
            } else {
                tx.put(GROUPS, new GroupUsage(group, sum));
            }
        }
    }
}
