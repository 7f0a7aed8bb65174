package io.gantry.simulator.check;

import static io.gantry.simulator.rule.InvariantViolation.unless;

import io.gantry.control.services.ecs.core.state.DisconnectPolicy;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Worker;
import io.gantry.worker.core.ContainerKey;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeSet;

/**
 * Checks that a task recorded as ended or lost has no running container, so that it never overlaps with its
 * replacement. This holds for all tasks with a lease, even on unreachable container instances, but not on those
 * deregistered by force.
 */
final class FencedTasksEnd implements Invariant {
    private final Map<String, TreeSet<String>> running = new HashMap<>();

    @Override
    public void container(String worker, ContainerKey container, boolean runs) {
        if (runs) {
            running.computeIfAbsent(container.taskId(), _ -> new TreeSet<>()).add(container.containerName());
        } else {
            TreeSet<String> others = running.get(container.taskId());
            if (others != null) {
                others.remove(container.containerName());
                if (others.isEmpty()) {
                    running.remove(container.taskId());
                }
            }
        }
    }

    @Override
    public void applied(Step step) {
        step.forEachTask((was, now) -> {
            if (was == null && now != null && now.loss() != null) {
                unless(
                        !now.loss().kept() || !FencingTable.lists(step.after(), now),
                        "task %s must be fenced, and is placed without a lease",
                        now.id());
            }
            if (now != null && was != null && isOver(now) && !isOver(was)) {
                check(step, now);
            }
        });
    }

    private static boolean isOver(Task task) {
        return !task.alive() || task.lost();
    }

    private void check(Step step, Task task) {
        DisconnectPolicy loss = task.loss();
        Worker worker = step.before().workers().get(task.worker());
        Worker still = step.after().workers().get(task.worker());
        boolean fenced = loss != null
                && !loss.kept()
                && worker != null
                && worker.leased()
                && still != null
                && still.status() != Worker.Status.INACTIVE;
        TreeSet<String> left = running.get(task.id().toString());
        unless(
                !fenced || left == null,
                "task %s is taken for ended (%s), but its containers run: %s",
                task.id(),
                String.valueOf(task.stoppedReason()),
                String.valueOf(left));
    }
}
