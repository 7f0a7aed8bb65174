package io.gantry.simulator.check;

import static io.gantry.simulator.rule.InvariantViolation.unless;

import io.gantry.control.services.ecs.core.command.InstanceCommand.LoseWorker;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.DisconnectPolicy;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Worker;
import io.gantry.worker.core.ContainerKey;
import java.util.HashSet;
import java.util.Set;

/** Checks that no container of a task starts after the control plane has recorded the task as ended. */
final class EndedTasksStay implements Invariant {
    private final Set<String> ended = new HashSet<>();

    @Override
    public void applied(Step step) {
        step.forEachEnded(task -> {
            if (isRegistered(step.after(), task) && !isLostUnfenced(step, task)) {
                ended.add(task.id().toString());
            }
        });
    }

    /** A lost worker keeps running the tasks that are not fenced. */
    private static boolean isLostUnfenced(Step step, Task task) {
        Task was = step.before().tasks().get(task.id());
        DisconnectPolicy loss = task.loss();
        return loss != null && loss.kept() && (step.command() instanceof LoseWorker || (was != null && was.lost()));
    }

    /** A container instance that was deregistered by force is exempt. */
    private static boolean isRegistered(ClusterState state, Task task) {
        Worker worker = state.workers().get(task.worker());
        return worker != null && worker.status() != Worker.Status.INACTIVE;
    }

    @Override
    public void container(String worker, ContainerKey container, boolean runs) {
        unless(
                !runs || !ended.contains(container.taskId()),
                "task %s has ended, and %s begins on %s",
                container.taskId(),
                container.containerName(),
                worker);
    }
}
