package io.gantry.launcher.planning;

import io.gantry.common.config.Amount;
import io.gantry.control.kernel.raft.Backup;
import io.gantry.control.services.applicationautoscaling.core.decision.Timing;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.launcher.text.Durations;
import io.gantry.launcher.text.TerminalText;
import io.gantry.simulator.forecast.Change;
import io.gantry.simulator.forecast.Forecast;
import io.gantry.simulator.forecast.ForecastRequest;
import io.gantry.simulator.forecast.ForecastRequest.Assumptions;
import io.gantry.simulator.forecast.ForecastRequest.Programs;
import io.gantry.simulator.forecast.Incident;
import io.gantry.simulator.forecast.InvalidForecastRequestException;
import io.gantry.simulator.forecast.Load;
import io.gantry.simulator.forecast.Machines;
import io.gantry.simulator.forecast.Report;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import tools.jackson.databind.json.JsonMapper;

/** What would become of an installation that exists. */
final class ForecastOptions {
    private static final int NOT_WHOLE = 1;
    private static final int NOT_UNDERSTOOD = 2;

    @Option(
            names = "--from",
            paramLabel = "SNAPSHOT",
            description = "a file from \"gantry snapshot save\", or a snapshot from a node's data directory")
    private @Nullable Path snapshot;

    @Option(
            names = "--fail",
            paramLabel = "MACHINES[@TIME]",
            description = {
                "workers that fail permanently: zone=NAME, instance=ID or attribute:NAME=VALUE; repeatable",
                "TIME, such as 5m, counts from the snapshot (default: 1m, also for --drain and --deploy)"
            })
    private List<String> failures = new ArrayList<>();

    @Option(names = "--drain", paramLabel = "MACHINES[@TIME]", description = "workers to drain; repeatable")
    private List<String> drains = new ArrayList<>();

    @Option(
            names = "--deploy",
            paramLabel = "FILE[@TIME]",
            description =
                    "a --cli-input-json file for \"aws ecs\" update-service, create-service or register-task-definition; the last also updates all services of the family; repeatable")
    private List<String> deployments = new ArrayList<>();

    @Option(
            names = "--load",
            paramLabel = "SERVICE=LOAD[@TIME]",
            description = {
                "load for autoscaling: web=60 is 60 %% CPU on each task at the snapshot's desired count, web=200/s is requests per second; repeatable",
                "Without TIME it holds from the start"
            })
    private List<String> loads = new ArrayList<>();

    @Option(
            names = "--pull",
            paramLabel = "TIME",
            converter = Durations.Span.class,
            description = "time to pull an image that a worker lacks (default: 10s)")
    private Duration pull = Duration.ofSeconds(10);

    @Option(
            names = "--start",
            paramLabel = "TIME",
            converter = Durations.Span.class,
            description = "time to start a container (default: 1s)")
    private Duration start = Duration.ofSeconds(1);

    @Option(
            names = "--healthy",
            paramLabel = "TIME",
            converter = Durations.Span.class,
            description = "time until health checks pass, if there are any (default: 30s)")
    private Duration healthy = Duration.ofSeconds(30);

    @Option(
            names = "--ready",
            paramLabel = "TIME",
            converter = Durations.Span.class,
            description = "time until a started container passes a load balancer's health check (default: 0s)")
    private Duration ready = Assumptions.DEFAULT.ready();

    @Option(
            names = "--boot",
            paramLabel = "TIME",
            converter = Durations.Span.class,
            description = "time for an instance of an Auto Scaling group to boot (default: 1m)")
    private Duration boot = Assumptions.DEFAULT.boot();

    @Option(
            names = "--scaling-timing",
            paramLabel = "fast|aws",
            description = "the installation's setting of that name (default: fast)")
    private String scalingTiming = "fast";

    @Option(names = "--missing", paramLabel = "IMAGE", description = "an image that cannot be pulled; repeatable")
    private List<String> missing = new ArrayList<>();

