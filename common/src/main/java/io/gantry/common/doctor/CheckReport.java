package io.gantry.common.doctor;

import java.util.List;

/**
 * The confirmed results of one node or worker.
 *
 * @param sent the datagram probes that it has been sending for long enough to be missed
 * @param addresses the balancer addresses that it holds
 */
public record CheckReport(
        List<Finding> findings, List<Probe> sent, List<Probe> passed, List<Probe> failed, List<String> addresses) {
    public static final CheckReport EMPTY = new CheckReport(List.of(), List.of(), List.of(), List.of(), List.of());

    public CheckReport {
        findings = List.copyOf(findings);
        sent = List.copyOf(sent);
        passed = List.copyOf(passed);
        failed = List.copyOf(failed);
        addresses = List.copyOf(addresses);
    }
}
