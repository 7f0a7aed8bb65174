package io.gantry.launcher.planning;

import io.gantry.launcher.text.Failure;
import io.gantry.simulator.Outcome;
import io.gantry.simulator.Plan;
import io.gantry.simulator.Scenario;
import io.gantry.simulator.SeedRunner;
import io.gantry.simulator.Shrinker;
import io.gantry.simulator.Shrinker.RunResult;
import io.gantry.simulator.Simulation;
import java.time.Duration;
import java.util.Arrays;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Runs installations in virtual time, and looks whether what must hold does. */
@Command(
        name = "simulate",
        description = {
            "Simulate installations with faults in virtual time.",
            "",
            "Runs random workloads and faults, and checks invariants. Each run is determined by its seed: --seed N --trace replays one. A failing run is minimized before it is reported.",
            "",
            "Examples:",
            "  gantry simulate --seeds 1..1000",
            "  gantry simulate --seeds 1..100 --minutes 60 --nodes 5 --workers 50",
            "  gantry simulate --scenario zone-loss --seed 7 --trace",
            "",
            "With --from, it starts from a snapshot and predicts the effect of a failure, drain or deployment on the services. It does not contact the installation.",
            "",
            "  gantry snapshot save today",
            "  gantry simulate --from today --fail zone=b",
            "  gantry simulate --from today --deploy new.json --fail instance=ID@5m",
            ""
        })
public final class SimulateCommand implements Callable<Integer> {
    private static final Pattern RANGE = Pattern.compile("(\\d{1,18})(?:\\.\\.(\\d{1,18}))?");
    private static final int SHRINKING_RUNS = 200;
    private static final long REPORT_NANOS = 5_000_000_000L;

    @Option(
            names = {"--seeds", "--seed"},
            paramLabel = "FIRST..LAST",
            description = "seed or range of seeds (default: 1..100; with --from, a single seed, default 1)")
    private @Nullable String seeds;

    @Option(
            names = "--minutes",
            paramLabel = "N",
            description =
                    "simulated minutes with faults, after which they are healed and the installation must converge (default: 5); with --from, the maximum simulated time (default: 30)")
    private @Nullable Integer minutes;

    @Option(
            names = "--scenario",
            paramLabel = "NAME",
            description =
                    "faults to inject: all, calm, leader-loss, quorum-loss, worker-loss, zone-loss, power-loss, partitions, bad-disks or wrong-clocks; or recovery, which runs databases, caches and queues through lost disks and restores (default: ${DEFAULT-VALUE})")
    private String scenario = "all";

    @Option(
            names = "--nodes",
            paramLabel = "N",
            description = "control plane nodes (default: 1, 3 or 5, depending on the seed; with --from, 1)")
    private int nodes;

    @Option(names = "--workers", paramLabel = "N", description = "workers (default: 3 to 14, depending on the seed)")
    private int workers;

    @Option(
            names = "--users",
            paramLabel = "N",
            description = "simulated clients (default: 1 to 6, depending on the seed)")
    private int users;

    @Option(names = "--faults", paramLabel = "N", description = "average faults per minute (default: ${DEFAULT-VALUE})")
    private double faults = 2;

    @Option(names = "--trace", description = "print every event; needs a single seed")
    private boolean trace;

    @ArgGroup(validate = false, heading = "%nAn installation of your own:%n")
    private ForecastOptions own = new ForecastOptions();

    private long good;
    private double simulatedSeconds;
    private long events;
    private @Nullable RunResult failed;

    @Override
    public Integer call() throws InterruptedException {
        boolean forecasts = own.areGiven();
        Matcher range = RANGE.matcher(seeds == null ? forecasts ? "1" : "1..100" : seeds);
        if (!range.matches()) {
            throw new Failure("--seeds must be a number or a range, such as 1..1000.");
        }
        long first = Long.parseLong(range.group(1));
        long last = range.group(2) == null ? first : Long.parseLong(range.group(2));
        if (forecasts) {
            return own.forecast(first, nodes, minutes, trace);
        }
        Duration length = Duration.ofMinutes(minutes == null ? 5 : minutes);
        var shape = new Plan.Shape(scenario(), nodes, workers, users, length, faults);
        if (trace) {
            return traced(Plan.of(first, shape));
        }
        return all(shape, first, last);
    }

    private Scenario scenario() {
        String name = scenario.toUpperCase(Locale.ROOT).replace('-', '_');
        return Arrays.stream(Scenario.values())
                .filter(each -> each.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new Failure("Unknown scenario %s. Use one of: %s.".formatted(scenario, names())));
    }

    private static String names() {
        return Arrays.stream(Scenario.values())
                .map(each -> each.name().toLowerCase(Locale.ROOT).replace('_', '-'))
                .collect(Collectors.joining(", "));
    }

    private static int traced(Plan plan) {
        Outcome outcome = new Simulation(plan, System.out::println).run();
        System.out.println("%d events, %d commands; trace checksum %s"
                .formatted(outcome.events(), outcome.commands(), outcome.print()));
        return outcome.isGood() ? 0 : 1;
    }

    private int all(Plan.Shape shape, long first, long last) throws InterruptedException {
        long begun = System.nanoTime();
        long[] reported = {begun};
        new SeedRunner(shape, Runtime.getRuntime().availableProcessors()).run(first, last, found -> {
            note(found);
            long now = System.nanoTime();
            if (now - reported[0] > REPORT_NANOS) {
                reported[0] = now;
                report(begun, last - first + 1);
            }
        });
        report(begun, last - first + 1);
        return failed == null ? 0 : explain(failed);
    }

    private void note(RunResult found) {
        Outcome outcome = found.outcome();
        simulatedSeconds += outcome.simulated().toMillis() / 1_000.0;
        events += outcome.events();
        if (outcome.isGood()) {
            good++;
            return;
        }
        System.out.println("seed %d failed after %d s: %s"
                .formatted(found.plan().seed(), outcome.simulated().toSeconds(), message(outcome)));
        failed = failed == null ? found : failed;
    }

    private static String message(Outcome outcome) {
        Throwable failure = outcome.failure();
        return failure == null ? "" : String.valueOf(failure.getMessage());
    }

    private void report(long begun, long total) {
        double seconds = (System.nanoTime() - begun) / 1e9;
        System.out.println(String.format(
                Locale.ROOT,
                "%d of %d runs passed; %.1f hours simulated in %.0f s, %.0f times real time, %,.0f events/s",
                good,
                total,
                simulatedSeconds / 3_600,
                seconds,
                simulatedSeconds / seconds,
                events / seconds));
    }

    private static int explain(RunResult found) {
        System.out.println("Minimizing seed %d".formatted(found.plan().seed()));
        RunResult least = new Shrinker(line -> System.out.println("  " + line)).shrink(found, SHRINKING_RUNS);
        System.out.println();
        new Simulation(least.plan(), System.out::println).run();
        return 1;
    }
}
