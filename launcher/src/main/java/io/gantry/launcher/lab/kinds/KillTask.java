package io.gantry.launcher.lab.kinds;

import io.gantry.launcher.lab.fault.Environment;
import io.gantry.launcher.lab.fault.Fault;
import io.gantry.launcher.lab.fault.FaultKind;
import io.gantry.launcher.lab.file.Fields;
import io.gantry.launcher.local.LocalWorker;
import io.gantry.launcher.text.Failure;
import io.gantry.launcher.text.ShortText;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.Container;
import software.amazon.awssdk.services.ecs.model.StopTaskRequest;
import software.amazon.awssdk.services.ecs.model.StopTaskResponse;
import software.amazon.awssdk.services.ecs.model.Task;

/** Kills tasks of a service: with SIGKILL on this machine, with StopTask elsewhere. */
public final class KillTask implements FaultKind {
    private static final int MAX_COUNT = 100;

    @Override
    public String name() {
        return "kill-task";
    }

    @Override
    public boolean hasDuration() {
        return false;
    }

    @Override
    public Fault parse(Fields fields) {
        return new Kill(fields.text("service"), Objects.requireNonNullElse(fields.integer("count", 1, MAX_COUNT), 1));
    }

    @Override
    public void heal(Environment environment, Map<String, String> entry) {
        // The service replaces its tasks.
    }

    private record Kill(@Nullable String service, int count) implements Fault {
        @Override
        public List<String> services() {
            return service == null ? List.of() : List.of(service);
        }

        @Override
        public void validate(Environment environment) {
            choose(environment).stream()
                    .flatMap(task -> Stream.ofNullable(localWorker(environment, task)))
                    .forEach(LocalWorker::validateEngine);
        }

        private static @Nullable LocalWorker localWorker(Environment environment, Task task) {
            return environment.local() == null
                    ? null
                    : LocalWorker.find(environment.local(), task.containerInstanceArn());
        }

        private List<Task> choose(Environment environment) {
            String name = environment.serviceOr(service);
            List<Task> tasks = environment.runningTasks(name);
            if (tasks.size() < count) {
                throw new Failure("count is %d, but service %s runs only %d.".formatted(count, name, tasks.size()));
            }
            return tasks.subList(0, count);
        }

        @Override
        public List<String> start(Environment environment, Duration duration, Consumer<Map<String, String>> journal) {
            return choose(environment).stream()
                    .map(task -> kill(environment, task, () -> journal.accept(Map.of())))
                    .toList();
        }

        private static String kill(Environment environment, Task task, Runnable beforeKill) {
            String id = ShortText.shortName(task.taskArn());
            LocalWorker worker = localWorker(environment, task);
            if (worker == null) {
                var request = StopTaskRequest.builder()
                        .cluster(environment.cluster())
                        .task(task.taskArn())
                        .reason("Stopped by gantry chaos run")
                        .build();
                beforeKill.run();
                environment.remote().api().call(request, StopTaskResponse.class);
                environment.killedTasks().add(task.taskArn());
                return id + " (StopTask)";
            }
            worker.killContainers(
                    task.containers().stream()
                            .map(Container::runtimeId)
                            .filter(Objects::nonNull)
                            .collect(Collectors.toSet()),
                    beforeKill);
            environment.noteKilled(List.of(task));
            return id;
        }
    }
}
