package io.gantry.control.services.ecs.stream;

import io.gantry.common.acs.AcsMessage.GantryStreamMessage;
import io.gantry.common.model.ManagedTasks;
import io.gantry.common.model.TaskId;
import io.gantry.common.model.WorkerId;
import io.gantry.common.wire.Authentication;
import io.gantry.common.wire.Caller;
import io.gantry.common.wire.Dispatcher;
import io.gantry.common.wire.Identity;
import io.gantry.common.wire.WireException;
import io.gantry.control.aws.Authorizer;
import io.gantry.control.aws.auth.Callers;
import io.gantry.control.http.HttpServer;
import io.gantry.control.kernel.log.Replica;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.FairShare;
import io.gantry.control.kernel.state.InstallationIdentity;
import io.gantry.control.services.ecs.api.common.HostRights;
import io.gantry.control.services.ecs.api.task.CommandSessions.Logging;
import io.gantry.control.services.ecs.api.task.SessionLogs;
import io.gantry.control.services.ecs.auth.InstancePermissions;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.stream.StreamRequest.Kind;
import io.vertx.core.MultiMap;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.services.ecs.model.EcsException;

/**
 * Holds the streams of this node: clients connect here, and their workers dial back to here. A client's upgrade is
 * answered only after the worker has connected, so any failure is reported as an HTTP response.
 */
