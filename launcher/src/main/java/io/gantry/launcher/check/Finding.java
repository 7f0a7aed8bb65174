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
    /** From good to bad. */
    public enum Verdict {
        RUNS,
        STORED,
        UNCHECKED,
        UNDECIDED,
        MISSING
    }

    /** Collects the findings of one resource. */
    static final class Resource {
        private final String subject;
        private final String type;
        private final Set<Finding> findings = new LinkedHashSet<>();
        private final Set<Finding> doubts = new LinkedHashSet<>();
        private String condition = "";
        private boolean incomplete;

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

        /** Reports what the check cannot decide. What is missing makes that irrelevant. */
        void undecided(String reason, String advice) {
            doubts.add(new Finding(Verdict.UNDECIDED, subject, type, reason, advice));
        }

        /** Reports something outside the file that the resource uses. */
        void needs(String what) {
            undecided("it needs " + what, Advice.PROVIDE);
        }

        /** Makes the resource undecided. Another reason, if there is one, names what the request lacked. */
        void incomplete() {
            incomplete = true;
        }

        void unchecked(String reason) {
            doubts.add(new Finding(Verdict.UNCHECKED, subject, type, reason, ""));
        }

        /** States that the resource may not be deployed, so that what it lacks is undecided. */
        void onlyIf(String condition) {
            this.condition = condition;
        }

        boolean hasMissing() {
            return findings.stream().anyMatch(finding -> finding.verdict() == Verdict.MISSING);
        }

        /** A resource runs if nothing of it is missing or undecided. */
        List<Finding> findings() {
            if (hasMissing()) {
                return findings.stream().map(this::conditional).toList();
            }
            Stream<Finding> overall = doubts.isEmpty()
                    ? Stream.of(
                            incomplete
                                    ? new Finding(
                                            Verdict.UNDECIDED,
                                            subject,
                                            type,
                                            "the check cannot build its whole request",
                                            "")
                                    : new Finding(Verdict.RUNS, subject, type, "", ""))
                    : doubts.stream();
            return Stream.concat(overall, findings.stream()).toList();
        }

        private Finding conditional(Finding finding) {
            if (condition.isEmpty() || finding.verdict() != Verdict.MISSING) {
                return finding;
            }
            String detail =
                    "it is missing if " + condition + (finding.detail().isEmpty() ? "" : ": " + finding.detail());
            return new Finding(Verdict.UNDECIDED, subject, type, detail, finding.advice());
        }
    }
}
