package io.gantry.control.aws.core;

import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.FeatureLevel;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Schema;
import io.gantry.control.kernel.state.Table;
import io.gantry.control.kernel.state.Tx;
import io.gantry.control.kernel.state.View;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/** The rows and commands that locate the stored copies of audit files. All are in the home account and region. */
public final class AuditSegments {
    public static final BlobIds BLOBS = new BlobIds("audit-");

    /**
     * The records between two offsets of one node's file, compressed in one blob.
     *
     * @param day of the file, such as 2026-01-31
     * @param file tells the files of a day apart, also those that one node had on different disks
     * @param bytes of the blob
     * @param latestMillis the time of its latest record
     */
    public record Segment(
            String day, String file, String node, long start, long end, String blob, int bytes, long latestMillis) {
        public String key() {
            return String.format(Locale.ROOT, "%s/%s/%019d", day, file, start);
        }
    }

    /** Adds a segment, or replaces a shorter one with the same start. */
    public record Put(Segment segment) implements Command {}

    /** Removes the segments of the days before one. */
    public record Expire(String firstKeptDay) implements Command {}

    public static final Table<String, Segment> SEGMENTS = Table.of("audit.segments", Segment.class, Segment::key);

    private static final StoredItem.Kind RECORDS =
            new StoredItem.Kind("Audit records", "read them on their node, if it still has its disk");

    private AuditSegments() {}

    public static void declare(Schema.Builder schema) {
        schema.tables(SEGMENTS)
                .command("audit.put", FeatureLevel.V5, Put.class, AuditSegments::put)
                .command("audit.expire", FeatureLevel.V5, Expire.class, AuditSegments::expire);
    }

    /** The segments of a day and of later ones, those of each file in order. */
    public static Stream<Segment> from(View root, String day) {
        return root.get(SEGMENTS).streamFrom(day).map(Map.Entry::getValue);
    }

    /** The segments of the days before one. */
    public static Stream<Segment> before(View root, String day) {
        return root.get(SEGMENTS).values().takeWhile(segment -> segment.day().compareTo(day) < 0);
    }

    public static long storedBytes(View root) {
        return root.get(SEGMENTS).values().mapToLong(Segment::bytes).sum();
    }

    public static Stream<String> blobs(View root) {
        return root.get(SEGMENTS).values().map(Segment::blob);
    }

    public static Stream<StoredItem> items(View view) {
        return view.get(SEGMENTS)
                .values()
                .map(segment -> new StoredItem(
                        RECORDS,
                        "%s of node %s, from byte %d".formatted(segment.day(), segment.node(), segment.start()),
                        List.of(segment.blob())));
    }

    private static Reply put(Tx tx, Put command) {
        Segment segment = command.segment();
        if (!BLOBS.canCommit(segment.blob(), tx.nowMillis())) {
            return new Reply.Rejected("SegmentExpired", "Storing the records took too long.");
        }
        Segment stored = tx.get(SEGMENTS, segment.key());
        if (stored == null || stored.end() < segment.end()) {
            tx.put(SEGMENTS, segment);
        }
        return Reply.DONE;
    }

    private static Reply expire(Tx tx, Expire command) {
        before(tx, command.firstKeptDay()).toList().forEach(segment -> tx.remove(SEGMENTS, segment.key()));
        return Reply.DONE;
    }
}
