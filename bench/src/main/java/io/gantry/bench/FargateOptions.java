package io.gantry.bench;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Selects the Fargate case of a benchmark, and runs it for each size and distribution. */
final class FargateOptions {
    private static final Pattern SIZE = Pattern.compile("([1-9]\\d{0,5})/([1-9]\\d{0,3})");

    @Option(
            names = "--fargate",
            split = ",",
            paramLabel = "TASKS/WORKERS",
            description = "measure Fargate services with load balancers in one VPC instead, at these sizes")
    private List<String> sizes = List.of();

    @Option(
            names = "--baseline",
            paramLabel = "DIR",
            description = "with --fargate: another distribution to compare with")
    private @Nullable Path baseline;

    record Size(int tasks, int workers) {
        @Override
        public String toString() {
            return tasks + "/" + workers;
        }
    }

    /** One run, whose nodes and workers the scratch starts. */
    interface Run<T> {
        T measure(Scratch scratch, Size size) throws Exception;
    }

    /** The runs of one size; {@code peer} is empty if there is nothing to compare with. */
    record Results<T>(Size size, List<T> own, List<T> peer) {
        void add(Report report, String what, String unit, Function<T, Double> figure) {
            report.add(
                    size + ": " + what,
                    unit,
                    own.stream().map(figure).toList(),
                    peer.stream().map(figure).toList());
        }
    }

    boolean isSelected() {
        if (sizes.isEmpty() && baseline != null) {
            throw new Unprepared("--baseline needs --fargate.");
        }
        return !sizes.isEmpty();
    }

    String peer() {
        return baseline == null ? "the first size" : baseline.toString();
    }

    <T> List<Results<T>> measure(Options options, Run<T> run) throws Exception {
        if (baseline != null && !Files.exists(baseline.resolve("lib/gantry.jar"))) {
            throw new Unprepared("--baseline: %s has no lib/gantry.jar.".formatted(baseline));
        }
        var all = new ArrayList<Results<T>>();
        for (Size size : sizes.stream().map(FargateOptions::parse).toList()) {
            var own = new ArrayList<T>();
            var peer = new ArrayList<T>();
            for (int i = 0; i < options.runs(); i++) {
                own.add(measure(options, run, size, null));
                if (baseline != null) {
                    peer.add(measure(options, run, size, baseline));
                }
            }
            all.add(new Results<>(
                    size,
                    own,
                    baseline == null && !all.isEmpty() ? all.getFirst().own() : peer));
        }
        return all;
    }

    private static <T> T measure(Options options, Run<T> run, Size size, @Nullable Path distribution) throws Exception {
        try (Scratch scratch = options.scratch()) {
            scratch.use(distribution);
            T result = run.measure(scratch, size);
            // The table may be many minutes away.
            System.err.printf("%s%s: %s%n", size, distribution == null ? "" : ", baseline", result);
            return result;
        }
    }

    private static Size parse(String text) {
        Matcher match = SIZE.matcher(text);
        if (match.matches()) {
            var size = new Size(Integer.parseInt(match.group(1)), Integer.parseInt(match.group(2)));
            if (size.tasks() <= FargateServices.MAX_TASKS && size.tasks() >= 10 * size.workers()) {
                return size;
            }
        }
        throw new Unprepared(
                "--fargate: '%s' is not a size such as 4000/200, with at most %d tasks and at least 10 for each worker."
                        .formatted(text, FargateServices.MAX_TASKS));
    }
}
