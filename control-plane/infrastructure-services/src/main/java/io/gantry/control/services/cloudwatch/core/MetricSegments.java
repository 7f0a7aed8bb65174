package io.gantry.control.services.cloudwatch.core;

import io.gantry.control.aws.core.BlobIds;
import io.gantry.control.aws.core.StoredItem;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.FeatureLevel;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Schema;
import io.gantry.control.kernel.state.Table;
import io.gantry.control.kernel.state.Tx;
import io.gantry.control.kernel.state.View;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The rows and commands that locate stored samples. All are in the home account and region. */
public final class MetricSegments {
    public static final BlobIds BLOBS = new BlobIds("metrics-");

    public static final Table<String, MetricSegment> SEGMENTS =
            Table.of("cloudwatch.segments", MetricSegment.class, MetricSegment::blob);

    /**
     * The last batch of an origin that is in a segment.
     *
     * @param origin a node, from its start to its stop
     */
    public record Cursor(String origin, long batch, long updatedAtMillis) {}

    public static final Table<String, Cursor> CURSORS = Table.of("cloudwatch.cursors", Cursor.class, Cursor::origin);

    /** Adds a segment with the batches of an origin from {@code after} (exclusive) to {@code last}. */
    public record AppendSegment(String origin, long after, long last, MetricSegment segment) implements Command {}

    /** Replaces segments with their compacted form, or with nothing. */
    public record ReplaceSegments(
            List<String> blobs, @Nullable MetricSegment replacement) implements Command {}

    private static final long CURSOR_RETENTION_MILLIS = Duration.ofDays(1).toMillis();
    private static final Reply CONFLICT =
            new Reply.Rejected("ConcurrentModificationException", "The segment is out of date.");

    private static final StoredItem.Kind SAMPLES =
            new StoredItem.Kind("CloudWatch metrics", "read other times; they expire as usual");

    private MetricSegments() {}

    static void declare(Schema.Builder schema) {
        schema.tables(SEGMENTS, CURSORS)
                .command("cloudwatch.appendSegment", FeatureLevel.V2, AppendSegment.class, MetricSegments::append)
                .command("cloudwatch.replaceSegments", FeatureLevel.V2, ReplaceSegments.class, MetricSegments::replace);
    }

    /** The number of an origin's last stored batch; 0 if there is none. */
    public static long cursor(View view, String origin) {
        Cursor cursor = view.get(CURSORS, origin);
        return cursor == null ? 0 : cursor.batch();
    }

    /** The segments by the times of their samples. */
    public static Stream<StoredItem> items(View view) {
        return view.get(SEGMENTS)
                .values()
                .map(segment -> new StoredItem(
                        SAMPLES,
                        "samples from %s to %s"
                                .formatted(
                                        Instant.ofEpochMilli(segment.firstMillis()),
                                        Instant.ofEpochMilli(segment.lastMillis())),
                        List.of(segment.blob())));
    }

    private static Reply append(Tx tx, AppendSegment command) {
        if (cursor(tx, command.origin()) != command.after()
                || !BLOBS.canCommit(command.segment().blob(), tx.nowMillis())) {
            return CONFLICT;
        }
        tx.get(CURSORS)
                .values()
                .filter(old -> old.updatedAtMillis() < tx.nowMillis() - CURSOR_RETENTION_MILLIS)
                .toList()
                .forEach(old -> tx.remove(CURSORS, old.origin()));
        tx.put(CURSORS, new Cursor(command.origin(), command.last(), tx.nowMillis()));
        tx.put(SEGMENTS, command.segment());
        return new Reply.Done();
    }

    private static Reply replace(Tx tx, ReplaceSegments command) {
        MetricSegment replacement = command.replacement();
        if (command.blobs().stream().anyMatch(blob -> tx.get(SEGMENTS, blob) == null)
                || (replacement != null && !BLOBS.canCommit(replacement.blob(), tx.nowMillis()))) {
            return CONFLICT;
        }
        command.blobs().forEach(blob -> tx.remove(SEGMENTS, blob));
        if (replacement != null) {
            tx.put(SEGMENTS, replacement);
        }
        return new Reply.Done();
    }
}
