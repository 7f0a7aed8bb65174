package io.gantry.launcher.check;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A verdict on a resource, or on one of its settings.
 *
 * @param subject the logical id, the Terraform address or the family
 * @param detail the setting or the cause; empty if the verdict is on the resource as a whole
 * @param advice what to do; empty if nothing
 */
public record Finding(Verdict verdict, String subject, String type, String detail, String advice) {
    static final String UNKNOWN_VALUES = "some values are known only at deployment";

    /** From good to bad. */
    public enum Verdict {
        RUNS,
        STORED,
        UNCHECKED,
        MISSING
    }

    /** Collects the findings of one resource. */
    static final class Resource {
        private final String subject;
        private final String type;
        private final Set<Finding> findings = new LinkedHashSet<>();
        private String caveat = "";
        private Verdict verdict = Verdict.RUNS;

        Resource(String subject, String type) {
            this.subject = subject;
            this.type = type;
        }

        void stored(String detail, String advice) {
            findings.add(new Finding(Verdict.STORED, subject, type, detail, advice));
        }

        void missing(String detail, String advice) {
            findings.add(new Finding(Verdict.MISSING, subject, type, detail, advice));
        }

        void partlyChecked() {
            partlyChecked(UNKNOWN_VALUES);
        }

        void partlyChecked(String reason) {
            caveat = "partly checked, since " + reason;
        }

        void unchecked(String reason) {
            verdict = Verdict.UNCHECKED;
            caveat = reason;
        }

        boolean hasMissing() {
            return findings.stream().anyMatch(finding -> finding.verdict() == Verdict.MISSING);
        }

        /** A resource runs if nothing of it is missing. */
        List<Finding> findings() {
            Stream<Finding> runs =
                    hasMissing() ? Stream.empty() : Stream.of(new Finding(verdict, subject, type, caveat, ""));
            return Stream.concat(runs, findings.stream()).toList();
        }
    }
}
