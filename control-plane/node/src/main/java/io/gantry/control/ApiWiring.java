package io.gantry.control;

import io.gantry.common.acs.AcsMessage;
import io.gantry.common.wire.Authentication;
import io.gantry.common.wire.Dispatcher;
import io.gantry.common.wire.Gate;
import io.gantry.common.wire.SigV4;
import io.gantry.control.admin.OperatorAccess;
import io.gantry.control.admin.Peer;
import io.gantry.control.admin.StatusEndpoints;
import io.gantry.control.aws.Authorizer;
import io.gantry.control.aws.TransferEndpoint;
import io.gantry.control.aws.api.ApiCatalog;
import io.gantry.control.aws.api.ServiceModule;
import io.gantry.control.aws.audit.AuditArchiver;
import io.gantry.control.aws.audit.AuditLog;
import io.gantry.control.aws.auth.Callers;
import io.gantry.control.aws.blob.ContentSweeper;
import io.gantry.control.aws.gate.FaultGate;
import io.gantry.control.config.ControlPlaneConfig;
import io.gantry.control.config.ControlPlaneConfig.Auth;
import io.gantry.control.http.HttpServer;
import io.gantry.control.kernel.raft.RaftNode;
import io.gantry.control.metrics.Audience;
import io.gantry.control.metrics.WorkloadCollector;
import io.gantry.control.operator.OperatorApi;
import io.gantry.control.operator.OperatorCall;
import io.gantry.control.operator.OperatorDownload;
import io.gantry.control.services.ecs.agent.AcsEndpoint;
import io.gantry.control.services.ecs.agent.AgentSockets;
import io.gantry.control.services.ecs.agent.FaultQueryEndpoint;
import io.gantry.control.services.ecs.agent.telemetry.TcsEndpoint;
import io.gantry.control.services.ecs.api.EcsApi;
import io.gantry.control.services.ecs.api.SessionApi;
import io.gantry.control.services.ecs.api.Throttle;
import io.gantry.control.services.ecs.stream.DataChannels;
import io.gantry.control.services.ecs.stream.SessionMessenger;
import io.gantry.control.services.ecs.stream.SessionRecorder;
import io.gantry.control.services.ecs.stream.Streams;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;

/** Creates what a node serves on its API port: AWS's APIs, operator calls, sockets and pages. */
final class ApiWiring {
    private final NodeWiring node;
    private final ControlPlaneConfig config;
    private final RaftNode raft;
    private final Authentication authentication;
    private final Authorizer authorizer;
    private final AuditLog audit;
    private final ExecutorService virtualThreads;
    private final Vertx vertx;
    private final Audience audience;
    private final ConsoleWiring console;
    private final Streams streams;
    private final DataChannels channels;
    private final List<ServiceModule> modules;
    private final ApiCatalog catalog;
    private final Dispatcher dispatcher;

    ApiWiring(NodeWiring node) throws IOException {
        this.node = node;
        config = node.config;
        raft = node.raft;
        authentication = config.auth() == Auth.NONE
                ? Authentication.none()
                : SigV4.of(new Callers(raft, node.clock, Modules.principals()), node.clock, node.clock::pendingMillis);
        authorizer = new Authorizer(raft, node.clock, Modules.principals());

        virtualThreads = Executors.newVirtualThreadPerTaskExecutor();
        node.closer.on(virtualThreads::shutdownNow);
        vertx = node.security.port().newVertx();
        node.closer.on(() -> vertx.close().await());
        audience = Audience.of(config.tls().statusToken());
        node.metrics.workloads(
                new WorkloadCollector(raft::state, node.logic.ecs().telemetry(), node.clock, audience));
        console = ConsoleWiring.of(config, raft, node.context);
        var recorder = new SessionRecorder(node.context.calls(), node.clock, config.dataDirectory());
        streams = new Streams(
                vertx,
                console.forStreams(authentication),
                authorizer,
                virtualThreads,
                raft,
                new SessionMessenger(node.logic.ecs().sessions(), node.live),
                new Streams.Settings(config.node(), config.nodeUrl()),
                recorder,
                observer()::answered);
        node.logic.ecs().taskCommands().bind(streams);
        channels = new DataChannels(
                vertx, streams, raft, node.clock, config.node(), this::address, node.security.tls(), recorder);
        modules = new ArrayList<>(node.logic.modules());
        modules.add(new SessionApi(node.logic.ecs().context(), channels));
        Path auditDirectory = config.dataDirectory().resolve("audit");
        var archiver =
                new AuditArchiver(node.context, auditDirectory, config.records().auditRetention());
        modules.add(archiver);
        node.closer.on(archiver).start();
        catalog = new ApiCatalog(modules);
        audit = node.closer.on(new AuditLog(
                auditDirectory,
                config.records().auditRetention(),
                caller -> Callers.realm(raft.state(), caller),
                node.clock,
                catalog));
        node.closer.on(new ContentSweeper(node.context, modules)).start();
        dispatcher = dispatcher();
        node.context.calls().bind(dispatcher, virtualThreads, node.outbound);
    }

