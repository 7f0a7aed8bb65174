package io.gantry.launcher.lifecycle;

import io.gantry.common.doctor.Diagnosis;
import io.gantry.launcher.admin.TlsCommand;
import io.gantry.launcher.admin.WaiversCommand;
import io.gantry.launcher.backup.UnknownVolumesCommand;
import io.gantry.launcher.client.ApiClient;
import io.gantry.launcher.client.Membership;
import io.gantry.launcher.client.Remote;
import io.gantry.launcher.doctor.FindingsText;
import io.gantry.launcher.doctor.NodeDiagnosis;
import io.gantry.launcher.local.ClusterTables;
import io.gantry.launcher.local.StatusPages;
import io.gantry.launcher.text.Failure;
import io.gantry.launcher.text.JsonText;
import io.gantry.launcher.text.Progress;
import io.gantry.launcher.text.TerminalText;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** The part of an installation's status that needs no local process. */
final class RemoteStatusReport {
    private final NodePoll poll;
    private final Remote remote;

    RemoteStatusReport(Remote endpoints) {
        poll = NodePoll.remote(new StatusPages(endpoints.http()), endpoints.nodes());
        remote = endpoints.at(poll.serving());
    }

    boolean hasQuorum() {
        return poll.hasQuorum();
    }

    String text() {
        if (!hasQuorum()) {
            return new QuorumReport(poll, false).text();
        }
        CompletableFuture<RedundancyReport> redundancy = RedundancyReport.ask(remote);
        String members =
                new Membership(remote, new Progress(System.out)).table().toString();
        String rest = ClusterTables.clusters(remote.reader())
                + WaiversCommand.summary(remote)
                + UnknownVolumesCommand.summary(remote)
                + warnings(remote)
                + findings(remote);
        return members + redundancy.join().text() + rest;
    }

    ObjectNode json() {
        ObjectNode json = hasQuorum() ? controlPlaneJson(remote, remote) : unknownJson();
        new QuorumReport(poll, false).addTo(json);
        return json;
    }

    static ObjectNode controlPlaneJson(Remote operator, Remote account) {
        CompletableFuture<RedundancyReport> redundancy = RedundancyReport.ask(operator);
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        json.set("nodes", JsonText.tree(new Membership(operator, new Progress(System.err)).nodes()));
        json.set("clusters", JsonText.tree(ClusterTables.toJson(account.reader())));
        json.set("waivers", WaiversCommand.find(operator));
        json.set("unknownVolumes", UnknownVolumesCommand.find(operator));
        json.set("findings", FindingsText.json(diagnose(operator)));
        json.set("warnings", JsonText.tree(warnings(operator).strip().lines().toList()));
        return json.set("objectStore", redundancy.join().json());
    }

    /** The same members without a quorum. */
    static ObjectNode unknownJson() {
        return JsonNodeFactory.instance
                .objectNode()
                .putNull("nodes")
                .putNull("clusters")
                .putNull("waivers")
                .putNull("findings")
                .putNull("warnings")
                .putNull("objectStore");
    }

    /** One warning on each line, after an empty line; empty if there is none. */
    static String warnings(Remote operator) {
        // Both calls wait for a node that hangs.
        CompletableFuture<String> headroom =
                CompletableFuture.supplyAsync(() -> headroomWarnings(operator), Thread::startVirtualThread);
        String lines = TlsCommand.warnings(operator).stripLeading() + headroom.join();
        return lines.isEmpty() ? "" : "\n" + lines;
    }

    /** The findings of the host checks, after an empty line; empty if there is none. */
    static String findings(Remote operator) {
        return FindingsText.summary(diagnose(operator));
    }

    private static List<Diagnosis.Entry> diagnose(Remote operator) {
        try {
            return NodeDiagnosis.ask(operator.api(), "findings", null).findings();
        } catch (ApiClient.RefusedException | Failure amongTheWarnings) {
            return List.of();
        }
    }

    private static String headroomWarnings(Remote operator) {
        try {
            return operator.api()
                    .operate("headroom", JsonNodeFactory.instance.objectNode())
                    .path("warnings")
                    .valueStream()
                    .map(line -> TerminalText.line("Warning: " + line.asString("")) + '\n')
                    .collect(Collectors.joining());
        } catch (ApiClient.RefusedException denied) {
            return "";
        } catch (Failure failed) {
            return TerminalText.line("Warning: " + failed.getMessage()) + '\n';
        }
    }
}
