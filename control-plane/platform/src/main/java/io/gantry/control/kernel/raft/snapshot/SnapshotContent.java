package io.gantry.control.kernel.raft.snapshot;

import io.gantry.control.kernel.raft.codec.Records;
import io.gantry.control.kernel.raft.codec.UndecodableException;
import io.gantry.control.kernel.raft.snapshot.SnapshotFile.Header;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.MappingIterator;
import tools.jackson.databind.ObjectReader;

/** Decodes the header and the rows of a snapshot, those of a large one on several threads. */
final class SnapshotContent {
    /** Follows the last row, in place of a table's name. */
    static final String END = "end";

    private static final long LARGE_BYTES = 4 << 20;
    private static final int MAX_CHUNKS_IN_FLIGHT = 8;

    private static final class Chunk {
        private final String table;
        private final ObjectReader reader;
        private final byte[] bytes;

        Chunk(String table, ObjectReader reader, byte[] bytes) {
            this.table = table;
            this.reader = reader;
            this.bytes = bytes;
        }

        Decoded decode() {
            try (MappingIterator<Object> rows = reader.readValues(bytes)) {
                return new Decoded(table, rows.readAll());
            }
        }
    }

    private record Decoded(String table, List<Object> rows) {}

    private final CborItems items;
    private final boolean large;
    private String table = "";
    private @Nullable ObjectReader reader;

    SnapshotContent(InputStream in, long bytes) {
        this.items = new CborItems(in);
        this.large = bytes >= LARGE_BYTES;
    }

    /** Call it once, before {@link #rows}. */
    Header header() {
        return Records.CBOR.readValue(items.one(), Header.class);
    }

    /** Passes on all rows, in order and on the calling thread, and counts those of each table. */
    Map<String, Integer> rows(BiConsumer<String, Object> action) {
        var counts = new TreeMap<String, Integer>();
        Stream<Chunk> chunks =
                Stream.iterate(next(), Optional::isPresent, _ -> next()).map(Optional::orElseThrow);
        Stream<Decoded> decoded = large
                ? chunks.gather(Gatherers.mapConcurrent(MAX_CHUNKS_IN_FLIGHT, Chunk::decode))
                : chunks.map(Chunk::decode);
        decoded.forEachOrdered(chunk -> {
            chunk.rows().forEach(row -> action.accept(chunk.table(), row));
            counts.merge(chunk.table(), chunk.rows().size(), Integer::sum);
        });
        Map<String, Integer> written = Records.CBOR.readValue(items.one(), new TypeReference<>() {});
        if (!counts.equals(written)) {
            throw new UndecodableException("rows read: " + counts + ", written: " + written);
        }
        return counts;
    }

    private Optional<Chunk> next() {
        while (items.atText()) {
            table = Records.CBOR.readValue(items.one(), String.class);
            if (table.equals(END)) {
                return Optional.empty();
            }
            Class<?> type = SnapshotTables.rowsOf(table);
            reader = type == null ? null : Records.CBOR.readerFor(type);
        }
        if (reader == null) {
            throw new UndecodableException("unknown table: " + table);
        }
        return Optional.of(new Chunk(table, reader, items.several()));
    }
}
