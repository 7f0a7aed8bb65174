package io.gantry.launcher.lab;

import io.gantry.launcher.client.ApiClient;
import io.gantry.launcher.lab.Evaluation.Injected;
import io.gantry.launcher.lab.Experiment.Scheduled;
import io.gantry.launcher.lab.fault.Environment;
import io.gantry.launcher.lab.fault.Fault;
import io.gantry.launcher.lab.load.LoadClient;
import io.gantry.launcher.lab.load.Recording;
import io.gantry.launcher.lab.load.Stopwatch;
import io.gantry.launcher.lab.load.TaskCounter;
import io.gantry.launcher.lab.load.TaskSeries;
import io.gantry.launcher.lab.result.ExperimentResult;
import io.gantry.launcher.text.Durations;
import io.gantry.launcher.text.Failure;
import io.gantry.launcher.text.Patience;
import io.gantry.launcher.text.TerminalText;
import java.io.PrintStream;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import software.amazon.awssdk.services.ecs.model.Service;

/** Checks that an experiment can run, then runs its load and its faults. */
record ExperimentRunner(Experiment experiment, Environment environment, PrintStream progress) {
    private static final Duration STEADY_TIMEOUT = Duration.ofSeconds(30);
    private static final int MAX_DEFAULT_SERVICES = 10;

    ExperimentResult run() throws InterruptedException {
        var counter = new TaskCounter(environment, services());
        awaitDesiredCounts(counter);
        experiment.faults().forEach(this::validate);
        URI url = experiment.url() != null
                ? experiment.url()
                : URI.create(BalancerUrl.of(environment, environment.serviceOr(null)) + experiment.path());
        try (var client = new LoadClient(url, experiment.load())) {
            awaitAnswer(client, url);

            client.warmUp();
            progress.printf(
                    "%s: %d requests a second to %s for %d s%n",
                    experiment.name(),
                    experiment.load().rate(),
                    TerminalText.line(url),
                    experiment.load().seconds());
            Instant start = Instant.now();
            return measure(client, counter).result(url, environment.cluster(), start);
        }
    }

    /** Those that the file names; else the first of the cluster that have their desired counts. */
    private List<String> services() {
        List<String> named = Stream.concat(
                        Stream.ofNullable(experiment.service()),
                        experiment.faults().stream().flatMap(each -> each.fault().services().stream()))
                .distinct()
                .toList();
        return !named.isEmpty()
                ? named
                : environment.remote().reader().services(environment.cluster()).stream()
                        .filter(service ->
                                "ACTIVE".equals(service.status()) && service.runningCount() >= service.desiredCount())
                        .map(Service::serviceName)
                        .limit(MAX_DEFAULT_SERVICES)
                        .toList();
    }

    private static void awaitDesiredCounts(TaskCounter counter) {
        if (Patience.await(STEADY_TIMEOUT, () -> TaskSeries.isComplete(counter.count()) ? counter : null) == null) {
            throw new Failure("The services must have their desired counts before an experiment: "
                    + counter.count().entrySet().stream()
                            .map(each -> "%s runs %d of %d"
                                    .formatted(
                                            each.getKey(),
                                            each.getValue().running(),
                                            each.getValue().desired()))
                            .collect(Collectors.joining(", "))
                    + '.');
        }
    }

    private static void awaitAnswer(LoadClient client, URI url) {
        if (Patience.await(Duration.ofSeconds(10), () -> client.probe() == null ? url : null) == null) {
            String error = client.probe();
            if (error != null) {
                throw new Failure("%s fails before any fault: %s.".formatted(url, error));
            }
        }
    }

    private void validate(Scheduled scheduled) {
        try {
            scheduled.fault().validate(environment, scheduled.duration());
        } catch (Failure | ApiClient.RefusedException failed) {
            throw about(scheduled, failed);
        }
    }

    private static Failure about(Scheduled scheduled, Throwable failed) {
        return new Failure(
                "%s at %s: %s".formatted(scheduled.kind().name(), Durations.span(scheduled.at()), failed.getMessage()),
                failed);
    }

    private Evaluation measure(LoadClient client, TaskCounter counter) throws InterruptedException {
        var clock = new Stopwatch();
        int count = experiment.faults().size();
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            Future<Recording> requests = threads.submit(() -> client.run(clock));
            Future<TaskSeries> tasks =
                    threads.submit(() -> counter.sample(clock, experiment.load().seconds()));
            var faults = new ExecutorCompletionService<Injected>(threads);
            experiment.faults().forEach(scheduled -> faults.submit(() -> inject(scheduled, clock)));
            try {
                var injected = new ArrayList<Injected>();
                while (injected.size() < count) {
                    injected.add(faults.take().get());
                }
                injected.sort(Comparator.comparingDouble(Injected::start));
                return new Evaluation(experiment, injected, requests.get(), tasks.get());
            } catch (ExecutionException failed) {
                throw failed.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(failed);
            } finally {
                threads.shutdownNow();
            }
        }
    }

    private Injected inject(Scheduled scheduled, Stopwatch clock) {
        String kind = scheduled.kind().name();
        clock.sleepUntil(scheduled.at());
        try {
            Fault.Injection fault = scheduled.fault().start(environment, scheduled.duration());
            double start = clock.secondsAt(fault.startNanos());
            if (clock.seconds() >= experiment.load().seconds()) {
                throw new Failure("It started after the load had ended.");
            }
            progress.printf("%6.1f s  %s: %s%n", start, kind, TerminalText.line(String.join(", ", fault.targets())));
            double end = clock.secondsAt(fault.end().getAsLong());
            if (scheduled.duration().isZero()) {
                return new Injected(kind, fault.targets(), start, start);
            }
            progress.printf("%6.1f s  %s ended%n", end, kind);
            return new Injected(kind, fault.targets(), start, end);
        } catch (Failure | ApiClient.RefusedException failed) {
            throw about(scheduled, failed);
        }
    }
}
