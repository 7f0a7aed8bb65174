package io.gantry.launcher.lifecycle;

import io.gantry.common.config.Sizes;
import io.gantry.launcher.lifecycle.NodeProbe.Outcome;
import io.gantry.launcher.local.NodeStatus;
import io.gantry.launcher.text.Table;
import io.gantry.launcher.text.TerminalText;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Shows each node of an installation that has no quorum, and what to do next.
 *
 * @param isLocal whether {@code gantry up} manages the nodes
 */
record QuorumReport(NodePoll poll, boolean isLocal) {
    private static final Comparator<NodeStatus> BY_LOG = Comparator.<NodeStatus, Long>comparing(
                    status -> Objects.requireNonNullElse(status.lastTerm(), -1L))
            .thenComparing(status -> Objects.requireNonNullElse(status.lastIndex(), -1L));

    String text() {
        var table = new Table("NODE", "REACHABLE", "ROLE", "TERM", "LAST INDEX", "DISK FREE", "ADDRESS", "PROBLEM");
        for (NodeProbe node : poll.nodes()) {
            NodeStatus status = node.status();
            table.row(
                    cell(node.name()),
                    node.isReachable() ? "yes" : "no",
                    cell(status == null ? null : role(status)),
                    cell(status == null ? null : status.term()),
                    cell(status == null ? null : status.lastIndex()),
                    status == null || status.freeBytes() == null ? "-" : Sizes.format(status.freeBytes()),
                    node.url(),
                    cell(node.problem()));
        }
        return table + advice().stream().map(TerminalText::line).collect(Collectors.joining("\n", "\n", "\n"));
    }

    private static Object cell(@Nullable Object value) {
        return value == null ? "-" : value;
    }

    static String role(NodeStatus status) {
        return status.role().toLowerCase(Locale.ROOT);
    }

    /** Adds {@code quorum}, {@code nodeStatus} and {@code advice}, also if there is a quorum. */
    void addTo(ObjectNode json) {
        json.put("quorum", poll.hasQuorum());
        ArrayNode rows = json.putArray("nodeStatus");
        for (NodeProbe node : poll.nodes()) {
            NodeStatus status = node.status();
            rows.addObject()
                    .put("id", node.name())
                    .put("url", node.url().toString())
                    .put("reachable", node.isReachable())
                    .put("role", status == null ? null : role(status))
                    .put("term", status == null ? null : Long.valueOf(status.term()))
                    .put("lastTerm", status == null ? null : status.lastTerm())
                    .put("lastIndex", status == null ? null : status.lastIndex())
                    .put("diskFreeBytes", status == null ? null : status.freeBytes())
                    .put("problem", node.problem());
        }
        advice().forEach(json.putArray("advice")::add);
    }

    private List<String> advice() {
        if (poll.hasQuorum()) {
            return List.of();
        }
        var lines = new ArrayList<String>();
        if (poll.reachable() == 0) {
            lines.add("No node answers.");
        } else if (poll.statuses().isEmpty()) {
            lines.add("There is no quorum, so nothing can change.");
        } else {
            lines.add("There is no quorum, so nothing can change. Nodes that answer: %d of %d; needed: %d."
                    .formatted(poll.reachable(), poll.size(), poll.majority()));
        }
        if (!poll.statuses().isEmpty() && poll.reachable() >= poll.majority()) {
            lines.add(
                    "Enough nodes answer, but they have no leader. Check that they reach each other's Raft port (the API's port plus 1), and read their logs.");
        } else if (isLocal) {
            lines.addAll(localRestart());
            lines.add(localRecovery());
        } else {
            lines.add(
                    "Start or reconnect the nodes that do not answer; \"journalctl -u gantry-control-plane\" on their machines says why they stopped.");
            lines.add("If most nodes are lost for good, stop %s and run \"gantry recover --config FILE\" there."
                    .formatted(Objects.requireNonNullElse(bestSurvivor(), "a survivor")));
        }
        return lines;
    }

    private List<String> localRestart() {
        String start = "\"gantry up\" starts the stopped nodes; \"gantry logs\" says why they stopped.";
        String hung = poll.nodes().stream()
                .filter(node -> node.outcome() == Outcome.TIMED_OUT)
                .map(NodeProbe::name)
                .collect(Collectors.joining(" "));
        return hung.isEmpty()
                ? List.of(start)
                : List.of("\"gantry kill %s\" stops the nodes that hang.".formatted(hung), start);
    }

    private String localRecovery() {
        String survivor = bestSurvivor();
        return survivor == null
                ? "If most nodes are lost for good, run \"gantry recover NODE\" for a survivor."
                : "If the others are lost for good, run \"gantry kill %s\" and \"gantry recover %s\"."
                        .formatted(survivor, survivor);
    }

    /** The node with the most recent log among those that answer; null if one hides its log. */
    private @Nullable String bestSurvivor() {
        if (poll.statuses().size() < poll.reachable()) {
            return null;
        }
        return poll.statuses().stream().max(BY_LOG).map(NodeStatus::node).orElse(null);
    }
}
