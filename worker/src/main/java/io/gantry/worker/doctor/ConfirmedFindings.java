package io.gantry.worker.doctor;

import io.gantry.common.doctor.Finding;
import io.gantry.common.doctor.Streaks;
import java.util.List;

/** Keeps the findings that several rounds in a row have made. Not thread-safe. */
final class ConfirmedFindings {
    private static final int ROUNDS = 3;

    private final Streaks<String> streaks = new Streaks<>(ROUNDS);

    List<Finding> confirm(List<Finding> findings) {
        streaks.observe(findings.stream().map(Finding::remedy).toList());
        return findings.stream()
                .filter(finding -> streaks.isConfirmed(finding.remedy()))
                .toList();
    }
}
