package io.gantry.bench;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A node of the control plane, in a process as its users start it. */
final class Node {
    static final int PORTS = 3;

    private final Scratch scratch;
    private final String name;
    private final List<String> options;
    private final Path settings;
    private final Api api;
    private final Path credentials;
    private Process process;

    /**
     * Starts a control plane of a single node, without waiting for it.
     *
     * @param options for the JVM, beside those that nodes have anyway
     */
    Node(Scratch scratch, String name, List<String> options) throws IOException {
        this(scratch, name, options, List.of(Scratch.freePorts(PORTS)), 0);
    }

    /** Starts the node at {@code index} of a group whose APIs are on {@code ports}. */
    Node(Scratch scratch, String name, List<String> options, List<Integer> ports, int index) throws IOException {
        this.api = new Api(ports.get(index));
        this.scratch = scratch;
        this.name = name;
        this.options = options;
        Path data = scratch.file(name);
        credentials = Api.writeKey(data);
        var peers = new JsonArray();
        for (int i = 0; i < ports.size(); i++) {
            peers.add("n" + (i + 1) + "=127.0.0.1:" + ports.get(i));
        }
        // What is JSON is YAML.
        settings = Files.writeString(
                scratch.file(name + ".yaml"),
                new JsonObject()
                        .put("data-dir", data.toString())
                        .put("node-id", "n" + (index + 1))
                        .put("peers", peers)
                        .encode());
        process = start();
    }

    private Process start() throws IOException {
        return scratch.program(name, options, "control-plane", settings);
    }

    /** Ends it as a service manager does, and starts it again without waiting for it. */
    void restart() throws IOException {
        process.destroy();
        process.onExit().join();
        process = start();
    }

    Api api() {
        return api;
    }

    Process process() {
        return process;
    }

    /** A file with the key that it takes. */
    Path credentials() {
        return credentials;
    }

    /** Returns once it has answered a request. */
    void await() {
        var request = new ApiRequest("DescribeClusters", new JsonObject());
        Scratch.await("a node that serves", () -> serves(request) ? this : null);
    }

    /** Asks once: to ask again at once would take a processor from the node that starts. */
    private boolean serves(ApiRequest request) {
        if (!process.isAlive()) {
            throw new IllegalStateException("the node has ended");
        }
        try (var connection = new HttpConnection(api.port())) {
            connection.ask(request.signed(api.port()));
            return true;
        } catch (IOException starting) {
            return false;
        }
    }
}
