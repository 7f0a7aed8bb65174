package io.gantry.control.services.ecs.agent;

import io.gantry.common.acs.AcsCodec;
import io.gantry.common.acs.AcsMessage;
import io.gantry.common.wire.Authentication;
import io.gantry.common.wire.Identity;
import io.gantry.control.aws.Authorizer;
import io.gantry.control.http.HttpServer;
import io.gantry.control.services.ecs.agent.CommandChannels.Channel;
import io.gantry.control.services.ecs.agent.CommandChannels.Connected;
import io.gantry.control.services.ecs.auth.InstancePermissions;
import io.gantry.control.services.ecs.core.state.Worker.AgentVersion;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.ServerWebSocket;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves the ACS WebSocket, over which agents receive their commands. */
public final class AcsEndpoint implements HttpServer.Upgrade {
    private static final Logger log = LoggerFactory.getLogger(AcsEndpoint.class);

    private final AgentSockets sockets;
    private final CommandChannels channels;
    private final Vertx vertx;
    private final Supplier<List<String>> nodes;

    public AcsEndpoint(
            Vertx vertx,
            Authentication authentication,
            Authorizer authorizer,
            ExecutorService virtualThreads,
            CommandChannels channels,
            Supplier<List<String>> nodes) {
        this.sockets = new AgentSockets(vertx, authentication, authorizer, virtualThreads);
        this.channels = channels;
        this.vertx = vertx;
        this.nodes = nodes;
    }

    @Override
    public void open(HttpServerRequest request) {
        sockets.open(
                request,
                InstancePermissions.POLL,
                "containerInstanceArn",
                this::connect,
                this::opened,
                channels::abandoned);
    }

    private Connected connect(HttpServerRequest request, Identity signer) {
        var agent = new AgentVersion(
                AgentSockets.parameter(request, "agentVersion"),
                AgentSockets.parameter(request, "agentHash"),
                AgentSockets.parameter(request, "dockerVersion"));
        String instance = AgentSockets.required(request, "containerInstanceArn");
        return channels.connect(instance, agent, signer).join();
    }

    private void opened(Connected connected, ServerWebSocket socket) {
        Context context = vertx.getOrCreateContext();
        boolean own = String.valueOf(socket.query()).contains("agentHash=gantry");
        Channel channel =
                channels.open(connected, new Socket(socket, context, own ? nodes : List::of, new AtomicLong()));
        AgentSockets.listen(socket, channel::received);
        socket.drainHandler(drained -> channel.drained());
        socket.closeHandler(closed -> channel.closed());
    }

    /** Vert.x takes frames from any thread, but orders only those of the socket's own. */
    private record Socket(ServerWebSocket socket, Context context, Supplier<List<String>> nodes, AtomicLong queued)
            implements Outbound {

        @Override
        public void send(AcsMessage message) {
            String frame = AcsCodec.encode(
                    switch (message) {
                        case AcsMessage.GantryStreamMessage order when socket.isSsl() -> order.withTls();
                        case AcsMessage.HeartbeatMessage beat ->
                            new AcsMessage.HeartbeatMessage(beat.messageId(), beat.healthy(), nodes.get());
                        default -> message;
                    });
            int length = frame.length();
            queued.addAndGet(length);
            context.runOnContext(go -> {
                if (!socket.isClosed()) {
                    var _ = socket.writeTextMessage(frame).onComplete(_ -> queued.addAndGet(-length));
                }
            });
        }

        @Override
        public long queuedBytes() {
            return queued.get();
        }

        @Override
        public boolean writable() {
            try {
                return !socket.writeQueueFull();
            } catch (IllegalStateException closed) {
                // An agent may leave at any moment, and its session hears of it a little later.
                return false;
            }
        }

        @Override
        public void close(String reason) {
            log.atInfo().addKeyValue("reason", reason).log("agent's session ends");
            context.runOnContext(go -> {
                if (!socket.isClosed()) {
                    var _ = socket.close();
                }
            });
        }
    }
}
