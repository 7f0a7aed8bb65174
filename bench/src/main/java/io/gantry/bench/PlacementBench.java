package io.gantry.bench;

import io.gantry.common.check.Check;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** How fast tasks come to the agents of many machines. */
@Command(
        name = "placement",
        description = {
            "Measure task placement throughput.",
            "A task counts once it is planned, replicated to three nodes' disks, applied, and acknowledged by its agent. Compares with one thread that only plans and applies.",
            "Also reports how placement time grows with the number of identical container instances, compared with logarithmic growth.",
            "Those tasks have no network. With --fargate, a task counts once its load balancer's target is healthy."
        })
final class PlacementBench implements Callable<Integer> {
    private static final int MIB_OF_A_NODE = 768;

    /** With a second copy of the state, which is the scheduler's alone, and room for garbage. */
    private static final int TASKS_PER_MIB = 300;

    private static final List<Integer> FLEETS = List.of(625, 1_250, 2_500, 5_000, 10_000, 20_000);
    private static final int RUNS_TO_COMPILE = 4;

    @Mixin
    private Options options = new Options();

    @Mixin
    private FargateOptions fargate = new FargateOptions();

    @Option(
            names = "--workers",
            split = ",",
            paramLabel = "N",
            description = "numbers of container instances (default: ${DEFAULT-VALUE})")
    private List<Integer> workers = List.of(5_000, 10_000);

    @Option(names = "--jobs", paramLabel = "N", description = "number of jobs (default: ${DEFAULT-VALUE})")
    private int jobs = 1_000;

    @Option(names = "--tasks", paramLabel = "N", description = "tasks per job (default: 1000)")
    private int tasks = 1_000;

    @Override
    public Integer call() throws Exception {
        if (fargate.isSelected()) {
            Report report = options.report("placement", fargate.peer());
            fargate.measure(options, PlacementBench::placeFargate)
                    .forEach(results -> results.add(report, "healthy Fargate tasks", "1/s", rate -> rate));
            report.end();
            return 0;
        }
        Report report = options.report("placement", "the scheduler alone");
        for (int machines : workers) {
            var whole = new ArrayList<Double>();
            var alone = new ArrayList<Double>();
            for (int run = 0; run < options.runs(); run++) {
                try (Scratch scratch = options.scratch()) {
                    place(scratch, machines, whole, alone);
                }
            }
            report.add("tasks on %,d in-process agents".formatted(machines), "1/s", whole, alone);
        }
        compareFleets(report);
        report.end();
        return 0;
    }

    /** Tasks a second. The first half of the services warms up the nodes. */
    private static double placeFargate(Scratch scratch, FargateOptions.Size size) throws Exception {
        int first = Scratch.freePorts(Node.PORTS * RaftGroup.NODES);
        List<Integer> ports = IntStream.range(0, RaftGroup.NODES)
                .mapToObj(i -> first + i * Node.PORTS)
                .toList();
        var nodes = new ArrayList<Node>();
        for (int i = 0; i < ports.size(); i++) {
            nodes.add(new Node(scratch, "node" + i, FargateScale.HEAP, ports, i));
        }
        nodes.forEach(Node::await);
        try (var _ = new FargateWorkers(nodes.stream().map(Node::api).toList(), size)) {
            var services = new FargateServices(nodes.getFirst().api(), size.tasks());
            int early = services.count() / 2;
            services.start(0, early);
            long began = System.nanoTime();
            services.start(early, services.count());
            return IntStream.range(early, services.count())
                            .map(services::tasksOf)
                            .sum()
                    * 1e3
                    / Measured.millisSince(began);
        }
    }

    private void compareFleets(Report report) throws IOException {
        Map<Integer, List<Double>> micros = new LinkedHashMap<>();
        try (Scratch scratch = options.scratch()) {
            Child scheduler = scratch.start("scheduler", Scheduler.class, List.of("-Xmx2g"), List.of());
            for (int run = -RUNS_TO_COMPILE; run < options.runs(); run++) {
                for (int machines : FLEETS) {
                    double perSecond = Double.parseDouble(scheduler.ask(machines + " 100 1000"));
                    if (run >= 0) {
                        micros.computeIfAbsent(machines, _ -> new ArrayList<>()).add(1e6 / perSecond);
                    }
                }
            }
        }
        int fewest = FLEETS.getFirst();
        List<Double> least = Check.present(micros.get(fewest), fewest);
        micros.forEach((machines, ours) -> {
            double growth = Math.log(machines) / Math.log(fewest);
            report.add(
                    "a task alone on %,d machines".formatted(machines),
                    "us",
                    ours,
                    least.stream().map(each -> each * growth).toList());
        });
    }

    private void place(Scratch scratch, int machines, List<Double> whole, List<Double> alone) throws IOException {
        long all = (long) jobs * tasks;
        String heap = "-Xmx" + (MIB_OF_A_NODE + all / TASKS_PER_MIB) + "m";
        RaftGroup group = RaftGroup.start(scratch, PlacementMember.class, PlacementMember.PORTS, List.of(heap));
        Child leader = group.member(true);
        // A quarter more than is needed: full machines are another matter.
        leader.ask("machines " + machines + ' ' + (all * 5 / 4 / machines + 1));
        for (int i = 0; i < RaftGroup.NODES; i++) {
            group.nodes().get(i).ask("connect " + i + ' ' + RaftGroup.NODES);
        }
        alone.add(Double.parseDouble(leader.ask("alone " + jobs + ' ' + tasks)));
        // The first half is not counted: nodes run for months, and compile for two minutes.
        int early = jobs / 2;
        begin(leader, 0, early);
        await(group, early);
        long began = System.nanoTime();
        begin(leader, early, jobs);
        await(group, jobs);
        whole.add((all - (double) early * tasks) * 1e9 / (System.nanoTime() - began));
    }

    private void begin(Child leader, int first, int end) throws IOException {
        leader.ask("begin " + first + ' ' + end + ' ' + tasks);
    }

    private void await(RaftGroup group, int begun) {
        long all = (long) begun * tasks;
        Scratch.await("all tasks", () -> acknowledged(group) >= all ? all : null);
    }

    static long acknowledged(RaftGroup group) {
        try {
            long sum = 0;
            for (Child node : group.nodes()) {
                sum += Long.parseLong(node.ask("acknowledged"));
            }
            return sum;
        } catch (IOException ended) {
            throw new UncheckedIOException(ended);
        }
    }
}
