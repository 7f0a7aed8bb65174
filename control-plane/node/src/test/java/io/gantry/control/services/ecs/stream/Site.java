package io.gantry.control.services.ecs.stream;

import io.gantry.common.acs.AcsMessage.GantryStreamMessage;
import io.gantry.common.model.Resources;
import io.gantry.common.model.TaskId;
import io.gantry.common.model.WorkerId;
import io.gantry.common.net.TestPorts;
import io.gantry.common.time.Clock;
import io.gantry.common.wire.AssumedRole;
import io.gantry.common.wire.Authentication;
import io.gantry.common.wire.Dispatcher;
import io.gantry.common.wire.Identity;
import io.gantry.control.aws.Authorizer;
import io.gantry.control.http.HttpServer;
import io.gantry.control.kernel.tls.NodeTls;
import io.gantry.control.metrics.Metrics;
import io.gantry.control.operator.OperatorApi;
import io.gantry.control.services.ecs.ClusterFixture;
import io.gantry.control.services.ecs.api.task.CommandSessions;
import io.gantry.control.services.ecs.core.command.ClusterCommand;
import io.gantry.control.services.ecs.core.command.InstanceCommand;
import io.gantry.control.services.ecs.core.state.Task.Status;
import io.vertx.core.Vertx;
import io.vertx.core.http.UpgradeRejectedException;
import io.vertx.core.http.WebSocketClient;
import io.vertx.core.http.WebSocketClientOptions;
import io.vertx.core.http.WebSocketConnectOptions;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import software.amazon.awssdk.services.ecs.model.Cluster;

/** A node with a running task, on a worker that the test plays. */
final class Site implements AutoCloseable {
    private static final AssumedRole TASK_ROLE = new AssumedRole(
            "arn:aws:iam::123456789012:role/app", "arn:aws:ecs:us-east-1:123456789012:task/demo/1", true);

    static final String HOST = "127.0.0.1";
    private static final int PATIENCE_SECONDS = 10;

    final ClusterFixture cluster = new ClusterFixture();
    final WorkerId worker;
    final TaskId task;
    final BlockingQueue<GantryStreamMessage> orders = new LinkedBlockingQueue<>();
    final BlockingQueue<Dispatcher.Answered> audited = new LinkedBlockingQueue<>();
    final Streams streams;
    final DataChannels channels;

    /** Where the other nodes are, by their names. */
    final Map<String, String> neighbours = new ConcurrentHashMap<>();

    private final AtomicLong passedNanos = new AtomicLong();
    private final Vertx vertx = HttpServer.newVertx();
    private final ExecutorService virtualThreads = Executors.newVirtualThreadPerTaskExecutor();
    private final WebSocketClient sockets =
            vertx.createWebSocketClient(new WebSocketClientOptions().setMaxConnections(100));
    private final HttpServer server;
    final int port;

    Site(int most, Duration dialLimit) throws IOException {
        this("n1", most, dialLimit);
    }

    Site(String node, int most, Duration dialLimit) throws IOException {
        this(node, most, dialLimit, null);
    }

    Site(String node, int most, Duration dialLimit, SessionRecorder recorder) throws IOException {
        worker = worker(cluster, GantryStreamMessage.CAPABILITY, GantryStreamMessage.TTY_CAPABILITY);
        cluster.connect(worker);
        task = cluster.run(worker);
        cluster.observe(task, Status.RUNNING);
        port = TestPorts.reserve();
        Authentication anybody = request -> request.header("x-amz-security-token") == null
                ? Identity.ANONYMOUS
                : new Identity("ASIA1", "us-east-1", "ecs", TASK_ROLE);
        streams = new Streams(
                vertx,
                anybody,
                new Authorizer(cluster.log, clock(), List.of()),
                virtualThreads,
                cluster.log,
                (told, order) -> orders.add(order),
                new Streams.Settings(node, "http://" + HOST + ':' + port, most, dialLimit, Duration.ofSeconds(20)),
                recorder,
                audited::add);
        channels =
                new DataChannels(vertx, streams, cluster.log, clock(), node, neighbours::get, NodeTls.off(), recorder);
        Map<String, HttpServer.Upgrade> upgrades = new HashMap<>(streams.upgrades());
        upgrades.putAll(channels.upgrades());
        server = new HttpServer(
                vertx,
                HOST,
                port,
                new Dispatcher(anybody, List.of(), new Metrics()),
                Map.of(),
                upgrades,
                new OperatorApi(anybody, Map.of()),
                virtualThreads);
    }

