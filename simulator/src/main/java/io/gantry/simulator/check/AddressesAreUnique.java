package io.gantry.simulator.check;

import static io.gantry.simulator.rule.InvariantViolation.unless;

import io.gantry.common.model.TaskId;
import io.gantry.control.services.ec2.core.Ec2State;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.DisconnectPolicy;
import io.gantry.control.services.ecs.core.state.InterfaceAttachment;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.TaskDefinitionRow;
import io.gantry.control.services.ecs.core.state.Worker;
import io.gantry.simulator.node.World;
import io.gantry.worker.core.ContainerKey;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import software.amazon.awssdk.services.ecs.model.NetworkMode;

/**
 * Each awsvpc task has an address, which no other task gets while it is alive or has a running container. A task that
 * stopped on its worker leaves no interface behind.
 */
final class AddressesAreUnique implements Invariant {
    private final Map<String, TaskId> lastHolders = new HashMap<>();
    private final Set<ContainerKey> running = new HashSet<>();

    @Override
    public void container(String worker, ContainerKey container, boolean runs) {
        if (runs) {
            running.add(container);
        } else {
            running.remove(container);
        }
    }

    @Override
    public void applied(Step step) {
        step.forEachTask((was, now) -> {
            if (was == null && now != null) {
                placed(step.after(), now);
            }
        });
    }

    private void placed(ClusterState state, Task task) {
        TaskDefinitionRow row = state.taskDefinitions().get(task.taskDefinition());
        InterfaceAttachment attachment = task.attachment();
        if (attachment == null) {
            unless(
                    row == null || row.definition().networkMode() != NetworkMode.AWSVPC,
                    "task %s uses awsvpc and has no address",
                    task.id());
            return;
        }
        TaskId previous = lastHolders.put(attachment.subnet() + '/' + attachment.privateIp(), task.id());
        Task holder = previous == null ? null : state.tasks().get(previous);
        if (holder != null) {
            unless(
                    !holder.alive() && !hasRunningContainer(holder),
                    "task %s got %s, which task %s still uses",
                    task.id(),
                    attachment.privateIp(),
                    holder.id());
        }
    }

    private boolean hasRunningContainer(Task task) {
        return running.stream().anyMatch(each -> each.taskId().equals(task.id().toString()));
    }

    @Override
    public void converged(World world) {
        ClusterState state = ClusterState.of(world.group().running().getFirst().state());
        Ec2State.INTERFACES.list(state.state(), "").forEach(row -> {
            Task task = state.tasks().get(TaskId.parse(row.model().owner()));
            unless(
                    task != null && (task.alive() || isUnfenced(state, task)),
                    "%s is held for task %s, which has ended",
                    row.model().privateIp(),
                    row.model().owner());
        });
    }

    /** Whether a stopped task may have been given up without proof that it ended. */
    private static boolean isUnfenced(ClusterState state, Task task) {
        Worker worker = state.workers().get(task.worker());
        DisconnectPolicy loss = task.loss();
        return worker == null || worker.status() == Worker.Status.INACTIVE || (loss != null && loss.kept());
    }
}
