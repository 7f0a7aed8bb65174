package io.gantry.bench;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Measures what one more task costs a node and its workers among {@link FargateServices}. */
final class FargateScale {
    static final List<String> HEAP = List.of("-Xmx1g");

    private static final int MAX_WARM_UP_TASKS = 200;
    private static final Duration MAX_WARM_UP = Duration.ofSeconds(25);

    /** A node reconciles a service again 40 s after each of its tasks has started. */
    private static final Duration SETTLING = Duration.ofSeconds(41);

    private static final int MIN_ROUNDS = 3;
    private static final int MAX_ROUNDS = 21;
    private static final Duration MAX_ROUNDS_TIME = Duration.ofSeconds(20);

    /** Longer than any delay between two steps of a task's start. */
    private static final Duration INTERVAL = Duration.ofMillis(250);

    private static final int IDLE_INTERVALS = 24;

    /** A process that uses less of a core in an interval has finished its work. */
    private static final double QUIET_SHARE = 0.2;

    private final Node node;
    private final FargateWorkers workers;
    private final FargateServices services;
    private final @Nullable RealWorker real;

    /** Milliseconds of CPU time. The worker's includes its data plane's. */
    private record Cpu(double node, double worker, double dataPlane) {
        Cpu minus(Cpu other, double times) {
            return new Cpu(
                    node - other.node * times, worker - other.worker * times, dataPlane - other.dataPlane * times);
        }

        static Cpu median(List<Cpu> all) {
            return new Cpu(medianOf(all, Cpu::node), medianOf(all, Cpu::worker), medianOf(all, Cpu::dataPlane));
        }
    }

    /** The cost of one more task. */
    private record Round(double medianBytes, double maxBytes, double knownMillis, Cpu cpu) {}

    private record Result(Round task, Cpu idlePerSecond, double heapMib, double reconnectSeconds) {}

    private FargateScale(Node node, FargateWorkers workers, FargateServices services, @Nullable RealWorker real) {
        this.node = node;
        this.workers = workers;
        this.services = services;
        this.real = real;
    }

    static int run(Options options, FargateOptions fargate) throws Exception {
        if (RealWorker.canIsolate()) {
            return RealWorker.runIsolated();
        }
        Report report = options.report("scale", fargate.peer());
        for (FargateOptions.Results<Result> results : fargate.measure(options, FargateScale::measure)) {
            results.add(report, "one more task, median worker", "bytes", run -> run.task.medianBytes);
            results.add(report, "one more task, busiest worker", "bytes", run -> run.task.maxBytes);
            results.add(report, "until the last worker knows it", "ms", run -> run.task.knownMillis);
            results.add(report, "the node's CPU for it", "ms", run -> run.task.cpu.node);
            if (RealWorker.isPossible()) {
                results.add(report, "a real worker's CPU for it", "ms", run -> run.task.cpu.worker);
                results.add(report, "of which its data plane", "ms", run -> run.task.cpu.dataPlane);
                results.add(report, "that worker's CPU, idle", "ms/s", run -> run.idlePerSecond.worker);
            }
            results.add(report, "the node's CPU, idle", "ms/s", run -> run.idlePerSecond.node);
            results.add(report, "the node's live heap", "MiB", Result::heapMib);
            results.add(report, "all workers reconnect", "s", Result::reconnectSeconds);
        }
        if (!RealWorker.isPossible()) {
            System.out.println("A real worker was not measured, as that needs root.");
        }
        report.end();
        return 0;
    }

    private static Result measure(Scratch scratch, FargateOptions.Size size) throws Exception {
        var node = new Node(scratch, "node", HEAP);
        node.await();
        try (var workers = new FargateWorkers(List.of(node.api()), size)) {
            var services = new FargateServices(node.api(), size.tasks());
            RealWorker real = RealWorker.isPossible() ? new RealWorker(scratch, node, services) : null;
            services.start(0, services.count());
            return new FargateScale(node, workers, services, real).measure();
        }
    }

