package io.gantry.launcher.lab;

import io.gantry.launcher.lab.result.ExperimentResult;
import io.gantry.launcher.lab.result.ExperimentResult.*;
import io.gantry.launcher.text.Table;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The result of an experiment as text. */
final class Summary {
    private Summary() {}

    static String of(ExperimentResult result) {
        Totals totals = result.totals();
        String causes =
                totals.errorsByCause().entrySet().stream()
                        .map(cause -> cause.getKey() + ": " + cause.getValue())
                        .collect(Collectors.joining(", "));
        var faults =
                new Table(
                        "FAULT",
                        "TARGETS",
                        "START",
                        "END",
                        "TIME TO RECOVER",
                        "TIME TO DESIRED COUNT");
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

    private static String amount(@Nullable Double value, String unit) {
        if (value == null) {
            return "not reached";
        }
        return BigDecimal.valueOf(value)
                        .round(new MathContext(value < 100 ? 3 : 4))
                        .stripTrailingZeros()
                        .toPlainString()
                + (unit.equals("%") ? "" : " ")
                + unit;
    }
}
