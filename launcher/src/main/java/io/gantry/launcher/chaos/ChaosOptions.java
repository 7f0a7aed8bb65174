package io.gantry.launcher.chaos;

import io.gantry.launcher.chaos.ChaosExperiment.Plan;
import io.gantry.launcher.local.Exclusive;
import io.gantry.launcher.local.Installation;
import io.gantry.launcher.local.Layout;
import io.gantry.launcher.local.LocalProcess;
import io.gantry.launcher.local.Session;
import io.gantry.launcher.options.HomeOption;
import io.gantry.launcher.text.Durations;
import io.gantry.launcher.text.Failure;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** What all faults have in common. */
final class ChaosOptions {
    private static final int WELL = 0;
    private static final int NOT_WELL = 1;

    @Mixin
    private final HomeOption home = new HomeOption();

    @Parameters(
            arity = "1..*",
            paramLabel = "NODE",
            description =
                    "a name such as n1 or w2, or leader, any-node or any-worker, which are resolved in each round; several targets are hit at once")
    private List<String> words = new ArrayList<>();

    @Option(
            names = "--for",
            paramLabel = "DURATION",
            converter = Durations.Span.class,
            defaultValue = "30s",
            description = "duration of the fault (default: ${DEFAULT-VALUE})")
    private Duration duration = Duration.ofSeconds(30);

    @Option(
            names = "--times",
            paramLabel = "N",
            defaultValue = "1",
            description = "number of rounds, up to 1000 (default: ${DEFAULT-VALUE})")
    private int times = 1;

    @Option(
            names = "--every",
            paramLabel = "DURATION",
            converter = Durations.Span.class,
            description =
                    "minimum interval between faults; each round also waits for recovery (default: as soon as recovered)")
    private @Nullable Duration every;

    @Option(names = "--json", description = "print the report as JSON; progress goes to stderr")
    private boolean json;

    Layout layout() {
        return home.layout();
    }

    /** The members of these names, which are not drawn. */
    List<LocalProcess> members(List<String> names) {
        Installation installation = Installation.open(layout());
        return names.stream().map(installation::member).toList();
    }

    /** Runs the experiment and prints its report; 1 if the installation did not get well again. */
    int run(Fault fault) {
        Duration shortest = Duration.ofMillis(100);
        Durations.inRange("--for", duration, shortest, Duration.ofDays(1));
        if (every != null) {
            Durations.inRange("--every", every, shortest, Duration.ofDays(1));
        }
        if (times < 1 || times > 1_000) {
            throw new Failure("--times must be from 1 to 1000.");
        }
        PrintStream out = json ? System.err : System.out;
        Session session = Session.open(layout());
        List<ChaosRound> rounds = new ArrayList<>();
        Exclusive.run(layout(), () -> {
            new Healing(session).run(true).forEach(out::println);
            var plan = new Plan(fault, List.copyOf(words), duration, times, every);
            rounds.addAll(new ChaosExperiment(session, plan, out).run(some -> print(fault, some)));
        });
        print(fault, rounds);
        return rounds.getLast().wellAfterMillis() == null ? NOT_WELL : WELL;
    }

    private void print(Fault fault, List<ChaosRound> rounds) {
        var report = new ChaosReport(fault.text(), words, duration, rounds);
        if (json) {
            System.out.println(report.json());
        } else if (!rounds.isEmpty()) {
            System.out.println();
            System.out.print(report.text());
        }
        System.out.flush();
    }
}
