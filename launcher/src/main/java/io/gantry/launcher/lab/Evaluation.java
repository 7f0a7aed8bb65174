package io.gantry.launcher.lab;

import io.gantry.launcher.lab.load.Recording;
import io.gantry.launcher.lab.load.TaskSeries;
import io.gantry.launcher.lab.result.ExperimentResult;
import io.gantry.launcher.lab.result.ExperimentResult.*;
import java.net.URI;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.stream.DoubleStream;
import org.jspecify.annotations.Nullable;

/** Computes the result of an experiment from what was recorded; pure. */
record Evaluation(Experiment experiment, List<Injected> injected, Recording requests, TaskSeries tasks) {
    /** A fault's actual times, in seconds since the start of the load. */
    record Injected(String kind, List<String> targets, double start, double end) {}

    ExperimentResult result(URI url, String cluster, Instant start) {
        Totals totals = requests.totals();
        List<FaultRun> faults = injected.stream().map(this::faultRun).toList();
        List<Expectation> expectations = experiment.limits().entrySet().stream()
                .map(limit -> limit.getKey().check(limit.getValue(), totals, faults))
                .toList();
        return new ExperimentResult(
                experiment.name(),
                url.toString(),
                cluster,
                start.truncatedTo(ChronoUnit.MILLIS).toString(),
                expectations.stream().allMatch(Expectation::passed),
                totals,
                requests.seconds(tasks),
                faults,
                expectations);
    }

    private FaultRun faultRun(Injected fault) {
        return new FaultRun(
                fault.kind(),
                fault.targets(),
                fault.start(),
                fault.end(),
                recovery(fault, requests::recovery),
                recovery(fault, tasks::recovery));
    }

    /**
     * A fault is observed until the next one that starts after its end. If there is no recovery by then, the
     * observation goes on through that fault.
     */
    private @Nullable Double recovery(Injected fault, BiFunction<Double, Double, @Nullable Double> between) {
        double loadEnd = experiment.load().seconds();
        return DoubleStream.concat(
                        injected.stream()
                                .mapToDouble(Injected::start)
                                .filter(start -> start > fault.end() + 1 && start < loadEnd)
                                .sorted(),
                        DoubleStream.of(loadEnd))
                .mapToObj(until -> between.apply(fault.start(), until))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }
}
