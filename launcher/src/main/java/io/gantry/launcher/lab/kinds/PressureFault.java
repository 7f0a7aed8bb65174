package io.gantry.launcher.lab.kinds;

import io.gantry.launcher.lab.fault.Environment;
import io.gantry.launcher.lab.fault.Fault;
import io.gantry.launcher.lab.fault.FisAction;
import io.gantry.launcher.lab.file.Fields;
import io.gantry.launcher.text.Failure;
import io.gantry.launcher.text.ShortText;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import software.amazon.awssdk.services.ecs.model.Task;
import software.amazon.awssdk.services.ecs.model.TaskDefinition;

/**
 * Takes CPU or memory from one container of each task of a service.
 *
 * @param container null for the first essential one
 */
record PressureFault(@Nullable String service, @Nullable String container, String actionId, Map<String, String> amount)
        implements Fault {
    private static final String MEMORY = "gantry:ecs:memory-pressure";
    private static final int MAX_PROCESSES = 256;
    private static final double DEFAULT_PERCENT = 80;

    static PressureFault cpu(Fields fields) {
        // 0 stands for one for each processor of the worker.
        int processes = Objects.requireNonNullElse(fields.integer("processes", 1, MAX_PROCESSES), 0);
        return parse(fields, "gantry:ecs:cpu-pressure", Map.of("workers", Integer.toString(processes)));
    }

    static PressureFault memory(Fields fields) {
        double percent = Objects.requireNonNullElse(fields.percent("memory"), DEFAULT_PERCENT);
        if (percent < 1) {
            throw fields.invalid("memory", "must be at least 1%");
        }
        return parse(fields, MEMORY, Map.of("percent", Double.toString(percent)));
    }

    private static PressureFault parse(Fields fields, String actionId, Map<String, String> amount) {
        return new PressureFault(fields.text("service"), fields.text("container"), actionId, amount);
    }

    @Override
    public List<String> services() {
        return service == null ? List.of() : List.of(service);
    }

    @Override
    public void validate(Environment environment, Duration duration) {
        var definitions = new HashMap<String, TaskDefinition>();
        for (Task task : environment.runningTasks(environment.serviceOr(service))) {
            TaskDefinition definition = definitions.computeIfAbsent(
                    task.taskDefinitionArn(), _ -> environment.remote().reader().definitionOf(task));
            ContainerDefinition chosen = definition.containerDefinitions().stream()
                    .filter(each -> container == null
                            ? !Boolean.FALSE.equals(each.essential())
                            : each.name().equals(container))
                    .findFirst()
                    .orElseThrow(() -> new Failure("Task %s has no container %s."
                            .formatted(
                                    ShortText.shortName(task.taskArn()),
                                    Objects.requireNonNullElse(container, "that is essential"))));
            if (actionId.equals(MEMORY) && definition.memory() == null && chosen.memory() == null) {
                throw new Failure("This fault needs a memory limit: set memory on the task or the container.");
            }
        }
        environment.fis().preview(action(environment, duration));
    }

    @Override
    public Injection start(Environment environment, Duration duration) {
        return environment
                .fis()
                .start(action(environment, duration))
                .awaitStart(_ -> List.of(environment.serviceOr(service)));
    }

    private FisAction action(Environment environment, Duration duration) {
        var parameters = new HashMap<>(amount);
        if (container != null) {
            parameters.put("container", container);
        }
        return new FisAction(
                        actionId, parameters, Map.of("Services", environment.target(environment.serviceOr(service))))
                .lasting(duration);
    }
}
