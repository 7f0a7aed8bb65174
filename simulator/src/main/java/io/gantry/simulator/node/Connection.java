package io.gantry.simulator.node;

import io.gantry.common.acs.AcsCodec;
import io.gantry.common.acs.AcsMessage;
import io.gantry.common.acs.MalformedMessageException;
import io.gantry.common.acs.TcsCodec;
import io.gantry.common.acs.TcsMessage;
import io.gantry.common.model.WorkerId;
import io.gantry.common.wire.Identity;
import io.gantry.control.services.ecs.EcsModule;
import io.gantry.control.services.ecs.agent.CommandChannels.Channel;
import io.gantry.control.services.ecs.agent.CommandChannels.Connected;
import io.gantry.control.services.ecs.agent.Outbound;
import io.gantry.control.services.ecs.agent.telemetry.Telemetry.Reporter;
import io.gantry.control.services.ecs.core.state.Worker.AgentVersion;
import io.gantry.simulator.net.Stream;
import io.gantry.simulator.time.Program;
import io.gantry.worker.session.Transport.Socket;
import io.gantry.worker.session.Transport.SocketListener;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A worker's socket to a node. If either process dies, the other is notified, unless the machine lost power. */
final class Connection implements Socket {
    private static final long HEARTBEAT_NANOS = 30_000_000_000L;

    private final World world;
    private final Program client;
    private final URI uri;
    private final SocketListener listener;
    private final Stream up;
    private final Stream down;
    private final Runnable clientDied = this::clientDied;
    private final Runnable serverDied = this::serverDied;

    /** The tasks that the agent has reported as stopped. An order to stop one only asks for its report again. */
    private final Set<String> stopped = new HashSet<>();

    private @Nullable Program server;
    private Consumer<String> frames = _ -> {};
    private Runnable left = () -> {};
    private boolean closed;

    Connection(World world, Program client, URI uri, SocketListener listener) {
        this.world = world;
        this.client = client;
        this.uri = uri;
        this.listener = listener;
        String self = client.host().name();
        this.up = world.network().stream(self, uri.getHost());
        this.down = world.network().stream(uri.getHost(), self);
    }

    void begin() {
        client.onEnd(clientDied);
        up.send(this::arrive);
    }

    private void arrive() {
        ControlNode node = world.node(uri.getHost());
        Program program = node == null ? null : node.program();
        if (node == null || program == null) {
            closeClient("connection refused");
            return;
        }
        server = program;
        program.onEnd(serverDied);
        program.act(() -> accept(node.logic(), program));
    }

    private void accept(EcsModule logic, Program program) {
        Map<String, String> query = query();
        if (uri.getPath().startsWith("/tcs")) {
            String instance = query.getOrDefault("containerInstance", "");
            var id = WorkerId.parse(instance.substring(instance.lastIndexOf('/') + 1));
            var reporter = new Reporter(world.initialConditions().identity().home(), id);
            frames = frame -> telemetry(logic, reporter, frame);
            opened();
            sendHeartbeat(program);
            return;
        }
        var agent = new AgentVersion(query.get("agentVersion"), query.get("agentHash"), null);
        var _ = logic.channels()
                .connect(query.getOrDefault("containerInstanceArn", ""), agent, Identity.ANONYMOUS)
                .whenComplete((connected, failure) -> program.act(() -> open(logic, connected, failure)));
    }

    private void open(EcsModule logic, @Nullable Connected connected, @Nullable Throwable failure) {
        if (connected == null) {
            Throwable why = failure instanceof CompletionException ? failure.getCause() : failure;
            closeClient("refused: " + why);
            return;
        }
        if (closed) {
            logic.channels().abandoned(connected);
            return;
        }
        Channel channel = logic.channels().open(connected, new Agent());
        frames = frame -> {
            noteStopped(frame);
            channel.received(frame);
        };
        left = channel::closed;
        opened();
    }

