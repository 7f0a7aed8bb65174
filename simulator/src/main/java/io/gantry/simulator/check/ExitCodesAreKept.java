package io.gantry.simulator.check;

import static io.gantry.simulator.rule.InvariantViolation.unless;

import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Task.Container;
import io.gantry.control.services.ecs.core.state.TaskDefinitionRow;
import io.gantry.simulator.node.Image;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;

/** Checks that a task that exited on its own reports its containers' exit codes. */
final class ExitCodesAreKept implements Invariant {
    /** The exit codes after SIGKILL and SIGTERM. */
    private static final Set<Integer> ENDED = Set.of(137, 143);

    @Override
    public void applied(Step step) {
        step.forEachEnded(task -> {
            if ("EssentialContainerExited".equals(task.stopCode())) {
                check(task, step.after().taskDefinitions().get(task.taskDefinition()));
            }
        });
    }

    private static void check(Task task, @Nullable TaskDefinitionRow definition) {
        if (definition == null) {
            return;
        }
        for (ContainerDefinition each : definition.definition().containerDefinitions()) {
            int expected = Image.of(each.image()).exitCode();
            for (Container container : task.containers()) {
                Integer code = container.exitCode();
                unless(
                        !container.name().equals(each.name())
                                || (code != null && (code == expected || ENDED.contains(code))),
                        "container %s of task %s ended with %d, not with %s",
                        container.name(),
                        task.id(),
                        expected,
                        String.valueOf(code));
            }
        }
    }
}
