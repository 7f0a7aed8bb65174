package io.gantry.bench;

import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** Three whole nodes, used as a key-value store through the signed API of Parameter Store. */
record ApiGroup(List<Node> nodes) {
    /** Starts them and waits until each serves. */
    static ApiGroup start(Scratch scratch) throws IOException {
        int first = Scratch.freePorts(Node.PORTS * RaftGroup.NODES);
        List<Integer> ports = IntStream.range(0, RaftGroup.NODES)
                .mapToObj(i -> first + i * Node.PORTS)
                .toList();
        var nodes = new ArrayList<Node>();
        for (int i = 0; i < ports.size(); i++) {
            nodes.add(new Node(scratch, "node" + i, List.of(), ports, i));
        }
        nodes.forEach(Node::await);
        return new ApiGroup(List.copyOf(nodes));
    }

    List<Process> processes() {
        return nodes.stream().map(Node::process).toList();
    }

    static ApiRequest put(int key) {
        return new ApiRequest(
                ApiRequest.Service.SSM,
                "PutParameter",
                new JsonObject()
                        .put("Name", RaftBench.key(key))
                        .put("Value", RaftBench.VALUE)
                        .put("Type", "String")
                        .put("Overwrite", true));
    }

    static ApiRequest get(int key) {
        return new ApiRequest(ApiRequest.Service.SSM, "GetParameter", new JsonObject().put("Name", RaftBench.key(key)));
    }

    /** Lets callers send requests for random keys, each over its own connection. Signing is not measured. */
    Measured measure(boolean atLeader, IntFunction<ApiRequest> request, int callers, Duration time) throws Exception {
        int port = member(atLeader).port();
        List<byte[]> signed = IntStream.range(0, RaftBench.KEYS)
                .mapToObj(key -> request.apply(key).signed(port))
                .toList();
        var connections = new ArrayList<HttpConnection>();
        try {
            var calls = new ArrayList<Load.Call>();
            for (int i = 0; i < callers; i++) {
                var connection = new HttpConnection(port);
                connections.add(connection);
                calls.add(() -> connection.askWithRetries(
                        signed.get(ThreadLocalRandom.current().nextInt(signed.size()))));
            }
            return Load.run(calls, time);
        } finally {
            for (HttpConnection each : connections) {
                each.close();
            }
        }
    }

    /** The node that leads now, or one that follows. */
    Api member(boolean leading) {
        String role = leading ? "LEADER" : "FOLLOWER";
        return Scratch.await(
                "a node that is " + role,
                () -> nodes.stream()
                        .map(Node::api)
                        .filter(api -> role.equals(role(api)))
                        .findFirst()
                        .orElse(null));
    }

    private static String role(Api api) {
        try (var page =
                URI.create("http://127.0.0.1:" + api.port() + "/status").toURL().openStream()) {
            return new JsonObject(new String(page.readAllBytes(), StandardCharsets.UTF_8)).getString("role");
        } catch (IOException ended) {
            throw new UncheckedIOException(ended);
        }
    }
}
