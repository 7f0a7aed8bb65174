package io.gantry.bench;

import com.sun.management.UnixOperatingSystemMXBean;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.management.ManagementFactory;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** What a node does with very many tasks and workers. */
@Command(
        name = "scale",
        description = {
            "Measure one node with a million tasks on ten thousand workers.",
            "Each worker has its own connection. Compares with a hundred tasks on ten workers.",
            "Those tasks have no network. With --fargate, measures what one more task costs among Fargate services."
        })
final class ScaleBench implements Callable<Integer> {
    private static final int FEW_TASKS = 100;
    private static final int FEW_WORKERS = 10;
    private static final int MIB_OF_A_NODE = 200;
    private static final int TASKS_PER_MIB = 1_000;

    /** What lives long needs the room; by default a third of the heap would be for what does not. */
    private static final String YOUNG = "-XX:MaxNewSize=128m";

    private static final int FILES_OF_A_NODE = 500;
    private static final double BYTES_OF_A_MIB = 1 << 20;

    /** Agents are sent one so often. */
    private static final Duration HEARTBEAT = Duration.ofSeconds(15);

    @Mixin
    private Options options = new Options();

    @Mixin
    private FargateOptions fargate = new FargateOptions();

    @Option(names = "--tasks", paramLabel = "N", description = "number of tasks (default: ${DEFAULT-VALUE})")
    private int tasks = 1_000_000;

    @Option(names = "--workers", paramLabel = "N", description = "number of workers (default: ${DEFAULT-VALUE})")
    private int workers = 10_000;

    private final List<Condition> few = new ArrayList<>();
    private final List<Condition> many = new ArrayList<>();

    /**
     * How a node does.
     *
     * @param heap mebibytes of all that it refers to
     * @param each bytes by which that grows with each task
     * @param memory mebibytes that it has of the machine's memory then
     * @param cpuMillis that it uses in a second in which nobody asks anything
     */
    private record Condition(
            double heap,
            double each,
            double memory,
            double cpuMillis,
            Measured describe,
            double snapshotMillis,
            double startMillis) {

        String summary() {
            return "%.0f MiB, %.0f bytes for each task, snapshot %.0f ms, start %.0f ms"
                    .formatted(memory, each, snapshotMillis, startMillis);
        }
    }

    @Override
    public Integer call() throws Exception {
        if (fargate.isSelected()) {
            return FargateScale.run(options, fargate);
        }
        checkFiles();
        Report report = options.report("scale", "the same with 100 tasks on 10 workers");
        for (int run = 0; run < options.runs(); run++) {
            few.add(measure(FEW_TASKS, FEW_WORKERS));
            many.add(measure(tasks, workers));
            // The table may be half an hour away.
            System.err.printf(
                    "run %d of %d: %s%n",
                    run + 1, options.runs(), many.getLast().summary());
        }
        add(report, "memory", "MiB", Condition::memory);
        add(report, "of which objects", "MiB", Condition::heap);
        report.add("of which for each task", "bytes", figures(many, Condition::each), List.of());
        add(report, "processor while nobody asks", "ms/s", Condition::cpuMillis);
        report.add("of which for each heartbeat", "us", heartbeatMicros(), List.of());
        add(report, "DescribeTasks of 100", "p50 ms", run -> run.describe().p50Millis());
        add(report, "DescribeTasks of 100", "p99 ms", run -> run.describe().p99Millis());
        add(report, "snapshot", "ms", Condition::snapshotMillis);
        add(report, "start until it serves", "ms", Condition::startMillis);
        report.end();
        return 0;
    }

    private void add(Report report, String what, String unit, Function<Condition, Double> figure) {
        report.add(what, unit, figures(many, figure), figures(few, figure));
    }

    private static List<Double> figures(List<Condition> runs, Function<Condition, Double> figure) {
        return runs.stream().map(figure).toList();
    }

    private List<Double> heartbeatMicros() {
        double beats = (double) (workers - FEW_WORKERS) / HEARTBEAT.toSeconds();
        return IntStream.range(0, many.size())
                .mapToObj(run -> (many.get(run).cpuMillis() - few.get(run).cpuMillis()) * 1e3 / beats)
                .toList();
    }

    private void checkFiles() {
        var system = ManagementFactory.getPlatformMXBean(UnixOperatingSystemMXBean.class);
        long files = system.getMaxFileDescriptorCount();
        if (files < workers + FILES_OF_A_NODE) {
            throw new Unprepared(
                    "%d sockets need as many open files, but a process may have %d. As root: ulimit -n %d; or take fewer: --workers"
                            .formatted(workers, files, workers + FILES_OF_A_NODE));
        }
    }

    private Condition measure(int someTasks, int someWorkers) throws Exception {
        String most = "-Xmx" + (MIB_OF_A_NODE + someTasks / TASKS_PER_MIB) + "m";
        try (Scratch scratch = options.scratch()) {
            var node = new Node(scratch, "node", List.of(most, YOUNG));
            node.await();
            try (var machines = new Machines(node.api(), someWorkers)) {
                var memory = new Memory(node.process());
                // The end of the log is in memory too; it is full by now, whatever more there is.
                int first = someTasks / 2;
                machines.run(first);
                double half = memory.heap();
                JsonArray some = machines.run(someTasks - first);
                // Until then the leader looks at services, which would count as heartbeats.
                machines.awaitDeployments();
                double cpuMillis = idle(node);
                double heap = memory.heap();
                double resident = memory.resident();
                Measured describe = describe(node.api(), some);
                double snapshotMillis = snapshot(node.api());
                node.restart();
                long began = System.nanoTime();
                node.await();
                return new Condition(
                        heap / BYTES_OF_A_MIB,
                        (heap - half) / (someTasks - first),
                        resident,
                        cpuMillis,
                        describe,
                        snapshotMillis,
                        Measured.millisSince(began));
            }
        }
    }

    private static double idle(Node node) throws IOException {
        var threads = new NodeThreads(node.process());
        double before = threads.workMillis();
        LockSupport.parkNanos(HEARTBEAT.toNanos());
        return (threads.workMillis() - before) / HEARTBEAT.toSeconds();
    }

    private Measured describe(Api api, JsonArray some) throws Exception {
        var call = new ApiRequest("DescribeTasks", new JsonObject().put("tasks", some));
        byte[] request = call.signed(api.port());
        try (var connection = new HttpConnection(api.port())) {
            return Load.run(1, options.time(), () -> connection.askWithRetries(request));
        }
    }

    /** All that the node knows, as {@code gantry snapshot save} fetches it. */
    private static double snapshot(Api api) throws IOException {
        byte[] body = "{}".getBytes(StandardCharsets.UTF_8);
        var uri = URI.create("http://127.0.0.1:" + api.port() + "/gantry/snapshot");
        long began = System.nanoTime();
        var connection = (HttpURLConnection) uri.toURL().openConnection();
        connection.setDoOutput(true);
        Map<String, String> headers = Map.of("Content-Type", "application/json");
        headers.forEach(connection::setRequestProperty);
        ApiRequest.signature("POST", uri, headers, body).forEach(connection::setRequestProperty);
        try (OutputStream out = connection.getOutputStream()) {
            out.write(body);
        }
        try (InputStream in = connection.getInputStream()) {
            in.transferTo(OutputStream.nullOutputStream());
        }
        return Measured.millisSince(began);
    }
}
