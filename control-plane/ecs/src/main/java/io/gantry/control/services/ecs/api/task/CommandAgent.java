package io.gantry.control.services.ecs.api.task;

import io.gantry.common.acs.AcsMessage.GantryStreamMessage;
import io.gantry.control.services.ecs.api.common.Views;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Task.Status;
import io.gantry.control.services.ecs.core.state.Worker;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.ManagedAgent;
import software.amazon.awssdk.services.ecs.model.ManagedAgentName;

/**
 * The agent that ECS puts into containers in which commands may be executed. Here the worker does its work, so it runs
 * as long as the container does, if the worker can.
 */
final class CommandAgent {
    private static final String RUNNING = "RUNNING";

    private CommandAgent() {}

    static ManagedAgent of(Task task, Task.Container container, @Nullable Worker worker) {
        var agent = ManagedAgent.builder().name(ManagedAgentName.EXECUTE_COMMAND_AGENT);
        if (container.last() != Status.RUNNING) {
            String status = container.last() == Status.STOPPED ? "STOPPED" : "PENDING";
            return agent.lastStatus(status).build();
        }
        String obstacle = obstacle(worker);
        return obstacle == null
                ? agent.lastStatus(RUNNING)
                        .lastStartedAt(Views.time(task.times().startedAt()))
                        .build()
                : agent.lastStatus("STOPPED").reason(obstacle).build();
    }

    static boolean runs(ManagedAgent agent) {
        return RUNNING.equals(agent.lastStatus());
    }

    private static @Nullable String obstacle(@Nullable Worker worker) {
        if (worker == null) {
            return "The container instance is gone.";
        }
        if (!worker.attributes().containsKey(GantryStreamMessage.CAPABILITY)) {
            return "The agent of the container instance cannot execute commands.";
        }
        return worker.attributes().containsKey(GantryStreamMessage.TTY_CAPABILITY)
                ? null
                : "The container instance has no terminals to give.";
    }
}
