package io.gantry.control.security;

import io.gantry.control.admin.Peer;
import io.gantry.control.admin.RaftMemberCalls;
import io.gantry.control.admin.TlsReport;
import io.gantry.control.admin.TlsStep;
import io.gantry.control.config.ControlPlaneConfig;
import io.gantry.control.kernel.log.LogUnavailable;
import io.gantry.control.kernel.log.Replica;
import io.gantry.control.kernel.tls.TlsMode;
import io.gantry.control.operator.OperatorCall;
import io.gantry.control.operator.OperatorRefused;
import io.gantry.control.operator.SensitiveCall;
import io.gantry.control.peer.PeerCalls;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.FargatePool;
import io.gantry.control.services.ecs.core.state.Worker;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** The operator calls of {@code gantry tls}. Any node answers them. */
public final class TlsCalls {
    private static final JsonMapper JSON = JsonMapper.shared();

    private final Replica replica;
    private final RaftMemberCalls membership;
    private final TlsPeers peers;

    private TlsCalls(Replica replica, RaftMemberCalls membership, TlsPeers peers) {
        this.replica = replica;
        this.membership = membership;
        this.peers = peers;
    }

    public static Map<String, OperatorCall> byName(
            ControlPlaneConfig config,
            Replica replica,
            RaftMemberCalls membership,
            ApiSecurity security,
            PeerCalls peerCalls) {
        var peers = new TlsPeers(config, security, peerCalls);
        var calls = new TlsCalls(replica, membership, peers);
        return Map.of(
                "tls-status",
                _ -> calls.status(),
                "tls-enable",
                calls::step,
                TlsPeers.REPORT,
                peerCalls.restrictCall(_ -> JSON.valueToTree(peers.ownReport())),
                TlsPeers.CHANGE,
                new SensitiveCall(peerCalls.restrictCall(peers), Set.of("mode", "distribute")));
    }

    private JsonNode status() {
        ObjectNode reply = JSON.createObjectNode().put("ca", peers.ownReport().ca());
        var nodes = reply.putArray("nodes");
        for (Peer member : peers.members()) {
            ObjectNode row = nodes.addObject().put("id", member.id()).put("address", member.address());
            TlsReport report = peers.report(member);
            if (report != null) {
                row.put("mode", report.mode().name());
                row.set("plainAgents", JSON.valueToTree(report.plainAgents()));
                row.set("warnings", JSON.valueToTree(report.warnings()));
            }
        }
        return reply;
    }

    /** Takes one step towards the requested mode; the caller repeats until it is done. */
    private JsonNode step(JsonNode request) {
        TlsMode target = TlsPeers.mode(request.path("mode").asString("REQUIRE"));
        List<Peer> members = stableMembers();
        List<TlsReport> reports = reports(members);
        TlsMode reached = TlsStep.lowest(reports);
        TlsStep step = TlsStep.next(
                reports, target, disconnectedWorkers(), request.path("force").asBoolean(false));
        switch (step) {
            case TlsStep.Distribute(String node) ->
                members.stream().filter(member -> member.id().equals(node)).forEach(peers::distributeFrom);
            case TlsStep.Advance(TlsMode mode) -> {
                peers.advance(members, mode);
                reached = mode;
            }
            case TlsStep.Blocked(String reason) -> throw OperatorRefused.conflict(reason);
            case TlsStep.Done _ -> {}
        }
        return JSON.createObjectNode().put("mode", reached.name()).put("done", reached.compareTo(target) >= 0);
    }

    private List<Peer> stableMembers() {
        try {
            replica.catchUp().join();
        } catch (CompletionException | LogUnavailable noQuorum) {
            throw OperatorRefused.unavailable("There is no quorum.");
        }
        if (membership.isChanging()) {
            throw OperatorRefused.conflict("The members are changing; repeat the command afterwards.");
        }
        return peers.members();
    }

    private List<TlsReport> reports(List<Peer> members) {
        List<TlsReport> reports = new ArrayList<>();
        for (Peer member : members) {
            TlsReport report = peers.report(member);
            if (report == null) {
                throw OperatorRefused.unavailable(
                        "%s (%s) does not answer. All nodes must be up: start or remove it, and repeat the command."
                                .formatted(member.id(), member.address()));
            }
            reports.add(report);
        }
        return reports;
    }

    private long disconnectedWorkers() {
        return ClusterState.of(replica.state())
                .everywhere()
                .flatMap(state -> state.workers().values())
                .filter(worker -> worker.status() != Worker.Status.INACTIVE)
                .filter(worker -> !worker.connected() && !FargatePool.isProxy(worker))
                .count();
    }
}
