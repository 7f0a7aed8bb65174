package io.gantry.bench;

import io.gantry.common.acs.AcsCodec;
import io.gantry.common.acs.AcsMessage.AckRequest;
import io.gantry.common.acs.AcsMessage.HeartbeatAckRequest;
import io.gantry.common.acs.AcsMessage.HeartbeatMessage;
import io.gantry.common.acs.AcsMessage.PayloadMessage;
import io.gantry.common.acs.AcsTask;
import io.gantry.common.acs.MalformedMessageException;
import io.vertx.core.Vertx;
import io.vertx.core.http.WebSocket;
import io.vertx.core.http.WebSocketClient;
import io.vertx.core.http.WebSocketClientOptions;
import io.vertx.core.http.WebSocketConnectOptions;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.util.Map;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Machines with room for any number of tasks, each with an agent on a socket of its own. The agents say that the tasks
 * run which they are told to run, and that is all they do.
 */
final class Machines implements AutoCloseable {
    private static final int ROOM = 1 << 30;
    private static final int TASKS_OF_A_SERVICE = 100;
    private static final int SHOWN = 100;
    private static final int TOLD_OF = 50_000;
    private static final int PATIENCE_SECONDS = 120;

    private final Api api;
    private final Vertx vertx = Vertx.vertx();

    /** Kept, as its sockets are closed once nobody refers to it. */
    private final WebSocketClient sockets;

    private final BlockingQueue<String> told = new LinkedBlockingQueue<>();

    private int services;

    /** Connects so many, and founds the cluster that they belong to. */
    Machines(Api api, int count) throws Exception {
        this.api = api;
        sockets = vertx.createWebSocketClient(new WebSocketClientOptions().setMaxConnections(count));
        api.ask(new ApiRequest("CreateCluster", new JsonObject()));
        JsonArray needs = api.ask(ApiRequest.definition("app"))
                .getJsonObject("taskDefinition")
                .getJsonArray("requiresAttributes");
        var machine = new JsonObject()
                .put("totalResources", new JsonArray().add(room("CPU")).add(room("MEMORY")))
                .put("attributes", needs);
        api.askAll(
                count,
                _ -> new ApiRequest("RegisterContainerInstance", machine),
                answer -> connect(answer.getJsonObject("containerInstance").getString("containerInstanceArn")));
    }

    private static JsonObject room(String resource) {
        return new JsonObject().put("name", resource).put("type", "INTEGER").put("integerValue", ROOM);
    }

    private void connect(String instance) {
        String id = instance.substring(instance.lastIndexOf('/') + 1);
        String path = "/acs/ws?agentVersion=1.0&containerInstanceArn=" + id;
        var uri = URI.create("http://127.0.0.1:" + api.port() + path);
        var options = new WebSocketConnectOptions()
                .setHost("127.0.0.1")
                .setPort(api.port())
                .setURI(path);
        ApiRequest.signature("GET", uri, Map.of(), new byte[0]).forEach(options::addHeader);
        WebSocket socket = sockets.connect(options).await();
        socket.textMessageHandler(frame -> answer(socket, frame));
    }

    private void answer(WebSocket socket, String frame) {
        try {
            switch (AcsCodec.decode(frame)) {
                case HeartbeatMessage beat ->
                    socket.writeTextMessage(AcsCodec.encode(new HeartbeatAckRequest(beat.messageId())));
                case PayloadMessage payload -> {
                    payload.tasks().stream().map(AcsTask::arn).forEach(told::add);
                    socket.writeTextMessage(AcsCodec.encode(
                            new AckRequest(payload.clusterArn(), payload.containerInstanceArn(), payload.messageId())));
                }
                case null, default -> {}
            }
        } catch (MalformedMessageException malformed) {
            throw new IllegalStateException(malformed);
        }
    }

    /**
     * Lets services start so many tasks, and returns once all of them run.
     *
     * @return the names of a hundred, from all over
     */
    JsonArray run(int tasks) throws ExecutionException, InterruptedException {
        int more = Math.ceilDiv(tasks, TASKS_OF_A_SERVICE);
        int before = services;
        services += more;
        api.askAll(more, i -> service(before + i, tasks / more + (i < tasks % more ? 1 : 0)), _ -> {});
        Queue<String> shown = new ConcurrentLinkedQueue<>();
        int step = Math.max(1, tasks / SHOWN);
        var running = new AtomicInteger();
        api.askAll(
                tasks,
                i -> {
                    String task = nextTold();
                    if (i % step == 0 && i / step < SHOWN) {
                        shown.add(task);
                    }
                    return runs(task);
                },
                _ -> tell(running.incrementAndGet(), tasks));
        return new JsonArray(shown.stream().toList());
    }

    /** Returns once all services are deployed: 40 s after their last task runs, as in ECS. */
    void awaitDeployments() throws IOException {
        try (var connection = new HttpConnection(api.port())) {
            for (int i = 0; i < services; i++) {
                String service = name(i);
                Scratch.await(service, () -> isDeployed(connection, service) ? service : null);
            }
        }
    }

    private static boolean isDeployed(HttpConnection connection, String service) {
        var one = new JsonObject().put("services", new JsonArray().add(service));
        try {
            return new ApiRequest("DescribeServices", one)
                    .ask(connection)
                    .getJsonArray("services")
                    .getJsonObject(0)
                    .getJsonArray("deployments")
                    .getJsonObject(0)
                    .getString("rolloutState")
                    .equals("COMPLETED");
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /** A million takes a while. */
    private static void tell(int running, int tasks) {
        if (running % TOLD_OF == 0) {
            System.err.printf("%,d of %,d tasks run%n", running, tasks);
        }
    }

    private static ApiRequest service(int number, int tasks) {
        return new ApiRequest(
                "CreateService",
                new JsonObject()
                        .put("serviceName", name(number))
                        .put("taskDefinition", "app")
                        .put("desiredCount", tasks));
    }

    private static String name(int service) {
        return "service-" + service;
    }

    private String nextTold() {
        try {
            String task = told.poll(PATIENCE_SECONDS, TimeUnit.SECONDS);
            if (task == null) {
                throw new IllegalStateException("not all tasks were placed");
            }
            return task;
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(interrupted);
        }
    }

    private static ApiRequest runs(String task) {
        String container = UUID.randomUUID().toString().replace("-", "");
        var main = new JsonObject()
                .put("containerName", "main")
                .put("runtimeId", container + container)
                .put("status", AcsTask.RUNNING);
        return new ApiRequest(
                "SubmitTaskStateChange",
                new JsonObject()
                        .put("task", task)
                        .put("status", AcsTask.RUNNING)
                        .put("containers", new JsonArray().add(main)));
    }

    @Override
    public void close() {
        vertx.close().await();
    }
}
