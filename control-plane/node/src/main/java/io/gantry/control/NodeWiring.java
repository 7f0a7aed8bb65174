package io.gantry.control;

import io.gantry.common.io.Closer;
import io.gantry.common.model.IdSource;
import io.gantry.common.time.Clock;
import io.gantry.common.time.LoopThread;
import io.gantry.common.time.Waiting;
import io.gantry.control.NodeLogic.Choices;
import io.gantry.control.admin.JoinCalls;
import io.gantry.control.admin.NodeGauges;
import io.gantry.control.admin.Peer;
import io.gantry.control.admin.PeerClient;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.core.AuditSegments;
import io.gantry.control.aws.metric.Prometheus;
import io.gantry.control.config.ControlPlaneConfig;
import io.gantry.control.config.JoinSettings;
import io.gantry.control.config.PrometheusConfig;
import io.gantry.control.events.EventLog;
import io.gantry.control.http.OutboundClient;
import io.gantry.control.http.OwnAddresses;
import io.gantry.control.kernel.budget.StateBudget;
import io.gantry.control.kernel.log.NodeClock;
import io.gantry.control.kernel.raft.RaftConfig;
import io.gantry.control.kernel.raft.RaftNode;
import io.gantry.control.kernel.raft.codec.Release;
import io.gantry.control.kernel.state.InstallationIdentity;
import io.gantry.control.kernel.tls.NodeTls;
import io.gantry.control.live.HazelcastLiveStore;
import io.gantry.control.machines.ProgramProvider;
import io.gantry.control.metrics.Metrics;
import io.gantry.control.peer.KeyReplication;
import io.gantry.control.peer.PeerCalls;
import io.gantry.control.peer.ServicePeers;
import io.gantry.control.security.ApiSecurity;
import io.gantry.control.security.NodeTlsLoader;
import io.gantry.control.security.RootCredentials;
import io.gantry.control.security.RootKeyPublisher;
import io.gantry.control.services.ecs.EcsModule;
import io.gantry.control.services.ecs.api.common.Endpoints;
import io.gantry.control.services.ecs.controller.HookTargets;
import io.gantry.control.services.ecs.controller.HttpWebhooks;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.logs.controller.LogMaintenance;
import io.gantry.control.services.logs.core.LogsState;
import io.gantry.control.startup.GroupDiscovery;
import io.gantry.control.startup.LiveStoreAddresses;
import io.gantry.control.startup.NodeStorage;
import io.gantry.control.startup.PublicEndpointProbe;
import java.io.IOException;
import java.net.URI;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Starts what is behind a node's API: the log, the live store, storage and the services. */
final class NodeWiring {
    final NodeClock clock;
    final ControlPlaneConfig config;
    final Closer closer;
    final ApiSecurity security;
    final EventLog events;
    final RaftNode raft;
    final HazelcastLiveStore live;
    final Metrics metrics;
    final StateBudget commands;
    final OutboundClient outbound;
    final PeerClient peerClient;
    final PeerCalls peerCalls;
    final NodeStorage storage;
    final KeyReplication keys;
    final NodeContext context;
    final JoinCalls joinCalls;
    final NodeLogic logic;