public final class Streams implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Streams.class);
    private static final String WORKER_PATH = "/gantry/streams/worker";
    private static final Duration FRESH_LIMIT = Duration.ofSeconds(2);
    private static final int ID_BYTES = 16;

    /** The operator call whose permission it takes to enter a task without {@code enableExecuteCommand}. */
    private static final String ENTER_TASK = "enter-task";

    private final Vertx vertx;
    private final Upgrades upgrades;
    private final Authorizer authorizer;
    private final Replica replica;
    private final WorkerMessenger messenger;
    private final Settings settings;
    private final SessionRecorder recorder;
    private final Consumer<Dispatcher.Answered> audit;
    private final RandomGenerator random = new SecureRandom();
    private final Map<String, Awaited> awaited = new ConcurrentHashMap<>();
    private final Map<ActiveStream, Peer> open = new ConcurrentHashMap<>();
    private volatile boolean closed;

    private record Awaited(String account, WorkerId worker, CompletableFuture<Peer> socket) {}

    private record Opened(Peer worker, @Nullable Transcript transcript) {
        Opened {
            if (transcript != null) {
                // The command is recorded even if its client leaves at once.
                transcript.append(new byte[0], _ -> {});
            }
        }

        void abandon() {
            worker.close(Splice.GOING_AWAY, "the client has left");
            if (transcript != null) {
                transcript.close();
            }
        }
    }

    /**
     * The node's address and limits.
     *
     * @param nodeUrl where workers reach this very node
     * @param maxStreams streams of this node at the same time
     * @param dialLimit how long a worker may take to dial back
     * @param beat between pings
     */
    public record Settings(String node, String nodeUrl, int maxStreams, Duration dialLimit, Duration beat) {
        private static final int DEFAULT_MAX_STREAMS = 200;

        /** Uses the default limits. */
        public Settings(String node, String nodeUrl) {
            this(node, nodeUrl, DEFAULT_MAX_STREAMS, Duration.ofSeconds(10), Duration.ofSeconds(20));
        }
    }

    public Streams(
            Vertx vertx,
            Authentication authentication,
            Authorizer authorizer,
            ExecutorService virtualThreads,
            Replica replica,
            WorkerMessenger messenger,
            Settings settings,
            SessionRecorder recorder,
            Consumer<Dispatcher.Answered> audit) {
        this.recorder = recorder;
        this.audit = audit;
        this.vertx = vertx;
        this.upgrades = new Upgrades(vertx, authentication, virtualThreads);
        this.authorizer = authorizer;
        this.replica = replica;
        this.messenger = messenger;
        this.settings = settings;
    }

    /** The upgrade handlers by path. */
    public Map<String, HttpServer.Upgrade> upgrades() {
        return Map.of(
                "/gantry/streams/logs",
                request -> fromClient(Kind.LOGS, request),
                "/gantry/streams/exec",
                request -> fromClient(Kind.EXEC, request),
                WORKER_PATH,
                this::fromWorker);
    }

    private void fromClient(Kind kind, HttpServerRequest request) {
        upgrades.open(
                request,
                caller -> authorizeAndCall(StreamRequest.of(kind, parameters(request.params())), caller),
                (opened, client) -> splice(opened.worker(), client, opened.transcript()),
                Opened::abandon);
    }

    private static Map<String, List<String>> parameters(MultiMap given) {
        Map<String, List<String>> parameters = new TreeMap<>();
        given.names().forEach(name -> parameters.put(name, given.getAll(name)));
        return parameters;
    }

    private Opened authorizeAndCall(StreamRequest streamRequest, Caller caller) {
        var record = new ExecAudit(audit, caller, streamRequest);
        try {
            ClusterState state = visible(fresh(), caller.identity());
            authorizer.require(caller, _ -> StreamPermissions.of(state, streamRequest));
            Target target = Target.of(state, streamRequest);
            if (ManagedTasks.owns(target.taskArn()) && !Authorizer.isRoot(caller.identity())) {
                throw new StreamRefused(
                        403,
                        "AccessDeniedException",
                        "Only a key of the account may read the output of the tasks that Gantry manages, or run commands in them.");
            }
            Logging logging = streamRequest.kind() == Kind.EXEC ? admitCommand(state, target, caller) : null;
            Peer worker = call(streamRequest, target, caller.identity());
            String session = "ecs-execute-command-" + id().substring(0, 17);
            record.opened(target, session);
            return new Opened(worker, logging == null ? null : recorder.open(session, record.command(), logging));
        } catch (RuntimeException failure) {
            StreamRefused rejection = Upgrades.refusal(failure);
            record.rejected(rejection);
            throw rejection;
        }
    }

    /** Returns where the command's output is recorded, if it is. */
    private @Nullable Logging admitCommand(ClusterState state, Target target, Caller caller) {
        Task task = target.task();
        new HostRights(permission -> authorizer.allows(caller, permission)).requireToEnter(state, task);
        try {
            if (!task.executeCommand()) {
                authorizer.requireOperator(caller, ENTER_TASK);
            }
            return SessionLogs.of(state, task, target.container());
        } catch (WireException denied) {
            throw new WireException(
                    denied.kind(), "The task was started without enableExecuteCommand. " + denied.getMessage());
        } catch (EcsException unrecordable) {
            throw StreamRefused.badRequest(String.valueOf(unrecordable.getMessage()));
        }
    }

    /** Has the worker dial back, for a client that is authorized already. Blocks until it has. */
    Peer call(StreamRequest streamRequest, Identity client) {
        return call(streamRequest, Target.of(visible(fresh(), client), streamRequest), client);
    }

    /** The same for a controller, which users' streams must not keep from a failover. */
    Peer call(StreamRequest streamRequest, AccountRegion region) {
        return call(streamRequest, Target.of(ClusterState.of(replica.state()).in(region), streamRequest), null);
    }

    private Peer call(StreamRequest streamRequest, Target target, @Nullable Identity client) {
        if (closed) {
            throw closing();
        }
        InstallationIdentity realm = client == null ? null : Callers.realm(replica.state(), client);
        String account = realm == null ? FairShare.NO_ACCOUNT : realm.account();
        String id = id();
        var dialled = new CompletableFuture<Peer>();
        var stream = new Awaited(account, target.worker(), dialled);
        if (client == null) {
            awaited.put(id, stream);
        } else {
            admit(id, stream);
        }
        try {
            if (!messenger.send(target.worker(), order(id, streamRequest, target))) {
                throw new StreamRefused(
                        503,
                        "ServerException",
                        "The worker is connected to the node %s, which %s cannot reach at the moment; ask that node."
                                .formatted(target.node(), settings.node()));
            }
            Peer worker = dialled.get(settings.dialLimit().toMillis(), TimeUnit.MILLISECONDS);
            if (client == null) {
                return worker;
            }
            log.atInfo()
                    .addKeyValue("kind", streamRequest.kind().name().toLowerCase(Locale.ROOT))
                    .addKeyValue("task", target.taskArn())
                    .addKeyValue("container", target.container())
                    .addKeyValue("key", client.accessKey())
                    .log("stream opened");
            return new Peer(worker.socket(), worker.context(), account);
        } catch (TimeoutException silent) {
            dialled.cancel(false);
            throw new StreamRefused(
                    504,
                    "WorkerNotRespondingException",
                    "The worker %s did not call back at %s within %d s."
                            .formatted(
                                    target.worker(),
                                    settings.nodeUrl(),
                                    settings.dialLimit().toSeconds()));
        } catch (ExecutionException refused) {
            throw closing();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw closing();
        } finally {
            awaited.remove(id);
        }
    }

    /** Sockets that are relayed to another node do not count: only that node authenticates them. */
    private synchronized void admit(String id, Awaited stream) {
        List<String> holders = Stream.concat(
                        awaited.values().stream().map(Awaited::account),
                        open.values().stream().flatMap(worker -> Stream.ofNullable(worker.account())))
                .toList();
        Map<String, Long> held =
                holders.stream().collect(Collectors.groupingBy(account -> account, Collectors.counting()));
        if (new FairShare(settings.maxStreams(), replica.state().accounts()).room(stream.account(), held) <= 0) {
            throw new StreamRefused(
                    503,
                    "LimitExceededException",
                    holders.size() < settings.maxStreams()
                            ? FairShare.exceeded(stream.account(), "the node's streams")
                            : "The node %s carries %d streams already; end some or ask another node."
                                    .formatted(settings.node(), settings.maxStreams()));
        }
        awaited.put(id, stream);
    }

    /**
     * The newest state, or this node's own without a quorum: access to containers matters most during a failure, and
     * the worker has the final say on its tasks.
     */
    private ClusterState fresh() {
        try {
            replica.catchUp().get(FRESH_LIMIT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | CompletionException | TimeoutException noQuorum) {
            log.atDebug().setCause(noQuorum).log("no quorum, going by what is known here");
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        return ClusterState.of(replica.state());
    }

    private static ClusterState visible(ClusterState state, Identity client) {
        return state.realm() == null ? state : state.in(Callers.namespace(state.state(), client));
    }

    private StreamRefused closing() {
        return new StreamRefused(503, "ServerException", "The node %s is closing.".formatted(settings.node()));
    }

    private String id() {
        byte[] bytes = new byte[ID_BYTES];
        random.nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }

    private GantryStreamMessage order(String id, StreamRequest streamRequest, Target target) {
        String base = settings.nodeUrl().replaceFirst("/+$", "");
        return new GantryStreamMessage(
                id,
                id,
                base + WORKER_PATH + "?stream=" + id,
                switch (streamRequest.kind()) {
                    case LOGS -> GantryStreamMessage.LOGS;
                    case EXEC -> GantryStreamMessage.EXEC;
                    case CALLS -> GantryStreamMessage.CALLS;
                    case PORT -> GantryStreamMessage.PORT;
                    case LISTENERS -> GantryStreamMessage.LISTENERS;
                },
                target.taskArn(),
                target.container(),
                streamRequest.command(),
                streamRequest.tty(),
                streamRequest.columns(),
                streamRequest.rows(),
                streamRequest.follow(),
                streamRequest.tail(),
                streamRequest.sinceSeconds(),
                streamRequest.timestamps());
    }

    /** Relays messages between two paused sockets. */
    void splice(Peer worker, Peer client, @Nullable Transcript transcript) {
        var splice = new Splice(vertx, client, worker, settings.beat(), transcript, this::ended);
        register(splice, worker, splice::start);
    }

    /** Registers a stream until it has {@link #ended}, so that it is counted, and closed with this node. */
    void register(ActiveStream stream, Peer worker, Runnable begin) {
        open.put(stream, worker);
        begin.run();
        if (closed) {
            stream.end(stops());
        }
    }

    void ended(ActiveStream stream) {
        open.remove(stream);
    }

    private void fromWorker(HttpServerRequest request) {
        upgrades.open(
                request,
                caller -> {
                    String id = request.getParam("stream");
                    Awaited waiting = id == null ? null : awaited.get(id);
                    WorkerId worker = waiting == null ? null : waiting.worker();
                    authorizer.require(
                            caller, scope -> InstancePermissions.of(scope, InstancePermissions.POLL, worker));
                    if (waiting == null) {
                        throw StreamRefused.notFound(
                                "StreamNotFoundException", "Nobody waits for this stream any more.");
                    }
                    return waiting.socket();
                },
                (waiting, worker) -> {
                    if (!waiting.complete(worker)) {
                        worker.close(Splice.GOING_AWAY, "the client has left");
                    }
                },
                waiting -> {});
    }

    /** Streams that are open here. */
    public int count() {
        return open.size();
    }

    /** Ends all streams and says so to both sides. */
    @Override
    public void close() {
        closed = true;
        awaited.values().forEach(waiting -> waiting.socket().completeExceptionally(closing()));
        open.keySet().forEach(stream -> stream.end(stops()));
    }

    private String stops() {
        return "The node %s of the control plane stops; ask again.".formatted(settings.node());
    }

    boolean isAlive(AccountRegion region, TaskId id) {
        Task task = ClusterState.of(replica.state()).in(region).tasks().get(id);
        return !closed && task != null && task.alive();
    }
}
