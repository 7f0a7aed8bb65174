package io.gantry.control.admin;

import io.gantry.common.wire.HttpReply;
import io.gantry.control.http.HttpServer.Page;
import io.gantry.control.kernel.log.LogUnavailable;
import io.gantry.control.kernel.raft.RaftNode;
import io.gantry.control.kernel.raft.RaftStats;
import io.gantry.control.kernel.raft.codec.Release;
import io.gantry.control.kernel.state.FeatureLevel;
import io.gantry.control.kernel.state.State;
import io.gantry.control.metrics.Audience;
import io.gantry.control.metrics.Metrics;
import io.gantry.control.metrics.ScrapeTargets;
import io.gantry.control.services.ecs.core.state.Cluster;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.FargatePool;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** What operators and their probes ask a node with a plain GET. */
public final class StatusEndpoints {
    /** Why a node serves nothing while {@link State#awaitsMinimumLevel}. */
    public static final String AWAITS_LEVEL =
            "The data is of a release before %s. It is served once a majority of the nodes runs this release, and none runs the older one."
                    .formatted(FeatureLevel.MINIMUM.release());

    private final String node;
    private final RaftNode raft;
    private final Metrics metrics;
    private final Audience audience;

    public StatusEndpoints(String node, RaftNode raft, Metrics metrics, Audience audience) {
        this.audience = audience;
        this.node = node;
        this.raft = raft;
        this.metrics = metrics;
    }

    public Map<String, Page> byPath() {
        return Map.of(
                "/healthz",
                () -> text(200, "ok\n"),
                "/readyz",
                this::ready,
                "/metrics",
                () -> new HttpReply(
                        200,
                        "text/plain; version=0.0.4; charset=utf-8",
                        Map.of(),
                        metrics.scrape().getBytes(StandardCharsets.UTF_8)),
                "/status",
                this::status,
                "/discovery/nodes",
                () -> json(raft.membership().peers().stream()
                        .map(peer -> ScrapeTargets.node(peer.id(), RaftMemberCalls.address(peer)))
                        .toList()),
                "/discovery/workers",
                () -> json(ScrapeTargets.workers(raft.state(), audience)),
                "/discovery/tasks",
                () -> json(ScrapeTargets.tasks(raft.state(), audience)));
    }

    private static HttpReply json(Object value) {
        return new HttpReply(
                200, "application/json", Map.of(), JsonMapper.shared().writeValueAsBytes(value));
    }

    private static HttpReply text(int status, String text) {
        return new HttpReply(status, "text/plain", Map.of(), text.getBytes(StandardCharsets.UTF_8));
    }

    /** Ready is a node that can answer a linearizable read, which takes a quorum. */
    private HttpReply ready() {
        try {
            raft.catchUp().join();
        } catch (CompletionException | LogUnavailable unavailable) {
            RaftStats stats = raft.stats();
            long behind = stats.commitIndex() - stats.appliedIndex();
            return text(
                    503,
                    behind > 0 && !stats.leader().isEmpty()
                            ? "not ready: catching up, " + behind + " entries behind\n"
                            : "not ready: there is no quorum\n");
        }
        if (raft.state().awaitsMinimumLevel()) {
            return text(503, "not ready: " + AWAITS_LEVEL + '\n');
        }
        // Restored nodes can answer reads while they wait for the other founders.
        return raft.isFounding() || raft.state().realm() == null
                ? text(503, "not ready: the installation is being founded\n")
                : text(200, "ready\n");
    }

    /** A new node waits for the others, whatever Ratis calls that. */
    private String role(RaftStats stats) {
        return raft.isFounding() ? "FOUNDING" : stats.role();
    }

    private HttpReply status() {
        ClusterState state = ClusterState.of(raft.state());
        RaftStats stats = raft.stats();
        ObjectNode page = JsonMapper.shared().createObjectNode();
        page.put("node", node);
        var members = raft.membership().peers();
        boolean member = members.stream().anyMatch(peer -> peer.id().equals(node));
        page.put("role", member ? role(stats) : "JOINING");
        page.put("leader", stats.leader());
        page.put("term", stats.term());
        page.put("commitIndex", stats.commitIndex());
        page.put("appliedIndex", stats.appliedIndex());
        page.put("snapshotIndex", stats.snapshotIndex());
        page.put("lastTerm", stats.lastTerm());
        page.put("lastIndex", stats.lastIndex());
        page.put("group", raft.membership().groupId());
        var list = page.putArray("members");
        members.forEach(peer -> list.add(peer.id() + '=' + RaftMemberCalls.address(peer)));
        page.put(
                "workers",
                state.everywhere()
                        .flatMap(there -> there.workers().values())
                        .filter(worker -> worker.connected() && !FargatePool.isProxy(worker))
                        .count());
        page.put("release", Release.OWN.name());
        page.put("level", state.level());
        page.put("knownLevel", Release.OWN.level());
        page.put("restored", state.state().restored());
        page.put("freeBytes", raft.freeBytes());
        page.set("faults", FaultCalls.list(state));
        ObjectNode tasks = page.putObject("tasks");
        List<Cluster> clusters =
                state.everywhere().flatMap(there -> there.clusters().values()).toList();
        tasks.put("RUNNING", clusters.stream().mapToInt(Cluster::running).sum());
        tasks.put("PENDING", clusters.stream().mapToInt(Cluster::pending).sum());
        return new HttpReply(200, "application/json", Map.of(), page.toString().getBytes(StandardCharsets.UTF_8));
    }
}
