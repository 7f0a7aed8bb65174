package io.gantry.launcher.lifecycle;

import io.gantry.control.aws.core.RequestFault;
import io.gantry.launcher.admin.TlsCommand;
import io.gantry.launcher.chaos.Healing;
import io.gantry.launcher.chaos.RequestFaultsCommand;
import io.gantry.launcher.client.Membership;
import io.gantry.launcher.client.Remote;
import io.gantry.launcher.local.ClusterTables;
import io.gantry.launcher.local.Installation;
import io.gantry.launcher.local.Member;
import io.gantry.launcher.local.NodeStatus;
import io.gantry.launcher.local.ProcessId;
import io.gantry.launcher.local.Session;
import io.gantry.launcher.text.JsonText;
import io.gantry.launcher.text.Progress;
import io.gantry.launcher.text.Table;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** An installation in a few tables. */
final class StatusReport {
    private final Session session;
    private final Installation installation;
    private final UnaryOperator<Remote> chosen;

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
    }

    String text() {
        var text = new StringBuilder();
        text.append(processes());
        text.append(level());
        ClusterTables.append(text, Healing.table(installation.layout()));
        ClusterTables.append(text, RequestFaultsCommand.table(faults(), Instant.now()));
        Member talker = firstWithLeader();
        if (talker == null) {
            return text.append("\nNo node has a leader, so there is nothing to tell of tasks.\n")
                    .toString();
        }
        return text
                + ClusterTables.clusters(chosen.apply(session.remote()).reader())
                + TlsCommand.warnings(session.remote());
    }

    /** The report as JSON. Without a leader, the nodes, clusters and warnings are null. */
    ObjectNode json() {
        ObjectNode json =
                firstWithLeader() == null
                        ? JsonNodeFactory.instance
                                .objectNode()
                                .putNull("nodes")
                                .putNull("clusters")
                                .putNull("warnings")
                        : controlPlaneJson(session.remote(), chosen.apply(session.remote()));
        var processes = json.putArray("processes");
        for (Member member : installation.members()) {
            ProcessId process = session.supervisor().find(member);
            ObjectNode row =
                    processes
                            .addObject()
                            .put("name", member.name())
                            .put("kind", member.kind().command())
                            .put("running", process != null);
            if (process == null) {
                continue;
            }
            row.put("pid", process.pid()).put("memoryMib", process.residentMib());
            if (member.isNode()) {
                NodeStatus status = session.pages().status(member);
                row.put("role", role(status)).put("url", member.url().toString());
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

    /** The part of the report that needs no local process. */
    static ObjectNode controlPlaneJson(Remote operator, Remote account) {
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        json.set(
                "nodes", JsonText.tree(new Membership(operator, new Progress(System.err)).nodes()));
        json.set("clusters", JsonText.tree(ClusterTables.toJson(account.reader())));
        return json.set(
                "warnings", JsonText.tree(TlsCommand.warnings(operator).strip().lines().toList()));
    }

    private @Nullable Member firstWithLeader() {
        for (Member node : session.supervisor().running(installation.controlPlane())) {
            NodeStatus status = session.pages().status(node);
            if (status != null && status.leader() != null) {
                return node;
            }
        }
        return null;
    }

    /** What operators let happen to clients' requests, so that nobody forgets it. */
    private List<RequestFault> faults() {
        for (Member node : session.supervisor().running(installation.controlPlane())) {
            NodeStatus status = session.pages().status(node);
            if (status != null && status.faults() != null) {
                return status.faults();
            }
        }
        return List.of();
    }

    /** What the installation does, and what it could do if all nodes knew. */
    private String level() {
        var known = new ArrayList<String>();
        Integer level = null;
        for (Member node : session.supervisor().running(installation.controlPlane())) {
            NodeStatus status = session.pages().status(node);
            if (status != null && status.level() != null) {
                level = status.level();
                known.add(
                        "%s %s (up to %d)"
                                .formatted(node.name(), status.release(), status.knownLevel()));
            }
        }
        return level == null
                ? ""
                : "%nFeature level %d; releases: %s%n".formatted(level, String.join(", ", known));
    }

    Table processes() {
        var table = new Table("PROCESS", "STATE", "PID", "MEMORY", "ADDRESS");
        for (Member member : installation.members()) {
            ProcessId process = session.supervisor().find(member);
            if (process == null) {
                table.row(member.name(), "stopped", "-", "-", "-");
            } else {
                table.row(
                        member.name(),
                        member.isNode() ? role(session.pages().status(member)) : "worker",
                        process.pid(),
                        process.residentMib() + " MiB",
                        member.isNode() ? member.url() : "-");
            }
        }
        return table;
    }

    private static String role(@Nullable NodeStatus status) {
        if (status == null) {
            return "silent";
        }
        return status.role().toLowerCase(Locale.ROOT);
    }
}
