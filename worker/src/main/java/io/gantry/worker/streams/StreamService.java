package io.gantry.worker.streams;

import io.gantry.common.acs.AcsMessage.GantryStreamMessage;
import io.gantry.common.http.CaBundle;
import io.gantry.common.model.ManagedTasks;
import io.gantry.common.stream.StreamControl;
import io.gantry.common.time.Clock;
import io.gantry.worker.core.LocalContainer;
import io.gantry.worker.core.LocalContainer.Phase;
import io.gantry.worker.core.LocalTask;
import io.gantry.worker.runtime.ContainerStreams;
import io.gantry.worker.runtime.ContainerStreams.ExecRequest;
import io.gantry.worker.runtime.ContainerStreams.LogsRequest;
import io.gantry.worker.runtime.StreamPeer;
import io.gantry.worker.session.RequestSigner;
import io.gantry.worker.session.VertxTrust;
import io.vertx.core.Vertx;
import io.vertx.core.http.UpgradeRejectedException;
import io.vertx.core.http.WebSocketClient;
import io.vertx.core.http.WebSocketClientOptions;
import io.vertx.core.http.WebSocketConnectOptions;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves the streams that nodes request, each on its own thread. */
public final class StreamService implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(StreamService.class);
    private static final int MAX_STREAMS = 100;
    private static final int MAX_MANAGED = 2_000;
    private static final int CONNECT_LIMIT_MILLIS = 5_000;
    private static final int MAX_MESSAGE_BYTES = 1 << 20;
    private static final byte[] NOTHING = new byte[0];

    private final Vertx vertx;
    private final WebSocketClient sockets;
    private final RequestSigner signer;
    private final Clock clock;
    private final ContainerStreams containers;
    private final Function<String, @Nullable LocalTask> tasks;
    private final Map<String, StreamSocket> open = new ConcurrentHashMap<>();
    private final AtomicInteger managedStreams = new AtomicInteger();
    private volatile boolean closed;

    /**
     * Carries the streams of a runtime's containers.
     *
     * @param tasks finds a task of this worker by its ARN, from any thread
     */
    public StreamService(
            Vertx vertx,
            CaBundle authorities,
            RequestSigner signer,
            Clock clock,
            ContainerStreams containers,
            Function<String, @Nullable LocalTask> tasks) {
        this.vertx = vertx;
        this.signer = signer;
        this.clock = clock;
        this.containers = containers;
        this.tasks = tasks;
        // Vert.x keeps a limit for each host, which is a node here.
        sockets = vertx.createWebSocketClient(VertxTrust.configure(new WebSocketClientOptions(), authorities)
                .setMaxConnections(2 * MAX_STREAMS + MAX_MANAGED)
                .setConnectTimeout(CONNECT_LIMIT_MILLIS)
                .setMaxMessageSize(MAX_MESSAGE_BYTES)
                .setMaxFrameSize(MAX_MESSAGE_BYTES));
    }

    /** Dials back and carries the stream; returns at once. */
    public void begin(GantryStreamMessage order) {
        if (!closed) {
            Thread.startVirtualThread(() -> carry(order));
        }
    }

    private void carry(GantryStreamMessage order) {
        StreamSocket socket = dial(order);
        if (socket == null) {
            return;
        }
        if (open.putIfAbsent(order.streamId(), socket) != null) {
            socket.close();
            return;
        }
        try {
            socket.sendControl(closed ? new StreamControl.Failure("The worker stops.") : serve(order, socket));
            // The client closes once it has read everything, or the node when the client has left.
            socket.awaitClose();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            socket.close();
        } finally {
            open.remove(order.streamId(), socket);
        }
    }

    private @Nullable StreamSocket dial(GantryStreamMessage order) {
        try {
            URI uri = URI.create(order.url());
            WebSocketConnectOptions options = new WebSocketConnectOptions();
            boolean secure = "https".equals(uri.getScheme());
            options.setSsl(secure)
                    .setHost(uri.getHost())
                    .setPort(uri.getPort() < 0 ? (secure ? 443 : 80) : uri.getPort())
                    .setURI(uri.getRawPath() + '?' + uri.getRawQuery());
            signer.sign("GET", uri, Map.of(), NOTHING, clock.now()).forEach((name, value) -> {
                if (!name.toLowerCase(Locale.ROOT).equals("host")) {
                    options.putHeader(name, value);
                }
            });
            return sockets.connect(options)
                    .map(socket -> new StreamSocket(vertx, socket))
                    .toCompletionStage()
                    .toCompletableFuture()
                    .get(2L * CONNECT_LIMIT_MILLIS, TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException | IllegalArgumentException refused) {
            log.atWarn()
                    .addKeyValue("url", order.url())
                    .addKeyValue("error", why(refused))
                    .log("cannot carry a stream");
            return null;
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return null;
        }
    }

    private static String why(Exception failure) {
        Throwable cause = failure.getCause() == null ? failure : failure.getCause();
        return cause instanceof UpgradeRejectedException rejected
                ? "status %d: %s".formatted(rejected.getStatus(), rejected.getBody())
                : String.valueOf(cause);
    }

    /** Serves the stream, and returns its final control message. */
    private StreamControl serve(GantryStreamMessage order, StreamSocket socket) throws InterruptedException {
        try {
            if (ManagedTasks.owns(order.taskArn())) {
                managedStreams.incrementAndGet();
                socket.onLeft(managedStreams::decrementAndGet);
            } else if (open.size() - managedStreams.get() > MAX_STREAMS) {
                throw new IOException("This worker carries %d streams already.".formatted(MAX_STREAMS));
            }
            if (order.kind().equals(GantryStreamMessage.EXEC)) {
                return new StreamControl.Exit(exec(order, socket));
            }
            ContainerStreams.Calls calls = containers.calls();
            if (order.kind().equals(GantryStreamMessage.CALLS) && calls != null && ManagedTasks.owns(order.taskArn())) {
                calls.serve(
                        order.taskArn(),
                        order.containerName().equals(ManagedTasks.FUNCTION) ? null : runtimeId(order),
                        socket);
                return new StreamControl.Exit(0);
            }
            if (order.kind().equals(GantryStreamMessage.PORT) && calls != null && ManagedTasks.owns(order.taskArn())) {
                calls.connect(runtimeId(order), Integer.parseInt(order.command().getFirst()), socket);
                return new StreamControl.Exit(0);
            }
            if (order.kind().equals(GantryStreamMessage.LISTENERS) && calls != null) {
                byte[] ports = TaskListeners.describe(pids(order, calls)).getBytes(StandardCharsets.UTF_8);
                socket.write(StreamPeer.Output.STDOUT, ports, ports.length);
                return new StreamControl.Exit(0);
            }
            if (!order.kind().equals(GantryStreamMessage.LOGS)) {
                throw new IOException("This worker does not know streams of the kind %s.".formatted(order.kind()));
            }
            var ask = new LogsRequest(order.follow(), order.tail(), order.sinceSeconds(), order.timestamps());
            containers.logs(runtimeId(order), ask, socket);
            return new StreamControl.Exit(0);
        } catch (IOException refused) {
            return new StreamControl.Failure(String.valueOf(refused.getMessage()));
        } catch (RuntimeException failure) {
            log.atWarn().setCause(failure).addKeyValue("task", order.taskArn()).log("a stream failed");
            return new StreamControl.Failure("The worker failed: " + failure);
        }
    }

    private List<Long> pids(GantryStreamMessage order, ContainerStreams.Calls calls) throws IOException {
        LocalTask task = tasks.apply(order.taskArn());
        var pids = new ArrayList<Long>();
        for (LocalContainer container : task == null ? List.<LocalContainer>of() : task.containers()) {
            if (container.phase() == Phase.RUNNING && container.runtimeId() != null) {
                pids.add(calls.pid(container.runtimeId()));
            }
        }
        if (pids.isEmpty()) {
            throw new IOException("No container of the task runs.");
        }
        return pids;
    }

    private int exec(GantryStreamMessage order, StreamSocket socket) throws IOException, InterruptedException {
        LocalContainer container = container(order);
        if (container.phase() != Phase.RUNNING && container.phase() != Phase.STOPPING) {
            throw new IOException("The container %s does not run; it is %s."
                    .formatted(order.containerName(), container.phase().name().toLowerCase(Locale.ROOT)));
        }
        (ManagedTasks.owns(order.taskArn()) ? log.atDebug() : log.atInfo())
                .addKeyValue("task", order.taskArn())
                .addKeyValue("container", order.containerName())
                .addKeyValue("program", order.command().getFirst())
                .log("executing a command");
        var ask = new ExecRequest(order.command(), order.tty(), order.columns(), order.rows());
        return containers.exec(runtimeId(order), ask, socket);
    }

    private LocalContainer container(GantryStreamMessage order) throws IOException {
        LocalTask task = tasks.apply(order.taskArn());
        if (task == null) {
            throw new IOException("The worker does not know the task (yet).");
        }
        if (task.removed()) {
            throw new IOException("The containers of the task, which has stopped, have been removed.");
        }
        LocalContainer container = task.container(order.containerName());
        if (container == null) {
            throw new IOException("There is no container %s.".formatted(order.containerName()));
        }
        return container;
    }

    private String runtimeId(GantryStreamMessage order) throws IOException {
        LocalContainer container = container(order);
        String id = container.runtimeId();
        if (id == null) {
            throw new IOException(
                    container.phase() == Phase.STOPPED
                            ? "The container %s was never created: %s"
                                    .formatted(order.containerName(), container.reason())
                            : "The container %s has not been created yet.".formatted(order.containerName()));
        }
        return id;
    }

    /** Ends all streams and says so. */
    @Override
    public void close() {
        closed = true;
        open.values().forEach(socket -> {
            socket.sendControl(new StreamControl.Failure("The worker stops."));
            socket.close();
        });
        sockets.close();
    }
}
