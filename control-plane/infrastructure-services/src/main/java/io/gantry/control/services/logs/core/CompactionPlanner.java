package io.gantry.control.services.logs.core;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Chooses the segments of a stream to merge. A stream ends up with one segment for each {@link #TARGET_RAW_BYTES} and a
 * tail whose sizes halve, so an event is rewritten only a few times.
 */
public final class CompactionPlanner {
    private static final int TARGET_RAW_BYTES = 2_000_000;
    private static final int MIN_RAW_BYTES = 32_000;
    private static final int MAX_UNCOMPACTED = 64;
    private static final long MAX_DELAY_MILLIS = Duration.ofMinutes(1).toMillis();

    /** A segment expires as a whole, so under a retention it stops growing after this time. */
    private static final long MAX_SPAN_MILLIS = Duration.ofDays(1).toMillis();

    private CompactionPlanner() {}

    /** The runs of consecutive segments that should each become one segment now. */
    public static List<List<LogSegment>> plan(List<LogSegment> segments, Retention retention, long nowMillis) {
        List<LogSegment> waiting =
                segments.stream().filter(segment -> !segment.compacted()).toList();
        if (waiting.isEmpty() || !isDue(waiting, nowMillis)) {
            return List.of();
        }
        int from = segments.indexOf(waiting.getFirst());
        long bytes = rawBytes(waiting);
        while (from > 0) {
            LogSegment previous = segments.get(from - 1);
            int size = previous.extent().rawBytes();
            if (size >= TARGET_RAW_BYTES
                    || size > Math.max(MIN_RAW_BYTES, 2 * bytes)
                    || (!retention.isUnlimited() && nowMillis - previous.minMillis() > MAX_SPAN_MILLIS)) {
                break;
            }
            bytes += size;
            from--;
        }
        return split(segments.subList(from, segments.size())).stream()
                .filter(CompactionPlanner::isWorthMerging)
                .toList();
    }

    /** Whether merging a run would change anything. */
    public static boolean isWorthMerging(List<LogSegment> run) {
        return run.size() > 1 || (run.size() == 1 && !run.getFirst().compacted());
    }

    private static boolean isDue(List<LogSegment> waiting, long nowMillis) {
        return waiting.size() >= MAX_UNCOMPACTED
                || rawBytes(waiting) >= TARGET_RAW_BYTES
                || nowMillis
                                - LogBlobs.IDS.createdAtMillis(
                                        waiting.getFirst().extent().blob())
                        >= MAX_DELAY_MILLIS;
    }

    private static List<List<LogSegment>> split(List<LogSegment> segments) {
        var runs = new ArrayList<List<LogSegment>>();
        int start = 0;
        long bytes = 0;
        for (int i = 0; i < segments.size(); i++) {
            LogSegment segment = segments.get(i);
            boolean gap = i > 0 && segments.get(i - 1).endSequence() != segment.firstSequence();
            if (gap || bytes >= TARGET_RAW_BYTES || segment.extent().rawBytes() >= TARGET_RAW_BYTES) {
                runs.add(segments.subList(start, i));
                start = i;
                bytes = 0;
            }
            bytes += segment.extent().rawBytes();
        }
        runs.add(segments.subList(start, segments.size()));
        return runs;
    }

    private static long rawBytes(List<LogSegment> segments) {
        return segments.stream()
                .mapToLong(segment -> segment.extent().rawBytes())
                .sum();
    }
}
