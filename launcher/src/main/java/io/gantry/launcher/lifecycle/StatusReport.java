package io.gantry.launcher.lifecycle;

import io.gantry.control.aws.core.RequestFault;
import io.gantry.launcher.admin.WaiversCommand;
import io.gantry.launcher.backup.UnknownVolumesCommand;
import io.gantry.launcher.chaos.Healing;
import io.gantry.launcher.chaos.RequestFaultsCommand;
import io.gantry.launcher.client.Remote;
import io.gantry.launcher.local.ClusterTables;
import io.gantry.launcher.local.Installation;
import io.gantry.launcher.local.LocalProcess;
import io.gantry.launcher.local.NodeStatus;
import io.gantry.launcher.local.ProcessId;
import io.gantry.launcher.local.Session;
import io.gantry.launcher.text.JsonText;
import io.gantry.launcher.text.Table;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import tools.jackson.databind.node.ObjectNode;

/** An installation in a few tables. */
final class StatusReport {
    private final Session session;
    private final Installation installation;
    private final UnaryOperator<Remote> chosen;
    private final NodePoll poll;

    StatusReport(Session session) {
        this(session, UnaryOperator.identity());
    }

    /**
     * A report on what there is in some region and account.
     *
     * @param chosen makes the way to it of the usual one
     */
    StatusReport(Session session, UnaryOperator<Remote> chosen) {
        this.session = session;
        this.chosen = chosen;
        installation = session.installation();
        poll = NodePoll.local(session);
    }

    String text() {
        var text = new StringBuilder();
        text.append(processes());
        text.append(level());
        ClusterTables.append(text, Healing.table(installation.layout()));
        ClusterTables.append(text, RequestFaultsCommand.table(faults(), Instant.now()));
        if (!poll.hasQuorum()) {
            return text + "\n" + new QuorumReport(poll, true).text();
        }
        Remote operator = operator();
        CompletableFuture<RedundancyReport> redundancy = RedundancyReport.ask(operator);
        String rest = ClusterTables.clusters(chosen.apply(operator).reader())
                + WaiversCommand.summary(operator)
                + UnknownVolumesCommand.summary(operator)
                + RemoteStatusReport.warnings(operator)
                + RemoteStatusReport.findings(operator);
        return text + redundancy.join().text() + rest;
    }

    private Remote operator() {
        return session.remote().at(poll.serving());
    }

    /** The report as JSON. Without a leader, the nodes, clusters, findings and warnings are null. */
    ObjectNode json() {
        ObjectNode json = poll.hasQuorum()
                ? RemoteStatusReport.controlPlaneJson(operator(), chosen.apply(operator()))
                : RemoteStatusReport.unknownJson();
        new QuorumReport(poll, true).addTo(json);
        var processes = json.putArray("processes");
        for (LocalProcess member : installation.members()) {
            ProcessId process = session.supervisor().find(member);
            ObjectNode row = processes
                    .addObject()
                    .put("name", member.name())
                    .put("kind", member.kind().command())
                    .put("running", process != null);
            if (process == null) {
                continue;
            }
            row.put("pid", process.pid()).put("memoryMib", process.residentMib());
            if (member.isNode()) {
                NodeStatus status = poll.status(member.name());
                row.put("role", role(member)).put("url", member.url().toString());
                if (status != null) {
                    row.put("release", status.release())
                            .put("featureLevel", status.level())
                            .put("maxFeatureLevel", status.knownLevel());
                }
            }
        }
        json.set("faults", JsonText.tree(Healing.toJson(installation.layout())));
        return json.set("requestFaults", JsonText.tree(RequestFaultsCommand.toJson(faults())));
    }

    /** What operators let happen to clients' requests, so that nobody forgets it. */
    private List<RequestFault> faults() {
        for (NodeStatus status : poll.statuses()) {
            if (status.faults() != null) {
                return status.faults();
            }
        }
        return List.of();
    }

    /** What the installation does, and what it could do if all nodes knew. */
    private String level() {
        var known = new ArrayList<String>();
        Integer level = null;
        for (NodeStatus status : poll.statuses()) {
            if (status.level() != null) {
                level = status.level();
                known.add("%s %s (up to %d)".formatted(status.node(), status.release(), status.knownLevel()));
            }
        }
        return level == null ? "" : "%nFeature level %d; releases: %s%n".formatted(level, String.join(", ", known));
    }

    Table processes() {
        var table = new Table("PROCESS", "STATE", "PID", "MEMORY", "ADDRESS");
        for (LocalProcess member : installation.members()) {
            ProcessId process = session.supervisor().find(member);
            if (process == null) {
                table.row(member.name(), "stopped", "-", "-", "-");
            } else {
                table.row(
                        member.name(),
                        member.isNode() ? role(member) : "worker",
                        process.pid(),
                        process.residentMib() + " MiB",
                        member.isNode() ? member.url() : "-");
            }
        }
        return table;
    }

    private String role(LocalProcess node) {
        NodeStatus status = poll.status(node.name());
        if (status == null) {
            return poll.isReachable(node.name()) ? "unknown" : "silent";
        }
        return QuorumReport.role(status);
    }
}
