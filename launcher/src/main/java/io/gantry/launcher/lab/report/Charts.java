package io.gantry.launcher.lab.report;

import io.gantry.launcher.lab.report.Report.Chart;
import io.gantry.launcher.lab.report.Report.Line;
import io.gantry.launcher.lab.report.Report.Style;
import io.gantry.launcher.lab.result.ExperimentResult;
import io.gantry.launcher.lab.result.ExperimentResult.Second;
import io.gantry.launcher.lab.result.ExperimentResult.TaskCount;
import java.util.ArrayList;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Objects;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/** Derives the charts of a result. Where a step covers several seconds, it shows the worst. */
record Charts(ExperimentResult result) {
    private static final int MAX_STEPS = 600;

    /** More services share one chart of their sum. */
    private static final int MAX_SERVICE_CHARTS = 4;

    int step() {
        return Math.max(Math.ceilDiv(result.seconds().size(), MAX_STEPS), 1);
    }

    List<Chart> all() {
        var charts = new ArrayList<>(List.of(requests(), latency()));
        List<String> services = result.seconds().stream()
                .flatMap(second -> second.tasks().keySet().stream())
                .distinct()
                .sorted()
                .toList();
        if (services.size() > MAX_SERVICE_CHARTS) {
            charts.add(tasks("Tasks of " + services.size() + " services", services));
        } else {
            services.forEach(service -> charts.add(tasks("Tasks of " + service, List.of(service))));
        }
        return charts;
    }

    private Chart requests() {
        return new Chart(
                "Requests per second",
                "",
                List.of(
                        line("requests", Style.PRIMARY, Math::max, second -> (double) second.requests()),
                        line("errors", Style.ERROR, Math::max, second -> (double) second.errors())));
    }

    private Chart latency() {
        var lines = new ArrayList<>(List.of(
                line("p99", Style.PRIMARY, Math::max, second -> second.requests() == 0 ? null : second.p99Millis()),
                line("p50", Style.SECONDARY, Math::max, second -> second.requests() == 0 ? null : second.p50Millis())));
        for (ExperimentResult.Expectation expectation : result.expectations()) {
            if (expectation.unit().equals("ms")) {
                lines.add(line(
                        "limit of " + expectation.name() + " over the whole run",
                        Style.TARGET,
                        Math::max,
                        _ -> expectation.limit()));
            }
        }
        return new Chart("Latency", " ms", lines);
    }

    private Chart tasks(String title, List<String> services) {
        return new Chart(
                title,
                "",
                List.of(
                        line("running", Style.PRIMARY, Math::min, second -> sum(second, services, TaskCount::running)),
                        line("desired", Style.TARGET, Math::max, second -> sum(second, services, TaskCount::desired))));
    }

    private static @Nullable Double sum(Second second, List<String> services, ToIntFunction<TaskCount> count) {
        IntSummaryStatistics known = services.stream()
                .map(second.tasks()::get)
                .filter(Objects::nonNull)
                .mapToInt(count)
                .summaryStatistics();
        return known.getCount() == 0 ? null : (double) known.getSum();
    }

    private Line line(
            String label, Style style, BinaryOperator<Double> worst, Function<Second, @Nullable Double> value) {
        List<Second> seconds = result.seconds();
        List<@Nullable Double> values = new ArrayList<>();
        for (int from = 0; from < seconds.size(); from += step()) {
            values.add(seconds.subList(from, Math.min(from + step(), seconds.size())).stream()
                    .map(value)
                    .filter(Objects::nonNull)
                    .reduce(worst)
                    .orElse(null));
        }
        return new Line(label, style, values);
    }
}