    NodeWiring(ControlPlaneConfig config, Closer closer) throws IOException {
        this.config = config;
        this.closer = closer;
        RandomGenerator random = new SecureRandom();

        NodeTls tls = NodeTlsLoader.load(config, Clock.system());
        security = ApiSecurity.start(config.tls(), tls, closer);
        UUID joins = new GroupDiscovery(config, security).group(RaftNode.groupOf(config.dataDirectory()));
        // Closed after the log, so that it has seen all that was applied.
        events = closer.on(new EventLog());

        raft = closer.on(RaftNode.start(raftConfig(joins), events.witness(), tls));
        clock = raft.clock().node();
        live = startLiveStore(tls);
        RootKeyPublisher.start(raft, new RootCredentials(config.rootCredentials()));

        LoopThread leaderLoop = closer.on(new LoopThread("leader"));
        LoopThread patrolLoop = closer.on(new LoopThread("patrol"));
        LoopThread sessionLoop = closer.on(new LoopThread("sessions"));
        metrics = new Metrics();
        commands = new StateBudget(
                metrics.metered(raft, clock),
                raft::state,
                config.limits().stateBudgetBytes(),
                Set.of(
                        LogsState.STREAMS.name(),
                        LogsState.SEGMENTS.name(),
                        "logs.usage",
                        AuditSegments.SEGMENTS.name()));
        closer.on(commands.startMeasuring());
        outbound = closer.on(new OutboundClient(
                config.limits().outbound(), addresses(config.functions().values())));
        peerClient = closer.on(new PeerClient(tls, config.tls().statusToken()));
        peerCalls = new PeerCalls(raft, this::members, config.node(), peerClient, clock);
        storage = NodeStorage.open(config, peerCalls, closer);
        keys = closer.on(new KeyReplication(raft, peerCalls, config.dataDirectory()));
        context = new NodeContext(
                        config.node(),
                        commands,
                        raft,
                        live,
                        clock,
                        new IdSource(clock, random),
                        random,
                        new NodeContext.Loops(leaderLoop, patrolLoop, sessionLoop),
                        Waiting.BLOCKING,
                        storage.storage(),
                        keys.keyring())
                .withStrictRoles(config.iam() == ControlPlaneConfig.Iam.STRICT);
        bindPrometheus();
        context.calls().bind(new ServicePeers(peerCalls));
        closer.on(new LogMaintenance(context)).start();
        joinCalls = new JoinCalls(
                raft,
                commands,
                raft.membership(),
                tls,
                config.tls().statusToken(),
                JoinSettings.of(config),
                clock,
                random);
        logic = NodeLogic.start(context, raft.clock(), raft::commonLevel, choices());
        if (!config.publicUrl().equals(config.self().url())) {
            var _ = closer.on(
                    new PublicEndpointProbe(config.publicUrl(), logic.ecs().sessions()::publish));
        }
        metrics.state(() -> ClusterState.of(raft.state()));
        metrics.gauges(NodeGauges.of(raft, logic.ecs().sessions(), live, context.storage()));
    }

    List<Peer> members() {
        return Peer.allOf(raft.membership());
    }

    private HazelcastLiveStore startLiveStore(NodeTls tls) {
        Peer self = config.self();
        List<String> addresses = LiveStoreAddresses.of(config, members());
        var store = HazelcastLiveStore.of("gantry", self.host(), self.livePort(), addresses, tls);
        raft.addMembersListener(peers -> store.members(
                LiveStoreAddresses.of(config, peers.stream().map(Peer::of).toList())));
        return closer.on(store);
    }

    private void bindPrometheus() {
        // The operator chose this address, so the rules for users' addresses do not apply.
        var prometheus = closer.on(new OutboundClient(PrometheusConfig.OUTBOUND, new OutboundClient.Installation() {
            @Override
            public boolean isOfOperator(String account, URI target) {
                return true;
            }
        }));
        context.metrics()
                .bind(new Prometheus(
                        config.prometheus().url(), config.prometheus().accounts(), prometheus));
    }

    private Choices choices() {
        var credentials = new RootCredentials(config.rootCredentials());
        // Unauthenticated callers cause these calls, so they must not use the shares of accounts.
        var identityProviders = closer.on(new OutboundClient(config.limits().outbound(), addresses(List.of())));
        return new Choices(
                () -> new InstallationIdentity(config.region(), config.account(), credentials.readOrGenerate()),
                config.policy(),
                new EcsModule.Settings(
                        endpoints(config.publicUrl()),
                        new HttpWebhooks(outbound, context.calls()),
                        new HookTargets(config.functions()),
                        ProgramProvider.of(config.machines(), joinCalls)),
                address -> identityProviders.get(address, Duration.ofSeconds(5)),
                security.tls(),
                config.dnsDomain(),
                config.scalingTiming(),
                config.skippedTypes(),
                config.engines(),
                config.acme());
    }

    private InstallationAddresses addresses(Collection<URI> configured) {
        return new InstallationAddresses(this::members, raft::state, Set.copyOf(configured));
    }

    private RaftConfig raftConfig(@Nullable UUID joins) {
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

    private Endpoints endpoints(String publicUrl) {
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

            @Override
            public boolean mayHaveNode(String address) {
                return new OwnAddresses(InstallationAddresses.ports(members()), Set.of(), Set.of())
                        .mayHaveNode(address);
            }
        };
    }
}