    HttpServer listen() throws IOException {
        var pages = new StatusEndpoints(config.node(), raft, node.metrics, audience);
        OperatorApi operators = operators();
        var site = console.site(dispatcher, operators, authorizer, audit);
        HttpServer http = node.closer.on(new HttpServer(
                vertx,
                config.listen(),
                config.self().basePort(),
                dispatcher,
                pages.byPath(),
                upgrades(),
                operators,
                site,
                Modules.transferEndpoints(
                        modules, new TransferEndpoint.Context(authentication, authorizer, dispatcher, observer())),
                () -> raft.state().awaitsMinimumLevel() ? StatusEndpoints.AWAITS_LEVEL : null,
                virtualThreads,
                config.limits().http()));
        node.closer.on(node.events::endStreams);
        node.closer.on(site.versions());
        node.closer.on(() -> node.logic.ecs().sessions().closeAll("the node is closing"));
        node.closer.on(streams);
        return http;
    }

    private Dispatcher dispatcher() {
        var ecs = new EcsApi(node.logic.ecs().context());
        return new Dispatcher(
                authentication,
                Modules.authorization(node.context, catalog),
                throttle(ecs)
                        .then(new FaultGate(
                                raft, node.commands, node.clock, node.context.random(), ecs.agentOperations())),
                catalog.apis(),
                observer());
    }

    private Gate throttle(EcsApi ecs) {
        return Throttle.of(
                config.throttling(),
                ecs.actionClasses(),
                caller -> Callers.realm(raft.state(), caller),
                node.clock,
                node.context.loops().patrol(),
                node.live,
                config.node());
    }

    private OperatorApi operators() throws IOException {
        var operatorWiring = new OperatorWiring(node, modules, catalog);
        Map<String, OperatorCall> operatorCalls = operatorWiring.calls(audience);
        operatorCalls.put("console-link", console.browsers().linkCall());
        Map<String, OperatorDownload> downloads = operatorWiring.downloads();
        downloads.put("audit", audit.download(node.context));
        return new OperatorApi(
                Callers.ofHome(authentication, raft),
                operatorCalls,
                downloads,
                audit::answered,
                new OperatorAccess(authorizer, catalog));
    }

    private Map<String, HttpServer.Upgrade> upgrades() {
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
                        node.logic.ecs().channels(),
                        node.joinCalls::nodeAddresses));
        upgrades.put(
                AcsMessage.GantryFaultMessage.QUERY_PATH,
                new FaultQueryEndpoint(
                        new AgentSockets(vertx, authentication, authorizer, virtualThreads),
                        raft,
                        node.commands,
                        node.clock));
        upgrades.put(
                "/tcs/ws",
                new TcsEndpoint(
                        vertx,
                        authentication,
                        authorizer,
                        virtualThreads,
                        raft,
                        node.logic.ecs().telemetry()));
        return upgrades;
    }

    private Dispatcher.Observer observer() {
        return new Dispatcher.Observer() {
            @Override
            public void answered(String service, String operation, String code, long nanos) {
                node.metrics.answered(service, operation, code, nanos);
            }

            @Override
            public void answered(Dispatcher.Answered call) {
                audit.answered(call);
            }
        };
    }

    /** Where the API of a member is served; null if there is no such member. */
    private @Nullable String address(String id) {
        return node.members().stream()
                .filter(peer -> peer.id().equals(id))
                .findFirst()
                .map(Peer::address)
                .orElse(null);
    }
}
