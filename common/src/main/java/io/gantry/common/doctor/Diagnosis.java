package io.gantry.common.doctor;

import java.util.List;

/**
 * The answer of the operator calls {@code findings} and {@code own-findings}.
 *
 * @param nowMillis the node's clock
 * @param findings errors first
 * @param passed the ids of the checks without a finding for which the nodes have evidence, such as traffic that arrived
 */
public record Diagnosis(long nowMillis, List<Entry> findings, List<String> passed) {
    public Diagnosis {
        findings = List.copyOf(findings);
        passed = List.copyOf(passed);
    }

    /**
     * A finding, and who has it.
     *
     * @param machines the first few, such as {@code worker w1}
     * @param count of all machines that have it
     */
    public record Entry(List<String> machines, int count, Finding finding) {
        public Entry {
            machines = List.copyOf(machines);
        }
    }
}
