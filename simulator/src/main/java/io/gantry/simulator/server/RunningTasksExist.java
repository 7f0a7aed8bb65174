package io.gantry.simulator.server;

import io.gantry.common.model.TaskId;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.simulator.node.WorkerMachine;
import io.gantry.simulator.node.World;
import io.gantry.simulator.rule.InvariantViolation;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;

/**
 * Checks that each task that is reported as running has a container. The control plane has {@link #MAX_DELAY} to learn
 * of an exit, counted while the task's worker is connected and no fault is active.
 */
final class RunningTasksExist {
    private static final Duration MAX_DELAY = Duration.ofMinutes(2);

    private final World world;

    /** Since when each task has been reported without a container. */
    private Map<TaskId, Long> missingSinceNanos = Map.of();

    RunningTasksExist(World world) {
        this.world = world;
    }

    void sample(ClusterState state) {
        long now = world.eventQueue().nowNanos();
        var missing = new HashMap<TaskId, Long>();
        state.tasks()
                .values()
                .filter(task -> task.last() == Task.Status.RUNNING)
                .forEach(task -> {
                    WorkerMachine machine = world.instance(task.worker());
                    String id = task.id().toString();
                    if (machine == null
                            || machine.running().values().stream()
                                    .noneMatch(each -> each.taskId().equals(id))) {
                        long since = machine != null && machine.runs()
                                ? missingSinceNanos.getOrDefault(task.id(), now)
                                : now;
                        if (now - since > MAX_DELAY.toNanos()) {
                            throw violation(task.id());
                        }
                        missing.put(task.id(), since);
                    }
                });
        missingSinceNanos = missing;
    }

    boolean holds() {
        return missingSinceNanos.isEmpty();
    }

    void check() {
        if (!holds()) {
            throw violation(Collections.min(missingSinceNanos.keySet()));
        }
    }

    private static InvariantViolation violation(TaskId task) {
        return new InvariantViolation("task %s is reported as running, and has no container".formatted(task))
                .named("RunningTasksExist");
    }
}
