package io.gantry.launcher.lab.report;

import static io.gantry.launcher.lab.result.Amounts.amount;

import io.gantry.launcher.client.ApiClient;
import io.gantry.launcher.lab.report.Report.Fact;
import io.gantry.launcher.lab.result.ExperimentResult;
import io.gantry.launcher.text.TerminalText;
import java.io.PrintStream;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Turns the result of an experiment into its report. */
public final class Reports {
    private static final int MAX_LISTED = 10;

    private Reports() {}

    /** One self-contained HTML file. */
    public static String html(ExperimentResult result) {
        return HtmlReport.render(of(result));
    }

    /** Stores the report for the console. A failure is only a warning: the verdict stands. */
    public static void store(ExperimentResult result, ApiClient api, PrintStream warnings) {
        try {
            new ReportStore(api).store(of(result), Instant.now());
        } catch (RuntimeException failed) {
            warnings.println(
                    "Warning: the console will not show this result. " + TerminalText.line(failed.getMessage()));
        }
    }

    static Report of(ExperimentResult result) {
        var charts = new Charts(result);
        return new Report(
                result.name(),
                Instant.parse(result.start()).getEpochSecond(),
                Math.max(
                        result.seconds().size(),
                        result.faults().stream()
                                .mapToDouble(ExperimentResult.FaultRun::endSeconds)
                                .max()
                                .orElse(0)),
                result.passed(),
                facts(result),
                result.expectations().stream().map(Reports::expectation).toList(),
                result.faults().stream().map(Reports::fault).toList(),
                charts.step(),
                charts.all());
    }

    private static List<Fact> facts(ExperimentResult result) {
        ExperimentResult.Totals totals = result.totals();
        List<String> causes = totals.errorsByCause().entrySet().stream()
                .sorted(Map.Entry.<String, Long>comparingByValue().reversed().thenComparing(Map.Entry.comparingByKey()))
                .map(cause -> Plots.number(cause.getValue()) + " × " + cause.getKey())
                .toList();
        var facts = new ArrayList<>(List.of(
                new Fact("URL", result.url()),
                new Fact("Cluster", result.cluster()),
                new Fact(
                        "Requests",
                        Plots.number(totals.requests())
                                + " in "
                                + result.seconds().size()
                                + " s"),
                new Fact(
                        "Errors",
                        Plots.number(totals.errors()) + (causes.isEmpty() ? "" : " (" + list(causes) + ")"))));
        if (totals.requests() > 0) {
            facts.add(new Fact(
                    "Latency",
                    "p50 " + amount(totals.p50Millis(), "ms") + ", p99 " + amount(totals.p99Millis(), "ms")));
        }
        return facts;
    }

    private static Report.Expectation expectation(ExperimentResult.Expectation each) {
        return new Report.Expectation(
                each.name(),
                "at most " + amount(each.limit(), each.unit()),
                amount(each.measured(), each.unit()),
                each.passed());
    }

    private static Report.Fault fault(ExperimentResult.FaultRun run) {
        return new Report.Fault(
                run.targets().isEmpty() ? run.kind() : run.kind() + ": " + list(run.targets()),
                recovery("requests", run.requestsRecoverySeconds())
                        + "; "
                        + recovery("tasks", run.tasksRecoverySeconds()),
                run.startSeconds(),
                run.endSeconds());
    }

    private static String recovery(String subject, @Nullable Double seconds) {
        if (seconds == null) {
            return subject + " did not recover";
        }
        return subject + (seconds == 0 ? " unaffected" : " recovered after " + amount(seconds, "s"));
    }

    private static String list(List<String> items) {
        String listed = items.stream().limit(MAX_LISTED).collect(Collectors.joining(", "));
        return items.size() > MAX_LISTED ? listed + " and " + (items.size() - MAX_LISTED) + " more" : listed;
    }
}
