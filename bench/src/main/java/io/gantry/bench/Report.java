package io.gantry.bench;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/** A table that grows while a benchmark runs: ours, the peer's, and ours for each of the peer's. */
final class Report {
    private static final String ROW = "%-44s %-8s %12s %12s %8s  %s%n";

    private final JsonArray figures = new JsonArray();
    private final JsonObject whole = new JsonObject();
    private final int runs;
    private final @Nullable Path file;
    private String said = "";

    /**
     * Begins a table.
     *
     * @param file where the figures are written too, if anywhere
     */
    Report(String benchmark, String peer, int runs, @Nullable Path file) {
        this.runs = runs;
        this.file = file;
        int processors = Runtime.getRuntime().availableProcessors();
        double load = ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage();
        whole.put("benchmark", benchmark)
                .put("peer", peer)
                .put("at", Instant.now().toString())
                .put("processors", processors)
                .put("loadBefore", load)
                .put("figures", figures);
        System.out.printf(
                Locale.ROOT,
                "%s beside %s; %d processors, load before %.1f, medians of %d%n%n",
                benchmark,
                peer,
                processors,
                load,
                runs);
        System.out.printf(ROW, "", "", "Gantry", "peer", "ratio", "Gantry's runs");
    }

    /** Figures that no peer has a counterpart of. */
    void measure(String what, Contender gantry) throws Exception {
        List<Contender.Run> ours = new ArrayList<>();
        for (int i = 0; i < runs; i++) {
            ours.add(gantry.run());
        }
        addRuns(what, ours, List.of());
    }

    /** Lets both work in turns, so that whatever else the machine does hits both. */
    void compare(String what, Contender gantry, Contender peer) throws Exception {
        List<Contender.Run> ours = new ArrayList<>();
        List<Contender.Run> theirs = new ArrayList<>();
        for (int i = 0; i < runs; i++) {
            ours.add(gantry.run());
            theirs.add(peer.run());
        }
        addRuns(what, ours, theirs);
    }

    void addRuns(String what, List<Contender.Run> ours, List<Contender.Run> theirs) {
        add(what, "1/s", ours, theirs, run -> run.measured().perSecond());
        add(what, "p50 ms", ours, theirs, run -> run.measured().p50Millis());
        add(what, "p99 ms", ours, theirs, run -> run.measured().p99Millis());
        add(what, "CPU us", ours, theirs, Contender.Run::cpuMicros);
    }

    private void add(
            String what,
            String unit,
            List<Contender.Run> ours,
            List<Contender.Run> theirs,
            ToDoubleFunction<Contender.Run> figure) {
        add(
                what,
                unit,
                ours.stream().mapToDouble(figure).boxed().toList(),
                theirs.stream().mapToDouble(figure).boxed().toList());
    }

    /**
     * Adds a figure of several runs.
     *
     * @param theirs empty if nobody else does the same
     */
    void add(String what, String unit, List<Double> ours, List<Double> theirs) {
        var figure = new JsonObject().put("what", what).put("unit", unit);
        double own = median(ours);
        figure.put("gantry", own).put("gantryRuns", new JsonArray(ours));
        String peer = "";
        String ratio = "";
        if (!theirs.isEmpty()) {
            double other = median(theirs);
            figure.put("peer", other).put("peerRuns", new JsonArray(theirs));
            figure.put("ratio", own / other);
            peer = text(other);
            ratio = String.format(Locale.ROOT, "%.2f", own / other);
        }
        figures.add(figure);
        String title = what.equals(said) ? "" : what;
        System.out.printf(ROW, title, unit, text(own), peer, ratio, range(ours));
        said = what;
    }

    /** Whether a ratio means anything depends on how far runs are apart. */
    private static String range(List<Double> figures) {
        return figures.size() < 2 ? "" : text(Collections.min(figures)) + " to " + text(Collections.max(figures));
    }

    private static double median(List<Double> figures) {
        return figures.stream().sorted().toList().get(figures.size() / 2);
    }

    private static String text(double figure) {
        return String.format(Locale.ROOT, figure < 100 ? "%.2f" : "%,.0f", figure);
    }

    /** Writes the file, if there is to be one. */
    void end() throws IOException {
        if (file != null) {
            Files.writeString(file, whole.encodePrettily() + '\n');
        }
    }
}
