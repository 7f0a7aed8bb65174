package io.gantry.common.io;

import java.io.IOException;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Merges audit records in order of time, and omits second copies. Only the next record of each source is in memory. */
public final class MergedRecords {
    /** Copies have the same time, so at most the records of one second lie between them. */
    private static final int MAX_REMEMBERED_IDS = 100_000;

    private final List<Source> sources;

    /** Gives the oldest record first, and null at the end. */
    public interface Source {
        @Nullable String next() throws IOException;
    }

    /** Takes one record. */
    public interface Sink {
        void accept(String line) throws IOException;
    }

    public MergedRecords(List<Source> sources) {
        this.sources = List.copyOf(sources);
    }

    /** The next record of a source; those of the same second stay in the order of the sources. */
    private record Next(String time, int source, String id, String line) {}

    public void forEach(Sink sink) throws IOException {
        var heads = new PriorityQueue<Next>(Comparator.comparing(Next::time).thenComparingInt(Next::source));
        for (int i = 0; i < sources.size(); i++) {
            advance(heads, i);
        }
        SequencedSet<String> seen = new LinkedHashSet<>();
        for (Next next = heads.poll(); next != null; next = heads.poll()) {
            if (seen.add(next.id())) {
                sink.accept(next.line());
            }
            if (seen.size() > MAX_REMEMBERED_IDS) {
                seen.removeFirst();
            }
            advance(heads, next.source());
        }
    }

    private void advance(PriorityQueue<Next> heads, int source) throws IOException {
        String line = sources.get(source).next();
        if (line != null) {
            JsonNode call = JsonMapper.shared().readTree(line);
            heads.add(new Next(
                    call.path("eventTime").asString(""),
                    source,
                    call.path("eventID").asString(line),
                    line));
        }
    }
}
