package io.gantry.bench;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command {@code gantry bench metrics}. */
@Command(name = "metrics", description = "Measure the cost of task metrics on the busiest of three nodes.")
final class MetricsBench implements Callable<Integer> {
    private static final int TASKS_PER_SERVICE = 100;
    private static final int TASKS_PER_WORKER = 100;
    private static final int WARM_UP_INTERVALS = 2;
    private static final double MIB = 1 << 20;

    @Mixin
    private final Options options = new Options();

    @Option(names = "--tasks", paramLabel = "N", description = "number of tasks (default: ${DEFAULT-VALUE})")
    private int tasks = 100_000;

    @Option(
            names = "--intervals",
            paramLabel = "N",
            description = "number of 5 s intervals to measure (default: ${DEFAULT-VALUE})")
    private int intervals = 3;

    @Override
    public Integer call() throws Exception {
        Report report = options.report("metrics", "the goal", 1);
        try (Scratch scratch = options.scratch()) {
            RaftGroup group = RaftGroup.start(scratch, PlacementMember.class, PlacementMember.PORTS, List.of("-Xmx1g"));
            Child leader = group.member(true);
            int services = Math.max(1, tasks / TASKS_PER_SERVICE);
            leader.ask("machines " + services + ' ' + TASKS_PER_WORKER);
            askAll(group, i -> "connect " + i + ' ' + RaftGroup.NODES);
            leader.ask("begin 0 " + services + ' ' + TASKS_PER_SERVICE);
            Scratch.await(
                    "all tasks",
                    () -> PlacementBench.acknowledged(group) >= (long) services * TASKS_PER_SERVICE ? true : null);
            askAll(group, i -> "encode " + i + ' ' + RaftGroup.NODES);
            double heap = new Memory(leader.process()).heap();
            askAll(group, _ -> "report " + WARM_UP_INTERVALS);
            long sequence = Long.parseLong(leader.ask("sequence"));
            double cores = askAll(group, _ -> "report " + intervals).stream()
                    .mapToDouble(Double::parseDouble)
                    .max()
                    .orElseThrow();
            long commands = Long.parseLong(leader.ask("sequence")) - sequence;
            String what = "%,d tasks".formatted(services * TASKS_PER_SERVICE);
            report.add(what, "cores", List.of(cores), List.of(0.2));
            report.add(what, "heap MiB", List.of((new Memory(leader.process()).heap() - heap) / MIB), List.of(200.0));
            report.add(what, "commands", List.of((double) commands), List.of());
            report.add(what, "sampled", List.of(Double.parseDouble(leader.ask("sampled"))), List.of());
        }
        report.end();
        return 0;
    }

    private static List<String> askAll(RaftGroup group, IntFunction<String> line) throws Exception {
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var answers = new ArrayList<String>();
            for (var answer : threads.invokeAll(IntStream.range(0, RaftGroup.NODES)
                    .<Callable<String>>mapToObj(i -> () -> group.nodes().get(i).ask(line.apply(i)))
                    .toList())) {
                answers.add(answer.get());
            }
            return answers;
        }
    }
}
