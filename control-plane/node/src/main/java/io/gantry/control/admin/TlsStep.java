package io.gantry.control.admin;

import io.gantry.control.kernel.tls.TlsMode;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;

/**
 * The next step towards TLS on all nodes. It depends only on the nodes' reports, so any node can continue after an
 * interruption, whichever leads.
 */
public sealed interface TlsStep {
    /** The node generates an authority unless it has one, and delivers it to those without. */
    record Distribute(String node) implements TlsStep {}

    /** All nodes change to the mode, which is at most one ahead of any node's. */
    record Advance(TlsMode mode) implements TlsStep {}

    /** Nothing can be done until the operator acts. */
    record Blocked(String reason) implements TlsStep {}

    /** All nodes are in the target mode or beyond. */
    record Done() implements TlsStep {}

    /**
     * Decides.
     *
     * @param reports of all members
     * @param disconnectedWorkers how many registered workers have no connection, of either kind
     * @param force whether workers may be cut off
     */
    static TlsStep next(List<TlsReport> reports, TlsMode target, long disconnectedWorkers, boolean force) {
        if (reports.stream()
                        .map(TlsReport::ca)
                        .filter(Objects::nonNull)
                        .distinct()
                        .count()
                > 1) {
            return new Blocked("The nodes have different certificate authorities. Copy the directory tls from"
                    + " one node's data directory to the others, and restart them.");
        }
        if (reports.stream().anyMatch(report -> report.ca() == null)) {
            // Always the same node, so that concurrent calls cannot generate two authorities.
            var order = Comparator.comparing((TlsReport report) -> report.ca() == null)
                    .thenComparing(TlsReport::node);
            return new Distribute(reports.stream().min(order).orElseThrow().node());
        }
        TlsMode lowest = lowest(reports);
        if (lowest.compareTo(target) >= 0) {
            return new Done();
        }
        TlsMode next = lowest.next();
        if (next.acceptsPlain() || force) {
            return new Advance(next);
        }
        List<String> plain = reports.stream()
                .flatMap(report -> report.plainAgents().stream())
                .distinct()
                .sorted()
                .toList();
        String advice = " Give every worker https:// endpoints and, as ca-file, what \"gantry tls ca\" prints;"
                + " restart it, and repeat this command. --force cuts off the workers that"
                + " use plain HTTP.";
        if (!plain.isEmpty()) {
            return new Blocked("The workers at %s still use plain HTTP.%s".formatted(String.join(", ", plain), advice));
        }
        return disconnectedWorkers == 0
                ? new Advance(next)
                : new Blocked("Workers that are not connected (%d) may still use plain HTTP.%s"
                        .formatted(disconnectedWorkers, advice));
    }

    /** The mode that all nodes have reached. */
    static TlsMode lowest(List<TlsReport> reports) {
        return reports.stream()
                .map(TlsReport::mode)
                .min(Comparator.naturalOrder())
                .orElseThrow();
    }
}
