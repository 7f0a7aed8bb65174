package io.gantry.launcher.lab;

import static io.gantry.launcher.lab.result.Amounts.amount;

import io.gantry.launcher.lab.result.ExperimentResult;
import io.gantry.launcher.lab.result.ExperimentResult.*;
import io.gantry.launcher.text.Table;
import java.util.stream.Collectors;

/** The result of an experiment as text. */
final class Summary {
    private Summary() {}

    static String of(ExperimentResult result) {
        Totals totals = result.totals();
        String causes = totals.errorsByCause().entrySet().stream()
                .map(cause -> cause.getKey() + ": " + cause.getValue())
                .collect(Collectors.joining(", "));
        var faults = new Table("FAULT", "TARGETS", "START", "END", "TIME TO RECOVER", "TIME TO DESIRED COUNT");
        for (FaultRun fault : result.faults()) {
            faults.row(
                    fault.kind(),
                    String.join(", ", fault.targets()),
                    amount(fault.startSeconds(), "s"),
                    amount(fault.endSeconds(), "s"),
                    amount(fault.requestsRecoverySeconds(), "s"),
                    amount(fault.tasksRecoverySeconds(), "s"));
        }
        var expectations = new Table("EXPECTATION", "LIMIT", "MEASURED", "VERDICT");
        for (Expectation each : result.expectations()) {
            expectations.row(
                    each.name(),
                    amount(each.limit(), each.unit()),
                    amount(each.measured(), each.unit()),
                    each.passed() ? "met" : "MISSED");
        }
        return "%n%d requests, %d errors%s; p50 %s, p99 %s%n%n%s%n%s%n%s %s%n"
                .formatted(
                        totals.requests(),
                        totals.errors(),
                        causes.isEmpty() ? "" : " (" + causes + ")",
                        amount(totals.p50Millis(), "ms"),
                        amount(totals.p99Millis(), "ms"),
                        faults,
                        expectations,
                        result.name(),
                        result.passed() ? "passed." : "FAILED.");
    }
}
