package io.gantry.bench;

import io.gantry.common.acs.AcsCodec;
import io.gantry.common.acs.AcsMessage.GantryNetworkMessage;
import io.gantry.common.acs.AcsMessage.GantryNetworkPatchMessage;
import io.gantry.common.acs.AcsMessage.GantryNetworkResumeRequest;
import io.gantry.common.acs.AcsMessage.GantryVolumeMessage;
import io.gantry.common.acs.AcsTask;
import io.gantry.common.acs.NetworkPatchReceiver;
import io.gantry.common.model.VpcNetwork;
import io.gantry.common.traffic.BalancerNode;
import io.gantry.control.services.ecs.core.capacity.Capacity;
import io.gantry.control.services.ecs.core.state.FargatePool;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.http.WebSocketClient;
import io.vertx.core.http.WebSocketClientOptions;
import io.vertx.core.http.WebSocketConnectOptions;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Simulated workers of the Fargate pool, each with its own socket. Their tasks run and stop at once. */
final class FargateWorkers implements AutoCloseable {
    private static final int MAX_MESSAGE_BYTES = 16 << 20;
    private static final int REPORTERS_PER_NODE = 32;
    private static final int MAX_WAIT_MINUTES = 5;

    private final List<Api> nodes;
    private final Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1));
    private final WebSocketClient sockets;
    private final List<String> ids = Collections.synchronizedList(new ArrayList<>());
    private final ExecutorService reporters = Executors.newVirtualThreadPerTaskExecutor();
    private final BlockingQueue<AcsTask> unreported = new LinkedBlockingQueue<>();
    private final BlockingQueue<String> started = new LinkedBlockingQueue<>();
    /** The network messages of the last worker. */
    private final Queue<String> sample = new ConcurrentLinkedQueue<>();

    private List<FargateWorker> sessions = List.of();
    private volatile @Nullable IOException failure;

    /** Creates the default cluster, and spreads its workers over the nodes. */
    FargateWorkers(List<Api> nodes, FargateOptions.Size size) throws Exception {
        this.nodes = nodes;
        sockets = vertx.createWebSocketClient(new WebSocketClientOptions()
                .setMaxConnections(2 * size.workers())
                .setMaxFrameSize(MAX_MESSAGE_BYTES)
                .setMaxMessageSize(MAX_MESSAGE_BYTES));
        Api api = nodes.getFirst();
        api.ask(new ApiRequest("CreateCluster", new JsonObject()));
        int room = 2 * size.tasks() / size.workers();
        api.askAll(size.workers(), i -> registration(i, room), answer -> {
            String arn = answer.getJsonObject("containerInstance").getString("containerInstanceArn");
            ids.add(arn.substring(arn.lastIndexOf('/') + 1));
        });
        for (int i = 0; i < REPORTERS_PER_NODE; i++) {
            nodes.forEach(node -> reporters.execute(() -> report(node)));
        }
        reconnect(new GantryNetworkResumeRequest(List.of()));
    }

    private static ApiRequest registration(int worker, int tasks) {
        var attributes = new ArrayList<Map<String, String>>();
        Map.of(
                        FargatePool.ATTRIBUTE,
                        "containers",
                        Capacity.PROVIDER_ATTRIBUTE,
                        Capacity.FARGATE,
                        VpcNetwork.MODE_ATTRIBUTE,
                        "enforced",
                        VpcNetwork.TUNNEL_ATTRIBUTE,
                        "127.1.%d.%d:8703".formatted(worker / 250, worker % 250 + 1),
                        BalancerNode.RANGE_ATTRIBUTE,
                        "127.77.0.0/24",
                        "ecs.os-type",
                        "linux",
                        "ecs.cpu-architecture",
                        "x86_64")
                .forEach((name, value) -> attributes.add(Map.of("name", name, "value", value)));
        List.of(
                        "ecs.capability.task-eni",
                        "com.amazonaws.ecs.capability.docker-remote-api.1.18",
                        GantryVolumeMessage.CAPABILITY)
                .forEach(name -> attributes.add(Map.of("name", name)));
        var resources = List.of(
                Map.of("name", "CPU", "type", "INTEGER", "integerValue", 256 * tasks),
                Map.of("name", "MEMORY", "type", "INTEGER", "integerValue", 512 * tasks));
        return new ApiRequest(
                "RegisterContainerInstance", JsonObject.of("totalResources", resources, "attributes", attributes));
    }

    /** What a worker offers when it reconnects; only for the first session. All workers have the same long lists. */
    GantryNetworkResumeRequest offer() {
        var last = new AtomicReference<GantryNetworkMessage>();
        var receiver = new NetworkPatchReceiver(last::set, _ -> {});
        sample.forEach(
                frame -> receiver.received((GantryNetworkPatchMessage) Objects.requireNonNull(AcsCodec.decode(frame))));
        return receiver.resume(Objects.requireNonNull(last.get()));
    }

    /** Closes all sockets, and opens new ones at the same time. */
    void reconnect(GantryNetworkResumeRequest offer) {
        String first = AcsCodec.encode(offer);
        Future.join(sessions.stream().map(each -> each.socket().close()).toList())
                .await();
        List<Future<FargateWorker>> opened = IntStream.range(0, ids.size())
                .mapToObj(worker -> connect(worker, first))
                .toList();
        sessions = opened.stream().map(each -> each.await()).toList();
    }

    private Future<FargateWorker> connect(int worker, String first) {
        int port = nodes.get(worker % nodes.size()).port();
        String id = ids.get(worker);
        String path = "/acs/ws?agentVersion=1.0&containerInstanceArn=" + id;
        var options =
                new WebSocketConnectOptions().setHost("127.0.0.1").setPort(port).setURI(path);
        ApiRequest.signature("GET", URI.create("http://127.0.0.1:" + port + path), Map.of(), new byte[0])
                .forEach(options::addHeader);
        // On the event loop, so that no message arrives before its handler is set.
        return Future.future(opened -> vertx.runOnContext(_ -> sockets.connect(options)
                .onSuccess(socket -> socket.writeTextMessage(first))
                .map(socket -> new FargateWorker(
                        vertx, socket, id, unreported::add, worker == ids.size() - 1 ? sample::add : _ -> {}))
                .onComplete(opened)));
    }

    private void report(Api node) {
        try {
            while (true) {
                AcsTask task = unreported.take();
                // A node closes a connection that stays idle.
                try (var connection = new HttpConnection(node.port())) {
                    for (; task != null; task = unreported.poll(1, TimeUnit.SECONDS)) {
                        report(connection, task);
                    }
                }
            }
        } catch (IOException failed) {
            failure = failed;
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    private void report(HttpConnection connection, AcsTask task) throws IOException {
        String status = task.desiredStatus();
        String id = task.arn().substring(task.arn().lastIndexOf('/') + 1);
        var main = Map.of("containerName", "main", "runtimeId", id + id, "status", status);
        new ApiRequest(
                        "SubmitTaskStateChange",
                        JsonObject.of("task", task.arn(), "status", status, "containers", List.of(main)))
                .ask(connection);
        if (status.equals(AcsTask.RUNNING)) {
            started.add(Objects.requireNonNull(task.elasticNetworkInterfaces()
                    .getFirst()
                    .ipv4Addresses()
                    .getFirst()
                    .privateAddress()));
        }
    }

    /** Something that makes the node start one task. */
    interface Start {
        void run() throws IOException;
    }

    /** Returns the task's address once it is reported as running. */
    String await(Start start) throws IOException, InterruptedException {
        started.clear();
        start.run();
        String address = started.poll(MAX_WAIT_MINUTES, TimeUnit.MINUTES);
        if (address == null) {
            throw new IOException("timed out waiting for a task", failure);
        }
        return address;
    }

    /** Fails if the node has closed a socket, since its worker would then cost nothing. */
    List<FargateWorker> sessions() throws IOException {
        if (failure != null || sessions.stream().anyMatch(each -> each.socket().isClosed())) {
            throw new IOException("a worker has lost its connection", failure);
        }
        return sessions;
    }

    @Override
    public void close() {
        reporters.shutdownNow();
        vertx.close().await();
    }
}
