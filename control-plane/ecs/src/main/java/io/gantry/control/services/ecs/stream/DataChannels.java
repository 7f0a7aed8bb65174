package io.gantry.control.services.ecs.stream;

import io.gantry.common.time.Clock;
import io.gantry.control.http.HttpServer;
import io.gantry.control.kernel.log.Replica;
import io.gantry.control.kernel.tls.NodeTls;
import io.gantry.control.services.ecs.api.task.CommandSessions;
import io.gantry.control.services.ecs.exec.DataChannel;
import io.gantry.control.services.ecs.stream.SessionTokens.Purpose;
import io.gantry.control.services.ecs.stream.StreamRequest.Kind;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.ServerException;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/**
 * Serves the data channels through which Amazon's plugin for the AWS CLI reaches ExecuteCommand sessions. A session is
 * held by the node that began it, whose name ends the session's id; other nodes relay to that node.
 */
public final class DataChannels implements CommandSessions {
    private static final String PATH = "/v1/data-channel";
    private static final Pattern ID = Pattern.compile("ecs-execute-command-[0-9a-f]{17}-(.+)");
    private static final Duration TOKEN_LIFETIME = Duration.ofMinutes(1);
    private static final long TOKEN_TIMEOUT_MILLIS = 10_000;
    private static final long CLOSE_GRACE_MILLIS = 2_000;
    private static final int MAX_SESSIONS = 1_000;

    private final Vertx vertx;
    private final Streams streams;
    private final String node;
    private final Clock clock;
    private final SessionTimeouts timeouts;
    private final RandomGenerator random = new SecureRandom();
    private final SessionTokens tokens;
    private final NodeSockets nodeSockets;
    private final SessionRecorder recorder;
    private final Map<String, CommandSession> sessions = new ConcurrentHashMap<>();

    /**
     * Sessions that are carried as streams of this node.
     *
     * @param node the name of this node
     * @param addresses of the other nodes' APIs by their names, {@code host:port}
     */
    public DataChannels(
            Vertx vertx,
            Streams streams,
            Replica replica,
            Clock clock,
            String node,
            Function<String, @Nullable String> addresses,
            NodeTls tls,
            SessionRecorder recorder) {
        this(vertx, streams, replica, clock, node, addresses, tls, recorder, SessionTimeouts.DEFAULT);
    }

    DataChannels(
            Vertx vertx,
            Streams streams,
            Replica replica,
            Clock clock,
            String node,
            Function<String, @Nullable String> addresses,
            NodeTls tls,
            SessionRecorder recorder,
            SessionTimeouts timeouts) {
        this.recorder = recorder;
        this.vertx = vertx;
        this.streams = streams;
        this.node = node;
        this.clock = clock;
        this.timeouts = timeouts;
        this.tokens = new SessionTokens(replica, clock, random, TOKEN_LIFETIME);
        this.nodeSockets = new NodeSockets(vertx, addresses, tls);
    }

    /** The upgrade handlers by path. Tokens replace signatures here. */
    public Map<String, HttpServer.Upgrade> upgrades() {
        return Map.of(PATH, this::fromClient);
    }

    @Override
    public Ticket begin(Order order) {
        if (sessions.size() >= MAX_SESSIONS) {
            throw ServerException.builder()
                    .statusCode(503)
                    .message("The node %s has %d sessions already.".formatted(node, MAX_SESSIONS))
                    .build();
        }
        byte[] number = new byte[Long.BYTES];
        random.nextBytes(number);
        String id = "ecs-execute-command-0" + HexFormat.of().formatHex(number) + '-' + node;
        var streamRequest = new StreamRequest(
                Kind.EXEC,
                order.cluster(),
                order.task().toString(),
                order.container(),
                order.words(),
                true,
                0,
                0,
                false,
                null,
                null,
                false);
        sessions.put(
                id,
                new CommandSession(
                        vertx,
                        streams,
                        ends -> new DataChannel(id, order.command(), clock, ends),
                        () -> streams.call(streamRequest, order.client()),
                        order.logging() == null ? null : recorder.open(id, order.command(), order.logging()),
                        timeouts,
                        clock,
                        () -> sessions.remove(id)));
        return resume(id);
    }

    @Override
    public Ticket resume(String session) {
        String path = PATH + "?role=publish_subscribe&session=" + URLEncoder.encode(session, StandardCharsets.UTF_8);
        return new Ticket(session, path, tokens.make(Purpose.OPEN, session));
    }

    @Override
    public void terminate(String session) {
        CommandSession own = sessions.get(session);
        String holder = holder(session);
        if (own != null) {
            own.end("");
        } else if (holder != null && !holder.equals(node)) {
            String token = tokens.make(Purpose.END, session);
            String message = JsonMapper.shared()
                    .createObjectNode()
                    .put("TokenValue", token)
                    .toString();
            nodeSockets
                    .open(holder, resume(session).path())
                    .onSuccess(socket -> socket.writeTextMessage(message).onComplete(_ -> socket.close()))
                    .onFailure(gone -> {});
        }
    }

    private static @Nullable String holder(String session) {
        Matcher id = ID.matcher(session);
        return id.matches() ? id.group(1) : null;
    }

    private void fromClient(HttpServerRequest request) {
        String given = request.getParam("session");
        String session = given == null ? "" : given;
        String holder = holder(session);
        if (holder == null || holder.equals(node)) {
            upgrade(request, client -> listen(session, client));
            return;
        }
        nodeSockets
                .open(holder, request.uri())
                .onSuccess(socket -> {
                    socket.pause();
                    var other = new Peer(socket, vertx.getOrCreateContext());
                    upgrade(request, client -> streams.splice(other, client, null));
                })
                .onFailure(gone -> upgrade(
                        request,
                        client -> close(
                                session,
                                client,
                                "The node %s, which has the session, cannot be reached.".formatted(holder))));
    }

    private void upgrade(HttpServerRequest request, Consumer<Peer> opened) {
        Peer.upgrade(vertx, request, opened, left -> {});
    }

    /** Waits for the client's first message, which is its token. */
    private void listen(String session, Peer client) {
        long late = vertx.setTimer(
                TOKEN_TIMEOUT_MILLIS, _ -> close(session, client, "The client has not said what it wants."));
        client.socket().exceptionHandler(failure -> {});
        client.socket().closeHandler(closed -> vertx.cancelTimer(late));
        client.socket().textMessageHandler(message -> {
            if (vertx.cancelTimer(late)) {
                admit(session, client, token(message));
            }
        });
        client.socket().resume();
    }

    private static String token(String message) {
        try {
            return JsonMapper.shared().readTree(message).path("TokenValue").asString("");
        } catch (JacksonException malformed) {
            return "";
        }
    }

    private void admit(String id, Peer client, String token) {
        CommandSession session = sessions.get(id);
        Purpose purpose = tokens.check(token, id);
        if (purpose == null || (session != null && !session.isNew(token))) {
            close(id, client, "The token is not valid, or not any more.");
        } else if (session == null) {
            close(id, client, "The session has ended.");
        } else if (purpose == Purpose.END) {
            session.end("");
        } else {
            session.join(client);
        }
    }

    private void close(String session, Peer client, String why) {
        client.write(
                open -> open.writeBinaryMessage(Buffer.buffer(DataChannel.closeMessage(session, why, clock))),
                () -> vertx.setTimer(CLOSE_GRACE_MILLIS, read -> client.close(Splice.NORMAL, why)));
        client.run(client.socket()::resume);
    }
}
