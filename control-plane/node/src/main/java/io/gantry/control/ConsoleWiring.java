package io.gantry.control;

import io.gantry.common.check.Check;
import io.gantry.common.time.Clock;
import io.gantry.common.wire.Authentication;
import io.gantry.common.wire.Dispatcher;
import io.gantry.control.aws.Authorizer;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.audit.AuditLog;
import io.gantry.control.aws.auth.Callers;
import io.gantry.control.config.ControlPlaneConfig;
import io.gantry.control.console.Console;
import io.gantry.control.console.ConsoleAuthentication;
import io.gantry.control.console.ConsoleFiles;
import io.gantry.control.console.ConsoleSessions;
import io.gantry.control.console.Origins;
import io.gantry.control.console.SessionCalls;
import io.gantry.control.console.StateVersions;
import io.gantry.control.http.HttpServer;
import io.gantry.control.kernel.raft.RaftNode;
import io.gantry.control.operator.OperatorApi;
import io.gantry.control.services.ecs.stream.Streams;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Wires the console to a node. */
record ConsoleWiring(ConsoleAuthentication browsers) {
    private static final String STREAMS = "/console/api/streams/";

    static ConsoleWiring of(ControlPlaneConfig config, RaftNode raft, NodeContext node) {
        Clock clock = node.clock();
        var sessions = new ConsoleSessions(
                raft, node.commands(), new Callers(raft, clock, Modules.principals()), clock, node.random());
        var origins = new Origins(
                config.self().host(),
                () -> raft.membership().peers().stream()
                        .map(peer -> InetSocketAddress.createUnresolved(peer.host(), peer.port() - 1))
                        .toList(),
                config.publicUrl());
        return new ConsoleWiring(
                new ConsoleAuthentication(config.auth() != ControlPlaneConfig.Auth.NONE, sessions, origins, raft));
    }

    /** Authenticates the console's streams by session, and the others by signature. */
    Authentication forStreams(Authentication signed) {
        return request -> (request.path().startsWith(STREAMS) ? browsers : signed).authenticate(request);
    }

    /** The streams of clients under the console's paths. */
    static Map<String, HttpServer.Upgrade> upgrades(Streams streams) {
        var upgrades = new HashMap<String, HttpServer.Upgrade>();
        for (String kind : List.of("exec", "logs")) {
            HttpServer.Upgrade stream = Check.present(streams.upgrades().get("/gantry/streams/" + kind), kind);
            upgrades.put(STREAMS + kind, request -> {
                request.params().remove(ConsoleAuthentication.TOKEN).remove(ConsoleAuthentication.REGION);
                stream.open(request);
            });
        }
        return upgrades;
    }

    Console site(Dispatcher dispatcher, OperatorApi operators, Authorizer authorizer, AuditLog audit) {
        return new Console(
                new ConsoleFiles("console/", browsers.origins()),
                new SessionCalls(browsers, authorizer, audit::answered),
                new StateVersions(browsers.replica()),
                dispatcher,
                operators);
    }
}
