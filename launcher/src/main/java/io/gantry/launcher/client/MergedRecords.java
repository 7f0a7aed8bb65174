package io.gantry.launcher.client;

import java.io.BufferedReader;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.Consumer;
import tools.jackson.databind.json.JsonMapper;

/** Records of several nodes in order of time; only the next one of each is in memory. */
public final class MergedRecords {
    private final List<BufferedReader> sources;

    /** Each source gives the oldest record first. */
    public MergedRecords(List<BufferedReader> sources) {
        this.sources = List.copyOf(sources);
    }

    /** The next record of a source; those of the same second stay in the order of the sources. */
    private record Next(String time, int source, String line) {}

    public void forEach(Consumer<String> action) throws IOException {
        var heads = new PriorityQueue<Next>(Comparator.comparing(Next::time).thenComparingInt(Next::source));
        for (int i = 0; i < sources.size(); i++) {
            advance(heads, i);
        }
        for (Next next = heads.poll(); next != null; next = heads.poll()) {
            action.accept(next.line());
            advance(heads, next.source());
        }
    }

    private void advance(PriorityQueue<Next> heads, int source) throws IOException {
        String line = sources.get(source).readLine();
        if (line != null) {
            String time = JsonMapper.shared().readTree(line).path("eventTime").asString("");
            heads.add(new Next(time, source, line));
        }
    }
}
