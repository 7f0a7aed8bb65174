package io.gantry.control.aws.audit;

import io.gantry.common.io.MergedRecords;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.core.AuditSegments;
import io.gantry.control.aws.core.AuditSegments.Segment;
import io.gantry.control.kernel.blob.BlobStore;
import java.io.IOException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

/** Reads the records of all nodes from the object store. */
record StoredRecords(NodeContext node) {
    /** The name of the record that stands in for an unreadable segment. */
    static final String MISSING = "MissingAuditRecords";

    /** Passes on at least the records since a time, oldest first. One segment of each node is in memory. */
    void forEach(Instant since, MergedRecords.Sink sink) throws IOException {
        Map<String, Map<String, List<Segment>>> days = AuditSegments.from(
                        node.replica().state(),
                        LocalDate.ofInstant(since, ZoneOffset.UTC).toString())
                .filter(segment -> segment.latestMillis() >= since.toEpochMilli())
                .collect(Collectors.groupingBy(Segment::day, TreeMap::new, Collectors.groupingBy(Segment::file)));
        for (Map<String, List<Segment>> files : days.values()) {
            new MergedRecords(files.values().stream().map(this::source).toList()).forEach(sink);
        }
    }

    private MergedRecords.Source source(List<Segment> file) {
        Iterator<Segment> segments = file.iterator();
        return new MergedRecords.Source() {
            private Iterator<String> records = Collections.emptyIterator();

            @Override
            public @Nullable String next() {
                while (!records.hasNext() && segments.hasNext()) {
                    records = read(segments.next()).iterator();
                }
                return records.hasNext() ? records.next() : null;
            }
        };
    }

    private List<String> read(Segment listed) {
        // A longer segment may have replaced it during the download.
        Segment segment =
                Objects.requireNonNullElse(node.replica().state().get(AuditSegments.SEGMENTS, listed.key()), listed);
        BlobStore blobs = node.storage().blobs();
        try {
            try {
                return AuditSlice.decompress(blobs.read(segment.blob(), 0, segment.bytes()));
            } catch (IOException damaged) {
                if (!blobs.replaceDamaged(segment.blob(), StoredRecords::isIntact)) {
                    throw damaged;
                }
                return AuditSlice.decompress(blobs.read(segment.blob(), 0, segment.bytes()));
            }
        } catch (IOException unreadable) {
            return List.of(missing(segment, unreadable));
        }
    }

    private static boolean isIntact(byte[] blob) {
        try {
            var _ = AuditSlice.decompress(blob);
            return true;
        } catch (IOException damaged) {
            return false;
        }
    }

    private static String missing(Segment segment, IOException cause) {
        return JsonMapper.shared()
                .createObjectNode()
                .put("eventTime", Instant.ofEpochMilli(segment.latestMillis()).toString())
                .put("eventSource", "gantry")
                .put("eventName", MISSING)
                .put("eventID", segment.blob())
                .put("errorCode", "UnreadableBlob")
                .put(
                        "errorMessage",
                        "Stored records of node %s up to this time cannot be read: %s"
                                .formatted(segment.node(), cause.getMessage()))
                .toString();
    }
}
