package io.gantry.launcher.lab.kinds;

import io.gantry.launcher.lab.fault.Environment;
import io.gantry.launcher.lab.fault.Fault;
import io.gantry.launcher.lab.fault.FaultKind;
import io.gantry.launcher.lab.file.Fields;
import io.gantry.launcher.local.LocalWorker;
import io.gantry.launcher.text.Failure;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import software.amazon.awssdk.services.ecs.model.ContainerInstance;

/** All workers of an availability zone lose power, and return after the duration. */
public final class LoseZone implements FaultKind {
    @Override
    public String name() {
        return "lose-zone";
    }

    @Override
    public Fault parse(Fields fields) {
        return new Loss(FaultTarget.parse(fields, "zone"));
    }

    @Override
    public void heal(Environment environment, Map<String, String> entry) {
        PowerLoss.heal(environment, entry);
    }

    private record Loss(FaultTarget target) implements Fault {
        @Override
        public List<String> services() {
            return target.services();
        }

        @Override
        public void validate(Environment environment) {
            workers(environment, zone(environment)).forEach(LocalWorker::validateEngine);
        }

        /** By the tasks' workers: an awsvpc task reports its subnet's zone, which may differ. */
        private String zone(Environment environment) {
            String named = target.name();
            return named != null
                    ? named
                    : target.busiest(
                            environment,
                            task -> PowerLoss.local(environment, task.containerInstanceArn())
                                    .zone());
        }

        private static List<LocalWorker> workers(Environment environment, String zone) {
            List<LocalWorker> running = LocalWorker.all(environment.requireLocal()).stream()
                    .filter(LocalWorker::runs)
                    .toList();
            for (ContainerInstance instance : environment.remote().reader().workers(environment.cluster())) {
                if (instance.agentConnected() && isIn(instance, zone)) {
                    PowerLoss.local(environment, instance.containerInstanceArn());
                }
            }
            List<LocalWorker> inZone = running.stream()
                    .filter(worker -> worker.zone().equals(zone))
                    .toList();
            if (inZone.isEmpty()) {
                throw new Failure(
                        "No worker runs in zone %s. Zones with workers: %s.".formatted(zone, zoneNames(running)));
            }
            return inZone;
        }

        private static String zoneNames(List<LocalWorker> workers) {
            return workers.stream().map(LocalWorker::zone).distinct().sorted().collect(Collectors.joining(", "));
        }

        private static boolean isIn(ContainerInstance instance, String zone) {
            return instance.attributes().stream()
                    .anyMatch(each -> each.name().equals("ecs.availability-zone") && zone.equals(each.value()));
        }

        @Override
        public List<String> start(Environment environment, Duration duration, Consumer<Map<String, String>> journal) {
            String zone = zone(environment);
            List<String> workers = PowerLoss.start(environment, workers(environment, zone), journal);
            return Stream.concat(Stream.of(zone), workers.stream()).toList();
        }
    }
}