    @Option(names = "--json", description = "print the report as JSON; --trace goes to stderr")
    private boolean json;

    /** Whether any of them is given that only means something for an installation. */
    boolean areGiven() {
        return snapshot != null
                || json
                || !(failures.isEmpty()
                        && drains.isEmpty()
                        && deployments.isEmpty()
                        && loads.isEmpty()
                        && missing.isEmpty());
    }

    /**
     * Makes a forecast and prints it.
     *
     * @param nodes of the control plane; 0 for one
     * @param minutes at most; null for half an hour
     * @return the exit code: whether all is whole in the end
     */
    int forecast(long seed, int nodes, @Nullable Integer minutes, boolean trace) {
        try {
            ClusterState state = state();
            var question = new ForecastRequest(
                    seed,
                    Math.max(1, nodes),
                    Duration.ofMinutes(minutes == null ? 30 : minutes),
                    new Programs(pull, start, healthy, Set.copyOf(missing)),
                    assumptions(),
                    incidents());
            Consumer<String> diary = json ? System.err::println : System.out::println;
            Report report = new Forecast(
                            state, question, trace ? line -> diary.accept(TerminalText.line(line)) : line -> {})
                    .run();
            System.out.print(
                    json
                            ? TerminalText.lines(JsonMapper.shared()
                                            .writerWithDefaultPrettyPrinter()
                                            .writeValueAsString(report))
                                    + System.lineSeparator()
                            : ForecastText.of(report));
            return report.whole() ? 0 : NOT_WHOLE;
        } catch (InvalidForecastRequestException wrong) {
            System.err.println(wrong.getMessage());
            return NOT_UNDERSTOOD;
        } catch (IOException unreadable) {
            System.err.println("Cannot simulate:  " + unreadable.getMessage());
            return NOT_UNDERSTOOD;
        }
    }

    /** Without what other regions and accounts have, whose machines are others. */
    private ClusterState state() throws IOException {
        Path file = snapshot;
        if (file == null) {
            throw new IOException("--from is missing. Save a snapshot first: gantry snapshot save FILE");
        }
        ClusterState state = ClusterState.of(Backup.read(file));
        int others = state.state().regions().size();
        if (others > 0) {
            System.err.println(
                    "Only the home account and region are simulated; the snapshot has %d more.".formatted(others));
        }
        return ClusterState.of(state.state().homeOnly());
    }

    private Assumptions assumptions() {
        Timing timing = Timing.parse(scalingTiming);
        if (timing == null) {
            throw new InvalidForecastRequestException("--scaling-timing must be fast or aws.");
        }
        return new Assumptions(ready, boot, timing);
    }

    private List<Incident> incidents() throws IOException {
        var incidents = new ArrayList<Incident>();
        for (String given : loads) {
            var when = When.of(given, Duration.ZERO);
            incidents.add(new Incident.LoadChange(when.at(), Load.parse(when.what())));
        }
        for (String given : failures) {
            var when = When.of(given);
            incidents.add(new Incident.Loss(when.at(), Machines.parse(when.what())));
        }
        for (String given : drains) {
            var when = When.of(given);
            incidents.add(new Incident.Drain(when.at(), Machines.parse(when.what())));
        }
        for (String given : deployments) {
            var when = When.of(given);
            Path file = Path.of(when.what());
            if (!Files.isRegularFile(file)) {
                throw new IOException("there is no file " + file);
            }
            Change change = Change.parse(file.toString(), Files.readAllBytes(file));
            incidents.add(new Incident.Deployment(when.at(), change));
        }
        return incidents;
    }

    /** Something that has a time after an at sign, or happens after a minute. */
    record When(String what, Duration at) {

        static When of(String given) {
            return of(given, Duration.ofMinutes(1));
        }

        static When of(String given, Duration fallback) {
            int sign = given.lastIndexOf('@');
            Duration at = sign < 0 ? null : Amount.duration(given.substring(sign + 1));
            return at == null ? new When(given, fallback) : new When(given.substring(0, sign), at);
        }
    }
}
