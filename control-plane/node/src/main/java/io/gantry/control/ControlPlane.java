package io.gantry.control;

import io.gantry.common.io.Closer;
import io.gantry.common.model.IdSource;
import io.gantry.common.time.Clock;
import io.gantry.common.time.LoopThread;
import io.gantry.common.time.Waiting;
import io.gantry.common.wire.Api;
import io.gantry.common.wire.Authentication;
import io.gantry.common.wire.Dispatcher;
import io.gantry.common.wire.SigV4;
import io.gantry.control.NodeLogic.Choices;
import io.gantry.control.admin.JoinCalls;
import io.gantry.control.admin.NodeGauges;
import io.gantry.control.admin.OperatorAccess;
import io.gantry.control.admin.Peer;
import io.gantry.control.admin.PeerClient;
import io.gantry.control.admin.StatusEndpoints;
import io.gantry.control.aws.Authorizer;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.TransferEndpoint;
import io.gantry.control.aws.audit.AuditLog;
import io.gantry.control.aws.auth.Callers;
import io.gantry.control.aws.blob.ContentSweeper;
import io.gantry.control.aws.gate.FaultGate;
import io.gantry.control.aws.metric.Prometheus;
import io.gantry.control.config.ControlPlaneConfig;
import io.gantry.control.config.ControlPlaneConfig.Auth;
import io.gantry.control.config.PrometheusConfig;
import io.gantry.control.events.EventLog;
import io.gantry.control.http.HttpServer;
import io.gantry.control.http.OutboundClient;
import io.gantry.control.kernel.budget.StateBudget;
import io.gantry.control.kernel.log.Replica;
import io.gantry.control.kernel.raft.RaftConfig;
import io.gantry.control.kernel.raft.RaftNode;
import io.gantry.control.kernel.raft.codec.Release;
import io.gantry.control.kernel.state.InstallationIdentity;
import io.gantry.control.kernel.tls.NodeTls;
import io.gantry.control.live.HazelcastLiveStore;
import io.gantry.control.machines.ProgramProvider;
import io.gantry.control.metrics.Audience;
import io.gantry.control.metrics.HeadroomReport;
import io.gantry.control.metrics.Metrics;
import io.gantry.control.metrics.WorkloadCollector;
import io.gantry.control.operator.OperatorApi;
import io.gantry.control.operator.OperatorCall;
import io.gantry.control.operator.OperatorDownload;
import io.gantry.control.peer.KeyReplication;
import io.gantry.control.peer.PeerCalls;
import io.gantry.control.security.ApiSecurity;
import io.gantry.control.security.NodeTlsLoader;
import io.gantry.control.security.RootCredentials;
import io.gantry.control.security.RootKeyPublisher;
import io.gantry.control.services.ecs.EcsModule;
import io.gantry.control.services.ecs.agent.AcsEndpoint;
import io.gantry.control.services.ecs.agent.Sessions;
import io.gantry.control.services.ecs.agent.TcsEndpoint;
import io.gantry.control.services.ecs.api.Throttle;
import io.gantry.control.services.ecs.api.common.Endpoints;
import io.gantry.control.services.ecs.api.task.SessionApi;
import io.gantry.control.services.ecs.controller.HookTargets;
import io.gantry.control.services.ecs.controller.HttpWebhooks;
import io.gantry.control.services.ecs.core.gate.ActionClass;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.stream.DataChannels;
import io.gantry.control.services.ecs.stream.SessionMessenger;
import io.gantry.control.services.ecs.stream.Streams;
import io.gantry.control.services.logs.controller.LogMaintenance;
import io.gantry.control.services.logs.core.LogsState;
import io.gantry.control.startup.FreePorts;
import io.gantry.control.startup.GroupDiscovery;
import io.gantry.control.startup.LiveMembers;
import io.gantry.control.startup.NodeStorage;
import io.gantry.control.status.FindingCalls;
import io.gantry.control.status.HeadroomCalls;
import io.gantry.control.status.NodeHeadroom;
import io.gantry.control.status.NodeProbes;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A running control-plane node: everything is wired here, top to bottom. */
public final class ControlPlane implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(ControlPlane.class);

    private static final int METRICS_FLUSH_SECONDS = 2;

    private final Closer closer;
    private final RaftNode raft;
    private final HttpServer http;

    private ControlPlane(Closer closer, RaftNode raft, HttpServer http) {
        this.closer = closer;
        this.raft = raft;
        this.http = http;
    }

    /**
     * Starts a node. It serves at once, and answers that there is no quorum until it has found one.
     *
     * @throws IOException that says what to do, if a port is taken or a directory unusable
     */
    public static ControlPlane start(ControlPlaneConfig config) throws IOException {
        var closer = new Closer();
        FreePorts.check(config);
        try {
            return wire(config, closer);
        } catch (IOException | RuntimeException failed) {
            closer.close();
            throw failed;
        }
    }

    private static ControlPlane wire(ControlPlaneConfig config, Closer closer) throws IOException {
        Clock clock = Clock.system();
        RandomGenerator random = new SecureRandom();
        var ids = new IdSource(clock, random);
        Peer self = config.self();

        NodeTls tls = NodeTlsLoader.load(config, clock);
        var security = ApiSecurity.start(config.tls(), tls, closer);
        UUID joins =
                new GroupDiscovery(config, security)
                        .group(RaftNode.groupOf(config.dataDirectory()));
        // Closed after the log, so that it has seen all that was applied.
        var events = closer.on(new EventLog(clock));

        RaftNode raft = closer.on(RaftNode.start(raftConfig(config, joins), events.witness(), tls));
        Supplier<List<Peer>> members = () -> Peer.allOf(raft.membership());
        HazelcastLiveStore live =
                closer.on(
                        HazelcastLiveStore.of(
                                "gantry",
                                self.host(),
                                self.livePort(),
                                LiveMembers.of(config, members.get()),
                                tls));
        raft.addMembersListener(
                peers ->
                        live.members(
                                LiveMembers.of(config, peers.stream().map(Peer::of).toList())));
        RootKeyPublisher.start(raft, new RootCredentials(config.rootCredentials()));

        LoopThread leaderLoop = closer.on(new LoopThread("leader"));
        LoopThread patrolLoop = closer.on(new LoopThread("patrol"));
        LoopThread sessionLoop = closer.on(new LoopThread("sessions"));
        var metrics = new Metrics();
        var commands =
                new StateBudget(
                        metrics.metered(raft, clock),
                        raft::state,
                        config.limits().stateBudgetBytes(),
                        Set.of(LogsState.STREAMS.name(), LogsState.SEGMENTS.name(), "logs.usage"));
        closer.on(commands.startMeasuring());
        var outbound = closer.on(new OutboundClient(config.limits().outbound(), () -> ports(raft)));
        var credentials = new RootCredentials(config.rootCredentials());
        var peerClient = closer.on(new PeerClient(tls, config.tls().statusToken()));
        var peerCalls = new PeerCalls(raft, members, config.node(), peerClient);
        NodeStorage storage = NodeStorage.open(config, peerCalls, closer);
        var keys = closer.on(new KeyReplication(raft, peerCalls, config.dataDirectory()));
        var context =
                new NodeContext(
                        config.node(),
                        commands,
                        raft,
                        live,
                        clock,
                        ids,
                        random,
                        new NodeContext.Loops(leaderLoop, patrolLoop, sessionLoop),
                        Waiting.BLOCKING,
                        storage.storage(),
                        keys.keyring());
        // The operator chose this address, so the rules for users' addresses do not apply.
        var prometheus = closer.on(new OutboundClient(PrometheusConfig.OUTBOUND, List::of));
        context.metrics()
                .bind(
                        new Prometheus(
                                config.prometheus().url(),
                                config.prometheus().accounts(),
                                prometheus::post));
        closer.on(new LogMaintenance(context)).start();
        var joinCalls =
                new JoinCalls(
                        raft,
                        commands,
                        raft.membership(),
                        tls,
                        config.tls().statusToken(),
                        clock,
                        random);
        NodeLogic logic =
                NodeLogic.start(
                        context,
                        raft.clock(),
                        raft::commonLevel,
                        new Choices(
                                () ->
                                        new InstallationIdentity(
                                                config.region(),
                                                config.account(),
                                                credentials.readOrGenerate()),
                                config.policy(),
                                new EcsModule.Settings(
                                        endpoints(config.publicUrl()),
                                        new HttpWebhooks(outbound),
                                        new HookTargets(config.functions()),
                                        config.iam() == ControlPlaneConfig.Iam.STRICT,
                                        ProgramProvider.of(config.machines(), joinCalls)),
                                address -> outbound.get(address, Duration.ofSeconds(5)),
                                tls,
                                config.dnsDomain(),
                                config.scalingTiming()));
        Sessions sessions = logic.ecs().sessions();

        metrics.state(() -> ClusterState.of(raft.state()));
        metrics.gauges(NodeGauges.of(raft, sessions, live, context.storage()));
        Authentication authentication = authentication(config, raft, clock);
        var authorizer = new Authorizer(raft, clock, Modules.principals());
        AuditLog audit =
                closer.on(
                        new AuditLog(
                                config.dataDirectory().resolve("audit"),
                                config.records().auditRetention(),
                                caller -> Callers.realm(raft.state(), caller),
                                clock));
        ExecutorService virtualThreads = Executors.newVirtualThreadPerTaskExecutor();
        closer.on(virtualThreads::shutdownNow);
        Vertx vertx = security.port().newVertx();
        closer.on(() -> vertx.close().await());
        Audience audience = Audience.of(config.tls().statusToken());
        metrics.workloads(
                new WorkloadCollector(raft::state, logic.ecs().telemetry(), clock, audience));
        var pages = new StatusEndpoints(config.node(), raft, metrics, audience);
        var console = ConsoleWiring.of(config, raft, context);
        var streams =
                new Streams(
                        vertx,
                        console.forStreams(authentication),
                        authorizer,
                        virtualThreads,
                        raft,
                        new SessionMessenger(sessions, live),
                        new Streams.Settings(config.node(), config.nodeUrl()));
        var channels =
                new DataChannels(
                        vertx, streams, raft, clock, config.node(), id -> address(raft, id), tls);
        var modules = new ArrayList<>(logic.modules());
        modules.add(new SessionApi(logic.ecs().context(), channels));
        closer.on(new ContentSweeper(context, modules)).start();
        List<Api> apis = Modules.apis(modules);
        var dispatcher =
                new Dispatcher(
                        authentication,
                        Modules.authorization(context, modules),
                        Throttle.of(
                                        config.throttling(),
                                        caller -> Callers.realm(raft.state(), caller),
                                        clock,
                                        patrolLoop,
                                        live,
                                        config.node())
                                .then(
                                        new FaultGate(
                                                raft,
                                                commands,
                                                clock,
                                                random,
                                                ActionClass.AGENT_MODIFY.operations())),
                        apis,
                        observer(metrics, audit));
        context.calls().bind(dispatcher, virtualThreads, outbound::post);
        var operatorWiring = new OperatorWiring(config, raft, context, peerCalls, modules);
        Map<String, OperatorCall> operatorCalls = operatorWiring.calls(peerClient, security, keys);
        operatorCalls.putAll(joinCalls.byName());
        var headroom =
                new HeadroomReport(
                        context, modules, new NodeHeadroom(config, commands, security, clock));
        metrics.headroom(headroom, audience);
        operatorCalls.putAll(new HeadroomCalls(headroom, peerCalls).byName());
        var probes = new NodeProbes(members, raft::state, closer.on(new LoopThread("probes")));
        operatorCalls.putAll(
                new FindingCalls(
                                config.node(),
                                raft,
                                peerCalls,
                                probes,
                                logic.ecs().telemetry().reports(),
                                clock)
                        .byName());
        operatorCalls.put("console-link", console.browsers().linkCall());
        Map<String, HttpServer.Upgrade> upgrades = new HashMap<>(streams.upgrades());
        upgrades.putAll(channels.upgrades());
        upgrades.putAll(ConsoleWiring.upgrades(streams));
        upgrades.put(
                "/acs/ws",
                new AcsEndpoint(
                        vertx,
                        authentication,
                        authorizer,
                        virtualThreads,
                        logic.ecs().channels(),
                        joinCalls::nodeAddresses));
        upgrades.put(
                "/tcs/ws",
                new TcsEndpoint(
                        vertx,
                        authentication,
                        authorizer,
                        virtualThreads,
                        raft,
                        logic.ecs().telemetry()));
        Map<String, OperatorDownload> downloads = operatorWiring.downloads(events, metrics, closer);
        downloads.putAll(storage.downloads());
        downloads.put("audit", audit.download());
        var operators =
                new OperatorApi(
                        Callers.ofHome(authentication, raft),
                        operatorCalls,
                        downloads,
                        audit::answered,
                        new OperatorAccess(authorizer, Modules.permissions(modules)));
        var site = console.site(dispatcher, operators, authorizer, audit);
        HttpServer http =
                closer.on(
                        new HttpServer(
                                vertx,
                                config.listen(),
                                self.basePort(),
                                dispatcher,
                                pages.byPath(),
                                upgrades,
                                operators,
                                site,
                                Modules.transferEndpoints(
                                        modules,
                                        new TransferEndpoint.Context(
                                                authentication,
                                                authorizer,
                                                dispatcher,
                                                observer(metrics, audit))),
                                virtualThreads,
                                config.limits().http()));
        closer.on(events::endStreams);
        closer.on(site.versions());
        closer.on(() -> sessions.closeAll("the node is closing"));
        closer.on(streams);
        // First of all: until the listener closes, requests are served as by any follower.
        closer.on(raft.handover()::leave);
        // Before that, while the other nodes can still copy blobs from this one.
        closer.on(() -> context.metrics().flush().get(METRICS_FLUSH_SECONDS, TimeUnit.SECONDS));
        // Only now, as requests do without it.
        live.join();
        log.atInfo()
                .addKeyValue("node", config.node())
                .addKeyValue("url", config.publicUrl())
                .log("control-plane node serves");
        return new ControlPlane(closer, raft, http);
    }

    private static Dispatcher.Observer observer(Metrics metrics, AuditLog audit) {
        return new Dispatcher.Observer() {
            @Override
            public void answered(String service, String operation, String code, long nanos) {
                metrics.answered(service, operation, code, nanos);
            }

            @Override
            public void answered(Dispatcher.Answered call) {
                audit.answered(call);
            }
        };
    }

    /** The API, Raft and live-store ports of all members. */
    private static List<InetSocketAddress> ports(RaftNode raft) {
        return raft.membership().peers().stream()
                .flatMap(
                        peer ->
                                IntStream.rangeClosed(peer.port() - 1, peer.port() + 1)
                                        .mapToObj(
                                                port ->
                                                        InetSocketAddress.createUnresolved(
                                                                peer.host(), port)))
                .toList();
    }

    /** Where the API of a member is served; null if there is no such member. */
    private static @Nullable String address(RaftNode raft, String id) {
        return raft.membership().peers().stream()
                .filter(peer -> peer.id().equals(id))
                .findFirst()
                .map(peer -> peer.host() + ':' + (peer.port() - 1))
                .orElse(null);
    }

    private static RaftConfig raftConfig(ControlPlaneConfig config, @Nullable UUID joins) {

        return new RaftConfig(
                config.node(),
                config.peers().stream().map(Peer::raft).toList(),
                config.listen(),
                config.dataDirectory(),
                config.raftTiming(),
                RaftConfig.Limits.USUAL.withFreeBytes(config.minFreeSpace()),
                Clock.system(),
                joins,
                Release.OWN);
    }

    private static Authentication authentication(
            ControlPlaneConfig config, Replica replica, Clock clock) {
        return config.auth() == Auth.NONE
                ? Authentication.none()
                : SigV4.of(new Callers(replica, clock, Modules.principals()), clock);
    }

    private static Endpoints endpoints(String publicUrl) {
        String base = publicUrl.endsWith("/") ? publicUrl : publicUrl + '/';
        return new Endpoints() {
            @Override
            public String agents() {
                return base + "acs/";
            }

            @Override
            public String telemetry() {
                return base + "tcs/";
            }
        };
    }

    /** Completes with the cause if this node can no longer follow the log; then close it. */
    public CompletableFuture<Throwable> failure() {
        return raft.failure();
    }

    /**
     * Completes with a sentence once this node was removed from the control plane; then close it.
     */
    public CompletableFuture<String> removed() {
        return raft.removed();
    }

    /** The port on which the API is served. */
    public int port() {
        return http.port();
    }

    /** Stops serving, lets the agents go elsewhere and leaves the group cleanly. */
    @Override
    public void close() {
        long begun = System.nanoTime();
        closer.close();
        log.atInfo()
                .addKeyValue("millis", Duration.ofNanos(System.nanoTime() - begun).toMillis())
                .log("control-plane node stopped");
    }
}