    private Result measure() throws Exception {
        int desired = services.tasksOf(0);
        long filled = System.nanoTime();
        warmUp(desired);
        Thread.sleep(Math.max(0, SETTLING.toMillis() - (long) Measured.millisSince(filled)));
        var idle = new ArrayList<Cpu>();
        Cpu first = cpu();
        for (int i = 0; i < IDLE_INTERVALS; i++) {
            idle.add(interval());
        }
        Cpu total = cpu().minus(first, 1);
        double seconds = IDLE_INTERVALS * INTERVAL.toMillis() / 1e3;
        var rounds = new ArrayList<Round>();
        long began = System.nanoTime();
        while (rounds.size() < MIN_ROUNDS
                || (rounds.size() < MAX_ROUNDS && Measured.millisSince(began) < MAX_ROUNDS_TIME.toMillis())) {
            rounds.add(round(++desired, Cpu.median(idle)));
        }
        return new Result(
                new Round(
                        medianOf(rounds, Round::medianBytes),
                        medianOf(rounds, Round::maxBytes),
                        medianOf(rounds, Round::knownMillis),
                        Cpu.median(rounds.stream().map(Round::cpu).toList())),
                new Cpu(total.node / seconds, total.worker / seconds, total.dataPlane / seconds),
                new Memory(node.process()).heap() / (1 << 20),
                reconnectSeconds());
    }

    /** Starts tasks one by one, and stops them again. */
    private void warmUp(int desired) throws Exception {
        long began = System.nanoTime();
        int max = Math.min(MAX_WARM_UP_TASKS, 10 * workers.sessions().size());
        for (int i = 1; i <= max && Measured.millisSince(began) < MAX_WARM_UP.toMillis(); i++) {
            int count = desired + i;
            workers.await(() -> services.scale(0, count));
        }
        services.scale(0, desired);
        services.awaitTargets(0, desired);
        // Service Connect drains them for 3 s.
        Thread.sleep(3_000);
        awaitQuiet();
    }

    /** Starts a task and waits for all that follows from it. The usual idle CPU time is subtracted. */
    private Round round(int desired, Cpu idlePerInterval) throws Exception {
        List<FargateWorker> sessions = workers.sessions();
        long[] before = sessions.stream().mapToLong(FargateWorker::networkBytes).toArray();
        Cpu first = cpu();
        long began = System.nanoTime();
        String address = workers.await(() -> services.scale(0, desired));
        Cpu used;
        do {
            awaitQuiet();
            used = cpu().minus(first, 1).minus(idlePerInterval, Measured.millisSince(began) / INTERVAL.toMillis());
        } while (!services.hasTargets(0, desired));
        long known = sessions.stream()
                .mapToLong(each -> Objects.requireNonNull(each.learnedNanos(address), "a worker lacks " + address))
                .max()
                .orElseThrow();
        long[] bytes = IntStream.range(0, before.length)
                .mapToLong(i -> sessions.get(i).networkBytes() - before[i])
                .sorted()
                .toArray();
        return new Round(
                (double) bytes[bytes.length / 2], (double) bytes[bytes.length - 1], (known - began) / 1e6, used);
    }

    /** Until the last network message of the new sessions. */
    private double reconnectSeconds() throws Exception {
        var offer = workers.offer();
        long began = System.nanoTime();
        workers.reconnect(offer);
        Poll.until(
                "all workers' networks",
                Duration.ofMinutes(10),
                () -> workers.sessions().stream().allMatch(each -> each.networkBytes() > 0));
        awaitQuiet();
        long last = workers.sessions().stream()
                .mapToLong(FargateWorker::lastNetworkNanos)
                .max()
                .orElseThrow();
        return (last - began) / 1e9;
    }

    private void awaitQuiet() throws Exception {
        long began = System.nanoTime();
        while (Measured.millisSince(began) < Duration.ofMinutes(10).toMillis()) {
            long bytes = networkBytes();
            Cpu used = interval();
            if (networkBytes() == bytes && Math.max(used.node, used.worker) < QUIET_SHARE * INTERVAL.toMillis()) {
                return;
            }
        }
        throw new IllegalStateException("the node or the real worker stays busy");
    }

    private long networkBytes() throws IOException {
        return workers.sessions().stream()
                .mapToLong(FargateWorker::networkBytes)
                .sum();
    }

    private Cpu interval() throws IOException, InterruptedException {
        Cpu first = cpu();
        Thread.sleep(INTERVAL);
        return cpu().minus(first, 1);
    }

    private Cpu cpu() throws IOException {
        double own = new NodeThreads(node.process()).workMillis();
        return real == null ? new Cpu(own, 0, 0) : new Cpu(own, real.cpuMillis(), real.dataPlaneMillis());
    }

    private static <T> double medianOf(List<T> all, ToDoubleFunction<T> figure) {
        return all.stream().mapToDouble(figure).sorted().toArray()[all.size() / 2];
    }
}
