package io.gantry.control.status;

import io.gantry.common.acs.AcsJson;
import io.gantry.common.doctor.CheckReport;
import io.gantry.common.doctor.ClockSkew;
import io.gantry.common.wire.Identity;
import io.gantry.control.admin.Peer;
import io.gantry.control.admin.PeerClient;
import io.gantry.control.aws.core.WorkerKey;
import io.gantry.control.doctor.Findings;
import io.gantry.control.doctor.Machine;
import io.gantry.control.kernel.log.NodeClock;
import io.gantry.control.kernel.log.Replica;
import io.gantry.control.operator.OperatorCall;
import io.gantry.control.peer.PeerCalls;
import io.gantry.control.services.ecs.agent.telemetry.WorkerReports;
import io.gantry.control.services.ecs.agent.telemetry.WorkerReports.Received;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.FargatePool;
import java.io.IOException;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The operator calls that collect the findings of the host checks from all nodes. */
public final class FindingCalls {
    private static final String PEER_CALL = "node-findings";
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /** Bounds the work that callers can cause: each worker's key may ask. */
    private static final Duration MAX_AGE = Duration.ofSeconds(2);

    private record NodeAnswer(long nowMillis, CheckReport own, List<Received> workers) {}

    private record Collected(CompletableFuture<Findings> findings, long atNanos) {}

    private final String self;
    private final Replica replica;
    private final PeerCalls peers;
    private final NodeProbes probes;
    private final WorkerReports workers;
    private final NodeClock clock;
    private @Nullable Collected collected;

    public FindingCalls(
            String self, Replica replica, PeerCalls peers, NodeProbes probes, WorkerReports workers, NodeClock clock) {
        this.self = self;
        this.replica = replica;
        this.peers = peers;
        this.probes = probes;
        this.workers = workers;
        this.clock = clock;
    }

    /** {@code findings} takes an optional {@code machine}: the id of a node or container instance. */
    public Map<String, OperatorCall> byName() {
        return Map.of(
                "findings",
                request -> about(request.path("machine").asString(null)),
                "own-findings",
                new OwnFindings(),
                PEER_CALL,
                peers.restrictCall(_ -> AcsJson.mapper().valueToTree(ownAnswer())));
    }

    /** The findings about the worker whose key signs the call; none for any other key. */
    private final class OwnFindings implements OperatorCall {
        @Override
        public JsonNode answer(JsonNode request) {
            return answer(request, Identity.ANONYMOUS);
        }

        @Override
        public JsonNode answer(JsonNode request, Identity caller) {
            WorkerKey key = replica.state().get(WorkerKey.TABLE, caller.accessKey());
            if (key == null || key.instance() == null) {
                return json(new Findings(List.of()), null);
            }
            String id = key.instance().toString();
            var instance = key.instance();
            boolean connected = replica.state()
                    .everywhere()
                    .map(region -> ClusterState.of(region).workers().get(instance))
                    .anyMatch(row -> row != null && row.connected());
            return connected ? about(id) : json(new Findings(List.of(Machine.disconnected(id))), id);
        }
    }

    private JsonNode about(@Nullable String machine) {
        return json(recent().join(), machine);
    }

    private JsonNode json(Findings findings, @Nullable String machine) {
        return JsonMapper.shared().valueToTree(findings.about(machine, clock.nowMillis()));
    }

    private synchronized CompletableFuture<Findings> recent() {
        long now = clock.nanoTime();
        if (collected == null || now - collected.atNanos() > MAX_AGE.toNanos()) {
            collected = new Collected(CompletableFuture.supplyAsync(this::collect, Thread::startVirtualThread), now);
        }
        return collected.findings();
    }

    private NodeAnswer ownAnswer() {
        return new NodeAnswer(clock.machine().nowMillis(), probes.report(), workers.all());
    }

    private Findings collect() {
        long askedMillis = clock.nowMillis();
        var requests = new HashMap<String, CompletableFuture<byte[]>>();
        for (Peer peer : peers.others()) {
            requests.put(peer.id(), peers.post(peer, PEER_CALL, Map.of(), TIMEOUT, BodyHandlers.ofByteArray()));
        }
        var answers = new HashMap<>(Map.of(self, ownAnswer()));
        requests.forEach((node, request) -> answers.compute(node, (_, _) -> await(request)));
        var machines = new ArrayList<Machine>();
        var reports = new HashMap<String, Received>();
        long answeredMillis = clock.nowMillis();
        answers.forEach((_, answer) -> {
            // A worker that has moved leaves an older report at its previous node.
            for (Received each : answer.workers()) {
                reports.merge(each.worker(), each, (one, other) -> one.ageMillis() <= other.ageMillis() ? one : other);
            }
        });
        for (Peer peer : peers.members()) {
            NodeAnswer answer = answers.get(peer.id());
            machines.add(Machine.node(
                    peer.id(),
                    peer.host(),
                    peer.basePort(),
                    answer == null ? CheckReport.EMPTY : answer.own(),
                    answer == null ? List.of() : ClockSkew.ofNode(askedMillis, answer.nowMillis(), answeredMillis)));
        }
        addWorkers(reports, machines);
        return new Findings(machines);
    }

    private void addWorkers(Map<String, Received> reports, List<Machine> machines) {
        replica.state()
                .everywhere()
                .flatMap(region -> ClusterState.of(region).workers().values())
                .filter(row -> row.connected() && !FargatePool.isProxy(row))
                .forEach(row -> {
                    Received received = reports.get(row.id().toString());
                    if (received != null) {
                        machines.add(Machine.worker(replica.state(), row, received.report()));
                    }
                });
    }

    private static @Nullable NodeAnswer await(CompletableFuture<byte[]> request) {
        try {
            return AcsJson.mapper().readValue(PeerClient.await(request, TIMEOUT), NodeAnswer.class);
        } catch (IOException down) {
            return null;
        }
    }
}
