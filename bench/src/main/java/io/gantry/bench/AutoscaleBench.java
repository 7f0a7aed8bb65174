package io.gantry.bench;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.function.ToDoubleFunction;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** A load step on two equal services, one of which scales with AWS's timing. */
@Command(
        name = "autoscale",
        description = {
            "Measure how fast a service scales out.",
            "Reports the time from a load step to the scaling decision and to healthy capacity, and the slow or failed requests, compared with AWS's timing."
        })
final class AutoscaleBench implements Callable<Integer> {
    @Mixin
    private Options options = new Options();

    @Option(
            names = "--load",
            paramLabel = "SECONDS",
            description =
                    "duration of the high load; AWS's timing needs up to 240 to decide (default: ${DEFAULT-VALUE})")
    private int loadSeconds = 300;

    @Override
    public Integer call() throws Exception {
        if (loadSeconds < 1 || options.runs() < 1) {
            throw new Unprepared("--load and --runs must be at least 1.");
        }
        try (Scratch scratch = options.scratch();
                var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            Report report = options.report("autoscale", "AWS's timing");
            Api api = LocalInstallation.start(scratch, "quickstart", 1, 2, "docker")
                    .api();
            var fast = new ArrayList<LoadStep>();
            var aws = new ArrayList<LoadStep>();
            for (int run = 0; run < options.runs(); run++) {
                try (var ours = ScaledService.create(api, "fast" + run, "fast");
                        var theirs = ScaledService.create(api, "aws" + run, "aws")) {
                    Poll.until("the first tasks", () -> ours.healthy() > 0 && theirs.healthy() > 0);
                    var peer = threads.submit(() -> LoadStep.run(theirs, loadSeconds));
                    fast.add(LoadStep.run(ours, loadSeconds));
                    aws.add(peer.get());
                }
            }
            add(report, "load step to decision", "s", fast, aws, LoadStep::decidedSeconds);
            add(report, "load step to healthy capacity", "s", fast, aws, LoadStep::healthySeconds);
            add(report, "requests slower than 1 s", "%", fast, aws, LoadStep::slowPercent);
            add(report, "failed requests", "%", fast, aws, LoadStep::failedPercent);
            report.end();
        }
        return 0;
    }

    private void add(
            Report report,
            String what,
            String unit,
            List<LoadStep> fast,
            List<LoadStep> aws,
            ToDoubleFunction<LoadStep> figure) {
        List<Double> ours = values(fast, figure);
        List<Double> theirs = values(aws, figure);
        if (!ours.isEmpty()) {
            report.add(what, unit, ours, theirs);
        }
        if (ours.isEmpty() || theirs.isEmpty()) {
            System.out.printf(
                    "%s: not reached within %d s with %s%n",
                    what, loadSeconds, ours.isEmpty() ? "Gantry's timing" : "AWS's timing");
        }
    }

    /** Empty unless every run has the figure, as a median of the others would flatter. */
    private static List<Double> values(List<LoadStep> runs, ToDoubleFunction<LoadStep> figure) {
        List<Double> all = runs.stream().map(figure::applyAsDouble).toList();
        return all.contains(Double.NaN) ? List.of() : all;
    }
}
