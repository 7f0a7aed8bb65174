package io.gantry.simulator.check;

import static io.gantry.simulator.rule.InvariantViolation.unless;

import io.gantry.control.kernel.state.Command.RewindTime;
import io.gantry.control.services.ecs.core.state.LastStatus;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Task.Status;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** No status of a task or of its containers moves backwards. */
final class TasksMoveOn implements Invariant {
    /** The order of ECS's developer guide. */
    private static final List<String> LIFECYCLE = List.of(
            "PROVISIONING",
            "PENDING",
            "ACTIVATING",
            "RUNNING",
            "DEACTIVATING",
            "STOPPING",
            "DEPROVISIONING",
            "STOPPED");

    @Override
    public void applied(Step step) {
        step.forEachTask((was, now) -> {
            if (was != null) {
                check(was, now);
            }
            if (was != null && now != null) {
                checkDescribed(was, now);
            }
        });
        unless(
                step.after().nowMillis() >= step.before().nowMillis() || step.command() instanceof RewindTime,
                "the log's time went back by %d ms",
                step.before().nowMillis() - step.after().nowMillis());
    }

    private static void check(Task was, @Nullable Task now) {
        if (now == null) {
            unless(!was.alive(), "task %s is forgotten while it is %s", was.id(), was.last());
            return;
        }
        unless(now.last().compareTo(was.last()) >= 0, "task %s went from %s to %s", was.id(), was.last(), now.last());
        unless(
                was.desired() != Status.STOPPED || now.desired() == Status.STOPPED,
                "task %s was to stop, and is to run again",
                was.id());
        unless(
                was.worker().equals(now.worker()) || was.last() == Status.PENDING,
                "task %s runs on another machine than before",
                was.id());
    }

    private static void checkDescribed(Task was, Task now) {
        checkOrder(was, "lastStatus", LastStatus.of(was), LastStatus.of(now));
        for (int i = 0; i < was.containers().size(); i++) {
            Task.Container container = was.containers().get(i);
            checkOrder(
                    was,
                    container.name(),
                    container.last(),
                    now.containers().get(i).last());
        }
    }

    private static void checkOrder(Task task, String part, Enum<?> from, Enum<?> to) {
        unless(
                LIFECYCLE.indexOf(to.name()) >= LIFECYCLE.indexOf(from.name()),
                "%s of task %s went from %s to %s",
                part,
                task.id(),
                from,
                to);
    }
}
