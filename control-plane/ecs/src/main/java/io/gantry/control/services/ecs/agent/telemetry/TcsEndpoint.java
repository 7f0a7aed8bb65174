package io.gantry.control.services.ecs.agent.telemetry;

import io.gantry.common.acs.MalformedMessageException;
import io.gantry.common.acs.TcsCodec;
import io.gantry.common.acs.TcsFrame;
import io.gantry.common.acs.TcsMessage;
import io.gantry.common.acs.TcsMessage.HeartbeatMessage;
import io.gantry.common.acs.WorkerRevocation;
import io.gantry.common.wire.Authentication;
import io.gantry.common.wire.HttpRequest;
import io.gantry.common.wire.Identity;
import io.gantry.common.wire.WireException;
import io.gantry.control.aws.Authorizer;
import io.gantry.control.aws.core.WorkerKey;
import io.gantry.control.http.HttpServer;
import io.gantry.control.http.Requests;
import io.gantry.control.kernel.log.Replica;
import io.gantry.control.services.ecs.agent.AgentSockets;
import io.gantry.control.services.ecs.agent.telemetry.Telemetry.Reporter;
import io.gantry.control.services.ecs.auth.InstancePermissions;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.ServerWebSocket;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.ExecutorService;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves the TCS WebSocket, over which agents report the usage and health of their tasks. */
public final class TcsEndpoint implements HttpServer.Upgrade {
    private static final Logger log = LoggerFactory.getLogger(TcsEndpoint.class);

    /** Agents that publish nothing end a connection on which they hear nothing for 60 s. */
    private static final long HEARTBEAT_MILLIS = 30_000;

    private static final String HEARTBEAT = TcsCodec.encode(new HeartbeatMessage(true));

    private final Vertx vertx;
    private final AgentSockets sockets;
    private final Authentication authentication;
    private final Replica replica;
    private final Telemetry telemetry;

    public TcsEndpoint(
            Vertx vertx,
            Authentication authentication,
            Authorizer authorizer,
            ExecutorService virtualThreads,
            Replica replica,
            Telemetry telemetry) {
        this.vertx = vertx;
        this.sockets = new AgentSockets(vertx, authentication, authorizer, virtualThreads);
        this.authentication = authentication;
        this.replica = replica;
        this.telemetry = telemetry;
    }

    private record Opened(Reporter agent, String accessKeyId, HttpRequest upgrade) {}

    @Override
    public void open(HttpServerRequest request) {
        sockets.open(
                request,
                InstancePermissions.START_TELEMETRY,
                "containerInstance",
                (upgrade, agent) -> new Opened(reporter(upgrade, agent), agent.accessKey(), Requests.received(upgrade)),
                this::opened,
                left -> {});
    }

    private Reporter reporter(HttpServerRequest upgrade, Identity agent) {
        return new Reporter(
                AgentSockets.namespace(replica, agent).join(),
                AgentSockets.worker(AgentSockets.required(upgrade, "containerInstance")));
    }

    private void opened(Opened opened, ServerWebSocket socket) {
        beat(socket);
        long beats = vertx.setPeriodic(HEARTBEAT_MILLIS, timer -> beat(socket));
        socket.closeHandler(closed -> vertx.cancelTimer(beats));
        AgentSockets.listen(socket, frame -> {
            try {
                rejectRevoked(opened.accessKeyId());
                TcsMessage message = authenticated(opened.upgrade, frame);
                TcsMessage answer = message == null ? null : telemetry.answer(opened.agent(), message);
                if (answer != null) {
                    var _ = socket.writeTextMessage(TcsCodec.encode(answer));
                }
            } catch (MalformedMessageException | WireException refused) {
                log.atWarn()
                        .addKeyValue("worker", opened.agent().worker())
                        .addKeyValue("cause", refused.getMessage())
                        .log("telemetry refused");
                var _ = socket.close();
            }
        });
    }

    /** Frames need no signature, so a revocation is checked for each. */
    private void rejectRevoked(String accessKeyId) {
        WorkerKey key = replica.state().get(WorkerKey.TABLE, accessKeyId);
        if (key != null && key.revoked()) {
            throw new WireException(WireException.Kind.UNKNOWN_CLIENT, WorkerRevocation.MESSAGE);
        }
    }

    private static void beat(ServerWebSocket socket) {
        if (!socket.isClosed()) {
            var _ = socket.writeTextMessage(HEARTBEAT);
        }
    }

    /**
     * Each frame is signed as if it were the body of the upgrade's request. One without headers is taken as well, since
     * the upgrade was signed and nobody else can write to this socket.
     */
    private @Nullable TcsMessage authenticated(HttpRequest upgrade, String text) {
        TcsFrame frame = TcsFrame.split(text);
        if (!frame.headers().isEmpty()) {
            authentication.authenticate(new HttpRequest(
                    upgrade.method(),
                    upgrade.path(),
                    upgrade.query(),
                    name -> frame.headers().get(name),
                    frame.json().getBytes(StandardCharsets.UTF_8)));
        }
        return TcsCodec.decode(text);
    }
}
