package io.gantry.launcher.lab.report;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What the HTML file and the console show of an experiment. Its JSON is stored, and read by
 * {@code console/src/pages/experiments/reports.ts}: members keep their names and meaning.
 *
 * @param startedAt in seconds since the epoch; all other times are seconds after it
 * @param step the seconds that each value of a line covers, the first from 0
 */
record Report(
        String name,
        long startedAt,
        double seconds,
        boolean passed,
        List<Fact> facts,
        List<Expectation> expectations,
        List<Fault> faults,
        int step,
        List<Chart> charts) {
    record Fact(String label, String value) {}

    record Expectation(String name, String expected, String measured, boolean passed) {}

    record Fault(String label, String recovery, double from, double to) {}

    record Chart(String title, String unit, List<Line> lines) {}

    /** A value is null where nothing was measured. */
    record Line(String label, Style style, List<@Nullable Double> values) {}

    enum Style {
        PRIMARY,
        SECONDARY,
        ERROR,
        /** A limit or a desired value. */
        TARGET
    }

    String verdict() {
        return passed ? "passed" : "failed";
    }
}
