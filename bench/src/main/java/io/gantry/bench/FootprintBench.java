package io.gantry.bench;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** How soon the processes serve, and what they need. */
@Command(
        name = "footprint",
        description = {
            "Measure the startup time and memory of a node and a worker.",
            "Compares them with their targets."
        })
final class FootprintBench implements Callable<Integer> {
    private static final int MACHINES = 1_000;
    private static final List<Double> NODE_MILLIS = List.of(1_200.0);
    private static final List<Double> NODE_MIB = List.of(160.0);

    @Mixin
    private Options options = new Options();

    @Option(
            names = "--tasks",
            paramLabel = "N",
            description = "tasks that the node holds at the end (default: ${DEFAULT-VALUE})")
    private int tasks = 100_000;

    @Option(
            names = "--engine",
            paramLabel = "ENGINE",
            description = "the worker's engine: docker or process (default: ${DEFAULT-VALUE})")
    private String engine = "docker";

    private final List<Double> nodeServes = new ArrayList<>();
    private final List<Double> nodeIdle = new ArrayList<>();
    private final List<Double> nodeCache = new ArrayList<>();
    private final List<Double> workerServes = new ArrayList<>();
    private final List<Double> workerIdle = new ArrayList<>();

    @Override
    public Integer call() throws Exception {
        Report report = options.report("footprint", "what it should be at most");
        for (int run = 1; run < options.runs(); run++) {
            try (Scratch scratch = options.scratch()) {
                start(scratch);
            }
        }
        try (Scratch scratch = options.scratch()) {
            Node node = start(scratch);
            report.add("a node serves after", "ms", nodeServes, NODE_MILLIS);
            report.add("its memory, idle", "MiB", nodeIdle, NODE_MIB);
            report.add("of which the cache of its classes", "MiB", nodeCache, List.of());
            report.add("a " + engine + " worker is connected after", "ms", workerServes, List.of(800.0));
            report.add("its memory, idle", "MiB", workerIdle, List.of(90.0));
            addUncached(scratch, report);
            fill(node, report);
        }
        report.end();
        return 0;
    }

    /** The cache also holds classes that an idle node has no use for yet. */
    private static void addUncached(Scratch scratch, Report report) throws IOException {
        long began = System.nanoTime();
        Node node = new Node(scratch, "uncached", List.of("-XX:AOTMode=off"));
        node.await();
        double serves = Measured.millisSince(began);
        double memory = new Memory(node.process()).settled();
        node.process().destroyForcibly().onExit().join();
        report.add("a node without that cache serves after", "ms", List.of(serves), NODE_MILLIS);
        report.add("its memory, idle", "MiB", List.of(memory), NODE_MIB);
    }

    private Node start(Scratch scratch) throws IOException {
        long began = System.nanoTime();
        Node node = new Node(scratch, "node", List.of());
        node.await();
        nodeServes.add(Measured.millisSince(began));
        nodeIdle.add(new Memory(node.process()).settled());
        nodeCache.add(new Memory(node.process()).mapped(".aot"));
        node.api().ask(new ApiRequest("CreateCluster", new JsonObject()));
        began = System.nanoTime();
        Process worker = worker(scratch, node);
        Scratch.await("a worker", () -> connected(node, worker));
        workerServes.add(Measured.millisSince(began));
        workerIdle.add(new Memory(worker).settled());
        worker.destroyForcibly().onExit().join();
        return node;
    }

    private Process worker(Scratch scratch, Node node) throws IOException {
        Path settings = scratch.file("worker.yaml");
        Path data = Files.createDirectories(scratch.file("worker"));
        var text = new JsonObject()
                .put("data-dir", data.toString())
                .put(
                        "endpoints",
                        new JsonArray().add("http://127.0.0.1:" + node.api().port()))
                .put("engine", engine)
                .put("credentials-file", node.credentials().toString())
                .put("metadata-port", String.valueOf(Scratch.freePorts(1)))
                .put("introspection-port", "0")
                .put("link-local-endpoint", "false");
        Files.writeString(settings, text.encode());
        return scratch.program("worker", List.of(), "worker", settings);
    }

    private @Nullable Boolean connected(Node node, Process worker) {
        if (!worker.isAlive()) {
            throw new Unprepared("The worker has ended. Does the engine '%s' work here? --engine process needs none."
                    .formatted(engine));
        }
        try (var page = URI.create("http://127.0.0.1:" + node.api().port() + "/status")
                .toURL()
                .openStream()) {
            String text = new String(page.readAllBytes(), StandardCharsets.UTF_8);
            return new JsonObject(text).getInteger("workers") > 0 ? true : null;
        } catch (IOException broken) {
            return null;
        }
    }

    private void fill(Node node, Report report) throws Exception {
        try (var machines = new Machines(node.api(), MACHINES)) {
            machines.run(tasks);
            report.add(
                    "memory of a node with %,d tasks".formatted(tasks),
                    "MiB",
                    List.of(new Memory(node.process()).settled()),
                    List.of());
        }
    }
}