    private void noteStopped(String frame) {
        try {
            if (AcsCodec.decode(frame) instanceof AcsMessage.GantryInventoryMessage inventory) {
                inventory.tasks().stream()
                        .filter(task -> "STOPPED".equals(task.status()))
                        .forEach(task -> stopped.add(task.taskArn()));
            }
        } catch (MalformedMessageException malformed) {
            world.bug(malformed);
        }
    }

    private void opened() {
        down.send(() -> client.act(listener::opened));
    }

    private Map<String, String> query() {
        var query = new HashMap<String, String>();
        for (String pair : uri.getRawQuery().split("&", -1)) {
            int equals = pair.indexOf('=');
            query.put(pair.substring(0, equals), URLDecoder.decode(pair.substring(equals + 1), StandardCharsets.UTF_8));
        }
        return query;
    }

    private void telemetry(EcsModule logic, Reporter from, String frame) {
        try {
            TcsMessage message = TcsCodec.decode(frame);
            TcsMessage answer = message == null ? null : logic.telemetry().answer(from, message);
            if (answer != null) {
                toClient(TcsCodec.encode(answer));
            }
        } catch (MalformedMessageException malformed) {
            world.bug(malformed);
        }
    }

    private void sendHeartbeat(Program program) {
        if (!closed && program.alive()) {
            toClient(TcsCodec.encode(new TcsMessage.HeartbeatMessage(true)));
            world.eventQueue().after(HEARTBEAT_NANOS, () -> program.act(() -> sendHeartbeat(program)));
        }
    }

    private void toClient(String frame) {
        down.send(() -> client.act(() -> listener.text(frame)));
    }

    /** The agent, as its session sees it. */
    private final class Agent implements Outbound {

        @Override
        public void send(AcsMessage message) {
            stops(message).stream()
                    .filter(arn -> !stopped.contains(arn))
                    .forEach(arn -> world.observer().stopRequested(arn.substring(arn.lastIndexOf('/') + 1)));
            toClient(AcsCodec.encode(message));
        }

        private static List<String> stops(AcsMessage message) {
            return switch (message) {
                case AcsMessage.PayloadMessage payload ->
                    payload.tasks().stream()
                            .filter(task -> "STOPPED".equals(task.desiredStatus()))
                            .map(task -> task.arn())
                            .toList();
                case AcsMessage.TaskStopVerificationAck ack ->
                    ack.stopTasks().stream().map(task -> task.taskArn()).toList();
                default -> List.of();
            };
        }

        @Override
        public boolean writable() {
            return !closed;
        }

        @Override
        public void close(String reason) {
            closeClient("closed by the other side: " + reason);
        }
    }

    private void closeClient(String why) {
        down.send(() -> {
            if (!closed) {
                end();
                up.close();
                client.act(() -> listener.closed(why));
            }
        });
    }

    @Override
    public void send(String text) {
        up.send(() -> toServer(() -> frames.accept(text)));
    }

    private void toServer(Runnable task) {
        Program program = server;
        if (program != null) {
            if (program.alive()) {
                program.act(task);
                return;
            }
            ControlNode node = world.node(uri.getHost());
            if (node != null && node.runs()) {
                // Its machine is back and knows of no such connection.
                closeClient("connection reset");
            }
        }
    }

    /** The worker closes the socket, and receives nothing more from it. */
    @Override
    public void close() {
        if (!closed) {
            end();
            down.close();
            up.send(() -> toServer(() -> left.run()));
        }
    }

    private void end() {
        closed = true;
        client.forget(clientDied);
        Program program = server;
        if (program != null) {
            program.forget(serverDied);
        }
    }

    private void clientDied() {
        if (client.diedSilently()) {
            end();
        } else {
            close();
        }
    }

    private void serverDied() {
        Program program = server;
        if (program != null && !program.diedSilently()) {
            closeClient("connection reset");
        }
    }
}
