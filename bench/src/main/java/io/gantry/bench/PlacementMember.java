package io.gantry.bench;

import io.gantry.common.model.IdSource;
import io.gantry.common.model.WorkerId;
import io.gantry.common.time.Clock;
import io.gantry.common.time.LoopThread;
import io.gantry.common.time.Waiting;
import io.gantry.control.NodeLogic;
import io.gantry.control.NodeLogic.Choices;
import io.gantry.control.aws.NodeCalls;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.crypto.Keyring;
import io.gantry.control.aws.metric.NodeMetrics;
import io.gantry.control.http.OutboundClient;
import io.gantry.control.http.OutboundPolicy;
import io.gantry.control.kernel.raft.RaftConfig;
import io.gantry.control.kernel.raft.RaftNode;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.InstallationIdentity;
import io.gantry.control.kernel.state.Policy;
import io.gantry.control.live.HazelcastLiveStore;
import io.gantry.control.services.ecs.EcsModule;
import io.gantry.control.services.ecs.agent.telemetry.Telemetry;
import io.gantry.control.services.ecs.api.common.Endpoints;
import io.gantry.control.services.ecs.controller.HookTargets;
import io.gantry.control.services.ecs.controller.HttpWebhooks;
import io.gantry.control.services.ecs.core.state.ClusterState;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * One process of {@link PlacementBench}: a node of the control plane with everything that it does by itself, and agents
 * in the same process, so that no socket is between the two.
 */
final class PlacementMember {
    /** That a node listens on: its log and its live store. */
    static final int PORTS = 2;

    static final InstallationIdentity REALM =
            new InstallationIdentity("us-east-1", "000000000000", new InstallationIdentity.AccessKey("AKIA", "secret"));

    private final RandomGenerator random = new SecureRandom();
    private final IdSource ids = new IdSource(Clock.system(), random);
    private final RaftNode node;
    private final Agents agents;
    private final Telemetry telemetry;
    private final NodeMetrics metrics;
    private @Nullable Reports reports;

    private PlacementMember(RaftNode node, Agents agents, Telemetry telemetry, NodeMetrics metrics) {
        this.telemetry = telemetry;
        this.metrics = metrics;
        this.node = node;
        this.agents = agents;
    }

    /** Arguments: directory, id, and the port of the first node. */
    public static void main(String[] arguments) throws Exception {
        String id = arguments[1];
        int first = Integer.parseInt(arguments[2]);
        List<String> live = RaftMember.peers(first + RaftGroup.NODES).stream()
                .map(peer -> peer.host() + ':' + peer.port())
                .toList();
        int own = first + RaftGroup.NODES + Integer.parseInt(id.substring(1));
        var config = RaftConfig.of(id, RaftMember.peers(first), Path.of(arguments[0]));
        try (RaftNode node = RaftNode.start(config);
                var store = HazelcastLiveStore.of("benchmark", "127.0.0.1", own, live);
                var leader = new LoopThread("leader");
                var patrol = new LoopThread("patrol");
                var sessions = new LoopThread("sessions");
                var outbound = new OutboundClient(OutboundPolicy.DEFAULT, OutboundClient.Installation.NONE)) {
            var webhooks = new HttpWebhooks(outbound, new NodeCalls());
            store.join();
            var random = new SecureRandom();
            var context = new NodeContext(
                    id,
                    node,
                    node,
                    store,
                    Clock.system(),
                    new IdSource(Clock.system(), random),
                    random,
                    new NodeContext.Loops(leader, patrol, sessions),
                    Waiting.BLOCKING,
                    NodeContext.Storage.inMemory(),
                    Keyring.inMemory());
            var ecs = new EcsModule.Settings(new Nowhere(), webhooks, new HookTargets(Map.of()));
            var logic = NodeLogic.start(
                    context, node.clock(), node::commonLevel, new Choices(() -> REALM, Policy.DEFAULT, ecs));
            try (var agents = new Agents(logic.ecs().channels())) {
                Child.serve(new PlacementMember(node, agents, logic.ecs().telemetry(), context.metrics())::answer);
            }
        }
    }

    /** Nobody is sent there: the agents are here. */
    private record Nowhere() implements Endpoints {
        @Override
        public String agents() {
            return "http://127.0.0.1/acs/";
        }

        @Override
        public String telemetry() {
            return "http://127.0.0.1/tcs/";
        }
    }

    private String answer(List<String> words) throws Exception {
        return switch (words.getFirst()) {
            case "leads" -> String.valueOf(node.role().leading() && node.state().realm() != null);
            case "machines" -> machines(number(words, 1), new Fleet(ids, number(words, 2)));
            case "connect" -> connect(number(words, 1), number(words, 2));
            case "alone" ->
                String.valueOf(new Scheduler(ids, random)
                        .perSecond(ClusterState.of(node.state()), number(words, 1), number(words, 2)));
            case "begin" -> begin(number(words, 1), number(words, 2), number(words, 3));
            case "encode" -> {
                node.catchUp().get();
                reports = new Reports(ClusterState.of(node.state()), number(words, 1), number(words, 2));
                yield "done";
            }
            case "report" -> String.valueOf(Objects.requireNonNull(reports).cores(telemetry, number(words, 1)));
            case "sequence" -> String.valueOf(node.state().sequence());
            case "sampled" -> String.valueOf(Reports.sampledTasks(metrics));
            case "acknowledged" -> String.valueOf(agents.acknowledged());
            default -> throw new IllegalArgumentException(words.toString());
        };
    }

    private static int number(List<String> words, int at) {
        return Integer.parseInt(words.get(at));
    }

    private String machines(int count, Fleet fleet) throws Exception {
        for (Command command : Fleet.cluster()) {
            node.submit(command).get();
        }
        var registered = new ArrayList<Future<?>>();
        for (int i = 0; i < count; i++) {
            registered.add(node.submit(fleet.machine(i)));
        }
        return finished(registered);
    }

    private static String finished(List<Future<?>> all) throws Exception {
        for (Future<?> each : all) {
            each.get();
        }
        return "done";
    }

    /** Connects the agents of every so many machines to this node, from the given one on. */
    private String connect(int from, int step) throws Exception {
        node.catchUp().get();
        var workers = new ArrayList<WorkerId>();
        ClusterState.of(node.state()).workers().forEach((id, worker) -> workers.add(id));
        var connected = new ArrayList<Future<?>>();
        for (int i = from; i < workers.size(); i += step) {
            connected.add(agents.connect(workers.get(i)));
        }
        return finished(connected);
    }

    private String begin(int first, int end, int tasks) {
        var fleet = new Fleet(ids, 1);
        var begun = new ArrayList<CompletableFuture<?>>();
        for (int i = first; i < end; i++) {
            begun.add(node.submit(fleet.begin(Fleet.job(i), tasks)));
        }
        return String.valueOf(begun.size());
    }
}