    /** Time as sessions of commands see it: it moves when the test says so. */
    private Clock clock() {
        return new Clock() {
            @Override
            public long nowMillis() {
                return 1_800_000_000_000L + nanoTime() / 1_000_000;
            }

            @Override
            public long nanoTime() {
                return passedNanos.get();
            }
        };
    }

    void logSessionsTo(String group) {
        cluster.log.apply(new ClusterCommand.UpdateCluster(
                ClusterFixture.CLUSTER,
                Cluster.builder()
                        .configuration(c -> c.executeCommandConfiguration(
                                e -> e.logging("OVERRIDE").logConfiguration(l -> l.cloudWatchLogGroupName(group))))
                        .build()));
    }

    void pass(Duration time) {
        passedNanos.addAndGet(time.toNanos());
    }

    /** Time goes on in such steps until something has happened. */
    void passUntil(Duration step, BooleanSupplier happened) {
        PluginClient.await("what time should bring", () -> {
            pass(step);
            return happened.getAsBoolean();
        });
    }

    /** Executes {@code sh} in the container, as far as the client's part. */
    CommandSessions.Ticket command() {
        return command(null);
    }

    CommandSessions.Ticket command(CommandSessions.Logging logging) {
        return channels.begin(new CommandSessions.Order(
                "demo", task, "main", "sh -l", List.of("sh", "-l"), Identity.ANONYMOUS, logging));
    }

    /** Amazon's plugin, which is not connected yet. */
    PluginClient plugin() {
        return new PluginClient(sockets);
    }

    /** A machine whose agent says that it can do this. */
    static WorkerId worker(ClusterFixture cluster, String... capabilities) {
        WorkerId id = cluster.ids.worker();
        var attributes = new TreeMap<String, String>();
        for (String capability : capabilities) {
            attributes.put(capability, "");
        }
        cluster.log.apply(new InstanceCommand.RegisterWorker(
                id,
                false,
                ClusterFixture.CLUSTER,
                attributes,
                List.of(),
                new Resources(4096, 4096),
                List.of(),
                null,
                List.of()));
        return id;
    }

    /** Begins an upgrade; it is answered when the worker has dialled back. */
    CompletableFuture<End> ask(String pathAndQuery, String... headers) {
        var options = new WebSocketConnectOptions().setHost(HOST).setPort(port).setURI(pathAndQuery);
        for (int i = 0; i < headers.length; i += 2) {
            options.putHeader(headers[i], headers[i + 1]);
        }
        return sockets.connect(options)
                .map(socket -> new End(vertx.getOrCreateContext(), socket))
                .toCompletionStage()
                .toCompletableFuture()
                .orTimeout(PATIENCE_SECONDS, TimeUnit.SECONDS);
    }

    CompletableFuture<End> askForLogs() {
        return ask("/gantry/streams/logs?cluster=demo&follow=true&task=" + task);
    }

    GantryStreamMessage order() throws InterruptedException {
        return Objects.requireNonNull(orders.poll(PATIENCE_SECONDS, TimeUnit.SECONDS), "the worker was not told");
    }

    /** Dials back as the worker that was told. */
    End dial(GantryStreamMessage order) {
        URI uri = URI.create(order.url());
        return ask(uri.getRawPath() + '?' + uri.getRawQuery()).join();
    }

    /** The status and body with which an upgrade is refused. */
    static UpgradeRejectedException refusal(CompletableFuture<End> asked) {
        try {
            asked.join();
        } catch (CompletionException refused) {
            if (refused.getCause() instanceof UpgradeRejectedException rejected) {
                return rejected;
            }
            throw refused;
        }
        throw new AssertionError("not refused");
    }

    @Override
    public void close() {
        streams.close();
        server.close();
        virtualThreads.shutdownNow();
        vertx.close().await();
    }
}
