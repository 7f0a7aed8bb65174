package io.gantry.launcher.lab.kinds;

import io.gantry.launcher.client.ClusterReader;
import io.gantry.launcher.lab.fault.Environment;
import io.gantry.launcher.lab.fault.Fault;
import io.gantry.launcher.lab.fault.FaultKind;
import io.gantry.launcher.lab.file.Fields;
import io.gantry.launcher.text.Durations;
import io.gantry.launcher.text.Failure;
import io.gantry.launcher.text.ShortText;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;
import software.amazon.awssdk.services.ecs.model.ContainerInstance;
import software.amazon.awssdk.services.ecs.model.ContainerInstanceStatus;
import software.amazon.awssdk.services.ecs.model.UpdateContainerInstancesStateRequest;
import software.amazon.awssdk.services.ecs.model.UpdateContainerInstancesStateResponse;
import tools.jackson.databind.node.JsonNodeFactory;

/** A worker gets an interruption notice, and is ACTIVE again after the duration. */
public final class SpotInterruption implements FaultKind {
    private static final Duration DEFAULT_NOTICE = Duration.ofMinutes(2);
    private static final String INSTANCE = "instance";

    @Override
    public String name() {
        return "spot-interruption";
    }

    @Override
    public Fault parse(Fields fields) {
        FaultTarget target = FaultTarget.parse(fields, "worker");
        Duration notice = Objects.requireNonNullElse(
                fields.duration("notice", Duration.ZERO, Fault.MAX_DURATION), DEFAULT_NOTICE);
        Duration duration = fields.duration("duration", Fault.MIN_DURATION, Fault.MAX_DURATION);
        if (notice.toMillisPart() != 0) {
            throw fields.invalid("notice", "must be whole seconds");
        }
        if (duration != null && duration.compareTo(notice) <= 0) {
            throw fields.invalid("duration", "must be longer than the notice of " + Durations.span(notice));
        }
        return new Interruption(target, notice);
    }

    @Override
    public void heal(Environment environment, Map<String, String> entry) {
        String arn = Objects.requireNonNull(entry.get(INSTANCE));
        var request = UpdateContainerInstancesStateRequest.builder()
                .cluster(arn.substring(arn.indexOf('/') + 1, arn.lastIndexOf('/')))
                .containerInstances(arn)
                .status(ContainerInstanceStatus.ACTIVE)
                .build();
        // An instance that was deregistered meanwhile is a failure in the reply, and needs nothing.
        environment.remote().api().call(request, UpdateContainerInstancesStateResponse.class);
    }

    private record Interruption(FaultTarget target, Duration notice) implements Fault {
        @Override
        public List<String> services() {
            return target.services();
        }

        @Override
        public void validate(Environment environment) {
            choose(environment);
        }

        /** Searches all clusters, because a Fargate task may run on a worker of another one. */
        private ContainerInstance choose(Environment environment) {
            String id = ShortText.shortName(target.worker(environment));
            ClusterReader reader = environment.remote().reader();
            ContainerInstance worker = Stream.concat(Stream.of(environment.cluster()), reader.clusters().stream())
                    .flatMap(cluster -> reader.describedWorkers(cluster, List.of(id)).stream())
                    .findFirst()
                    .orElseThrow(() -> new Failure("Worker %s belongs to another account or region.".formatted(id)));
            if (!"ACTIVE".equals(worker.status())) {
                throw new Failure("Worker %s is %s, not ACTIVE.".formatted(ShortText.name(worker), worker.status()));
            }
            return worker;
        }

        @Override
        public List<String> start(Environment environment, Duration duration, Consumer<Map<String, String>> journal) {
            ContainerInstance worker = choose(environment);
            journal.accept(Map.of(INSTANCE, worker.containerInstanceArn()));
            environment
                    .remote()
                    .api()
                    .operate(
                            "interrupt",
                            JsonNodeFactory.instance
                                    .objectNode()
                                    .put("worker", ShortText.shortName(worker.containerInstanceArn()))
                                    .put("noticeSeconds", notice.toSeconds()));
            return List.of(ShortText.name(worker));
        }
    }
}
