package io.gantry.launcher.lab.inject;

import io.gantry.launcher.lab.fault.Environment;
import io.gantry.launcher.lab.fault.Fault;
import io.gantry.launcher.lab.file.Fields;
import io.gantry.launcher.local.ProcessId;
import io.gantry.launcher.text.Failure;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import software.amazon.awssdk.services.ecs.model.Task;

/**
 * Runs a {@link Stressor} in one container of each task of a service.
 *
 * @param container null for the first essential one
 * @param amount what the script gets, given the container's cgroups
 */
record PressureFault(
        @Nullable String service, @Nullable String container, String script, ToLongFunction<Cgroups> amount)
        implements Fault {
    static PressureFault parse(Fields fields, String script, ToLongFunction<Cgroups> amount) {
        return new PressureFault(fields.text("service"), fields.text("container"), script, amount);
    }

    @Override
    public List<String> services() {
        return service == null ? List.of() : List.of(service);
    }

    @Override
    public void validate(Environment environment) {
        var stressors = new Stressors(environment);
        for (Task task : environment.runningTasks(environment.serviceOr(service))) {
            ProcessId process = stressors.target(task);
            if (process == null) {
                throw LocalContainers.invisible(task);
            }
            var _ = amount.applyAsLong(Cgroups.of(process));
        }
    }

    @Override
    public List<String> start(Environment environment, Duration duration, Consumer<Map<String, String>> journal) {
        List<String> services = List.of(environment.serviceOr(service));
        TaskFollower.start(environment, services, new Stressors(environment), duration, journal);
        return services;
    }

    private final class Stressors implements TaskFollower.Injector {
        private final Environment environment;
        private final LocalContainers containers;
        private final Map<String, String> namesByDefinition = new HashMap<>();
        private final Map<ProcessId, Stressor> running = new HashMap<>();

        Stressors(Environment environment) {
            this.environment = environment;
            containers = new LocalContainers(environment);
        }

        @Nullable ProcessId target(Task task) {
            String name = namesByDefinition.computeIfAbsent(task.taskDefinitionArn(), _ -> containerName(task));
            return task.containers().stream()
                    .filter(each -> each.name().equals(name))
                    .findFirst()
                    .map(each -> containers.process(task, each))
                    .orElse(null);
        }

        private String containerName(Task task) {
            return environment.remote().reader().definitionOf(task).containerDefinitions().stream()
                    .filter(each -> container == null
                            ? !Boolean.FALSE.equals(each.essential())
                            : each.name().equals(container))
                    .map(ContainerDefinition::name)
                    .findFirst()
                    .orElseThrow(() -> new Failure("Task %s has no container %s."
                            .formatted(
                                    LocalContainers.name(task),
                                    Objects.requireNonNullElse(container, "that is essential"))));
        }

        @Override
        public void reconcile(Task task, List<Task> all, Duration lifetime, Consumer<Map<String, String>> journal) {
            ProcessId process = target(task);
            if (process != null) {
                running.computeIfAbsent(
                        process,
                        _ -> Stressor.start(script, amount.applyAsLong(Cgroups.of(process)), process, lifetime));
            }
        }

        @Override
        public void close() {
            running.values().forEach(Stressor::stop);
        }
    }
}
