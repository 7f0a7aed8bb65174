package io.gantry.launcher.lab.kinds;

import io.gantry.common.acs.AcsMessage.GantryFaultMessage;
import io.gantry.launcher.client.ClusterReader;
import io.gantry.launcher.client.Names;
import io.gantry.launcher.lab.fault.Environment;
import io.gantry.launcher.lab.fault.Fault;
import io.gantry.launcher.lab.fault.FisAction;
import io.gantry.launcher.lab.file.Fields;
import io.gantry.launcher.text.Durations;
import io.gantry.launcher.text.Failure;
import io.gantry.launcher.text.ShortText;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.Attribute;
import software.amazon.awssdk.services.ecs.model.ContainerInstance;
import software.amazon.awssdk.services.ecs.model.Task;

/**
 * The loss of a worker or zone, or a worker's interruption.
 *
 * @param name of the worker or zone; null to take the one with most tasks of the service
 * @param notice null for a loss
 */
record WorkerFault(
        boolean wholeZone,
        @Nullable String name,
        @Nullable String service,
        @Nullable Duration notice) implements Fault {
    private static final Duration DEFAULT_NOTICE = Duration.ofMinutes(2);
    private static final String ZONE = "ecs.availability-zone";

    static WorkerFault loss(Fields fields, boolean wholeZone) {
        String key = wholeZone ? "zone" : "worker";
        var loss = new WorkerFault(wholeZone, fields.text(key), fields.text("service"), null);
        if (loss.name != null && loss.service != null) {
            throw fields.invalid("service", "cannot be combined with " + key);
        }
        return loss;
    }

    static WorkerFault interruption(Fields fields) {
        WorkerFault target = loss(fields, false);
        Duration notice = Objects.requireNonNullElse(
                fields.duration("notice", Duration.ZERO, Fault.MAX_DURATION), DEFAULT_NOTICE);
        Duration duration = fields.duration("duration", Fault.MIN_DURATION, Fault.MAX_DURATION);
        if (notice.toMillisPart() != 0) {
            throw fields.invalid("notice", "must be whole seconds");
        }
        if (duration != null && duration.compareTo(notice) <= 0) {
            throw fields.invalid("duration", "must be longer than the notice of " + Durations.span(notice));
        }
        return new WorkerFault(false, target.name, target.service, notice);
    }

    @Override
    public List<String> services() {
        return service == null ? List.of() : List.of(service);
    }

    @Override
    public void validate(Environment environment, Duration duration) {
        List<ContainerInstance> workers = workers(environment);
        String place = place(environment, workers);
        List<ContainerInstance> chosen =
                workers.stream().filter(worker -> place.equals(placeOf(worker))).toList();
        chosen.forEach(this::validate);
        try {
            environment.fis().preview(action(place, duration));
        } catch (Failure failed) {
            throw chosen.isEmpty() ? new Failure(absence(place, workers) + ' ' + failed.getMessage(), failed) : failed;
        }
    }

    private void validate(ContainerInstance worker) {
        if (attribute(worker, GantryFaultMessage.WORKER_CAPABILITY).isEmpty()) {
            throw new Failure(
                    "Worker %s does not allow this fault: its setting allow-worker-faults is off, or it is Amazon's agent."
                            .formatted(ShortText.name(worker)));
        }
        if (notice != null && !"ACTIVE".equals(worker.status())) {
            throw new Failure("Worker %s is %s, not ACTIVE.".formatted(ShortText.name(worker), worker.status()));
        }
    }

    private String absence(String place, List<ContainerInstance> workers) {
        String places = workers.stream()
                .map(worker -> wholeZone ? placeOf(worker) : ShortText.name(worker))
                .distinct()
                .sorted()
                .collect(Collectors.joining(", "));
        return (wholeZone
                        ? "No worker runs in zone %s. Zones with workers: %s."
                        : "Worker %s does not run. Workers that run: %s.")
                .formatted(place, places.isEmpty() ? "none in this account and region" : places);
    }

    @Override
    public Injection start(Environment environment, Duration duration) {
        List<ContainerInstance> workers = workers(environment);
        String place = place(environment, workers);
        List<Task> tasks =
                notice != null ? List.of() : environment.remote().reader().tasks(environment.cluster(), null);
        return environment.fis().start(action(place, duration)).awaitStart(arns -> {
            List<String> ids = arns.stream().map(ShortText::shortName).toList();
            environment.noteKilled(tasks.stream()
                    .filter(task -> ids.contains(ShortText.shortName(task.containerInstanceArn())))
                    .toList());
            Stream<String> names = ids.stream()
                    .map(id -> find(workers, id).map(ShortText::name).orElse(id))
                    .sorted();
            return Stream.concat(wholeZone ? Stream.of(place) : Stream.empty(), names)
                    .toList();
        });
    }

    private FisAction action(String place, Duration duration) {
        var targets = Map.of(
                "Workers", FisAction.byParameter("gantry:worker", wholeZone ? "availabilityZone" : "worker", place));
        return (notice == null
                        ? new FisAction("gantry:worker:lose", Map.of(), targets)
                        : new FisAction(
                                "gantry:worker:interrupt",
                                Map.of("noticeSeconds", Long.toString(notice.toSeconds())),
                                targets))
                .lasting(duration);
    }

    /** The connected ones of all clusters. FIS also finds those of the Fargate pool, which may be in another region. */
    private static List<ContainerInstance> workers(Environment environment) {
        ClusterReader reader = environment.remote().reader();
        return reader.clusters().stream()
                .flatMap(cluster -> reader.workers(cluster).stream())
                .filter(ContainerInstance::agentConnected)
                .toList();
    }

    /** The zone, or the worker's id. Of places with equally many tasks, it is the first by name. */
    private String place(Environment environment, List<ContainerInstance> workers) {
        if (name == null) {
            Map<String, Long> counts = environment.runningTasks(environment.serviceOr(service)).stream()
                    .collect(
                            Collectors.groupingBy(task -> placeOf(task, workers), TreeMap::new, Collectors.counting()));
            return Collections.max(counts.entrySet(), Map.Entry.comparingByValue())
                    .getKey();
        }
        if (wholeZone) {
            return name;
        }
        String arn = workers.stream()
                .filter(worker -> ShortText.name(worker).equals(name))
                .findFirst()
                .map(ContainerInstance::containerInstanceArn)
                .orElseGet(() -> Objects.requireNonNullElse(
                        Names.find(
                                "worker",
                                name,
                                workers.stream()
                                        .map(ContainerInstance::containerInstanceArn)
                                        .toList()),
                        name));
        return ShortText.shortName(arn);
    }

    /** By its worker if that is known: an awsvpc task reports its subnet's zone, which may differ. */
    private String placeOf(Task task, List<ContainerInstance> workers) {
        String id = ShortText.shortName(task.containerInstanceArn());
        return find(workers, id).map(this::placeOf).orElse(wholeZone ? String.valueOf(task.availabilityZone()) : id);
    }

    private String placeOf(ContainerInstance worker) {
        return wholeZone
                ? attribute(worker, ZONE).map(Attribute::value).orElse("")
                : ShortText.shortName(worker.containerInstanceArn());
    }

    private static Optional<ContainerInstance> find(List<ContainerInstance> workers, String id) {
        return workers.stream()
                .filter(worker ->
                        ShortText.shortName(worker.containerInstanceArn()).equals(id))
                .findFirst();
    }

    private static Optional<Attribute> attribute(ContainerInstance worker, String name) {
        return worker.attributes().stream()
                .filter(each -> each.name().equals(name))
                .findFirst();
    }
}
