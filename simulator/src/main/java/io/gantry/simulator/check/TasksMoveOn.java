package io.gantry.simulator.check;

import static io.gantry.simulator.rule.Broken.unless;

import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Task.Status;
import org.jspecify.annotations.Nullable;

/** A task never goes back: not from RUNNING to PENDING, and not from its end to anything. */
final class TasksMoveOn implements Invariant {

    @Override
    public void applied(Step step) {
        step.forEachTask(
                (was, now) -> {
                    if (was != null) {
                        check(was, now);
                    }
                });
        unless(
                step.after().nowMillis() >= step.before().nowMillis(),
                "the log's time went back by %d ms",
                step.before().nowMillis() - step.after().nowMillis());
    }

    private static void check(Task was, @Nullable Task now) {
        if (now == null) {
            unless(!was.alive(), "task %s is forgotten while it is %s", was.id(), was.last());
            return;
        }
        unless(
                now.last().compareTo(was.last()) >= 0,
                "task %s went from %s to %s",
                was.id(),
                was.last(),
                now.last());
        unless(
                was.desired() != Status.STOPPED || now.desired() == Status.STOPPED,
                "task %s was to stop, and is to run again",
                was.id());
        unless(
                was.worker().equals(now.worker()) || was.last() == Status.PENDING,
                "task %s runs on another machine than before",
                was.id());
    }
}
