package io.gantry.launcher.doctor;

import io.gantry.common.doctor.Finding;
import io.gantry.common.doctor.HostCheck;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * The result of {@code gantry doctor}.
 *
 * @param subjects what was checked, such as {@code node n1}
 * @param findings errors first
 * @param checked the ids of the checks that have a result
 */
record DoctorReport(List<String> subjects, List<Finding> findings, Set<String> checked) {
    boolean hasErrors() {
        return findings.stream().anyMatch(Finding::breaksTasks);
    }

    /** Of the checks without a finding, those with a result or those without. */
    private List<String> withoutFinding(boolean result) {
        return Arrays.stream(HostCheck.values())
                .map(HostCheck::id)
                .filter(id ->
                        findings.stream().noneMatch(finding -> finding.check().equals(id)))
                .filter(id -> checked.contains(id) == result)
                .toList();
    }

    String text() {
        List<String> passed = withoutFinding(true);
        List<String> skipped = withoutFinding(false);
        return FindingsText.row("checked", String.join(", ", subjects))
                + findingsText()
                + (passed.isEmpty() ? "" : FindingsText.row("ok", String.join(", ", passed)))
                + (skipped.isEmpty()
                        ? ""
                        : FindingsText.row(
                                "skipped",
                                String.join(", ", skipped) + " (not used here, or no probe has a result yet)"));
    }

    String afterJoin() {
        return "\n"
                + findingsText()
                + (findings.isEmpty() ? "The checks of this machine found nothing.\n" : "")
                + "Other machines probe its firewall within two minutes: see \"gantry doctor\" then.\n";
    }

    private String findingsText() {
        return findings.stream().map(FindingsText::withFix).collect(Collectors.joining());
    }

    ObjectNode json() {
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        subjects.forEach(json.putArray("checked")::add);
        json.putArray("findings")
                .addAll(findings.stream().map(FindingsText::json).toList());
        withoutFinding(true).forEach(json.putArray("passed")::add);
        withoutFinding(false).forEach(json.putArray("skipped")::add);
        return json;
    }
}
