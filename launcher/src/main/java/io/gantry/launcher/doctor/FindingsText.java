package io.gantry.launcher.doctor;

import io.gantry.common.doctor.Diagnosis.Entry;
import io.gantry.common.doctor.Finding;
import io.gantry.launcher.text.TerminalText;
import java.util.List;
import java.util.Locale;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Renders findings. */
public final class FindingsText {
    private FindingsText() {}

    /** For {@code gantry status}: the findings of all machines, with the fixes of errors. */
    public static String summary(List<Entry> entries) {
        if (entries.isEmpty()) {
            return "";
        }
        var text = new StringBuilder("\nHost checks; \"gantry doctor\" on a machine has all fixes:\n");
        for (Entry entry : entries) {
            int more = entry.count() - entry.machines().size();
            String machines = String.join(", ", entry.machines()) + (more > 0 ? " and %d more".formatted(more) : "");
            text.append(line(entry.finding(), machines));
            text.append(entry.finding().breaksTasks() ? fix(entry.finding()) : "");
        }
        return text.toString();
    }

    static String withFix(Finding finding) {
        return line(finding, finding.check()) + fix(finding);
    }

    private static String line(Finding finding, String subject) {
        return row(severity(finding), subject + ": " + finding.message());
    }

    private static String fix(Finding finding) {
        return row("", "fix: " + finding.remedy());
    }

    static String row(String label, String text) {
        return "%-9s%s%n".formatted(label, TerminalText.line(text));
    }

    private static String severity(Finding finding) {
        return finding.severity().name().toLowerCase(Locale.ROOT);
    }

    public static ArrayNode json(List<Entry> entries) {
        ArrayNode all = JsonNodeFactory.instance.arrayNode();
        for (Entry entry : entries) {
            ObjectNode row = json(entry.finding()).put("count", entry.count());
            entry.machines().forEach(row.putArray("machines")::add);
            all.add(row);
        }
        return all;
    }

    static ObjectNode json(Finding finding) {
        return JsonNodeFactory.instance
                .objectNode()
                .put("check", finding.check())
                .put("severity", severity(finding))
                .put("message", finding.message())
                .put("remedy", finding.remedy());
    }
}
