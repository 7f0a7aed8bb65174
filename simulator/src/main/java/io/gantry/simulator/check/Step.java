package io.gantry.simulator.check;

import io.gantry.control.kernel.state.Command;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Task;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One command with the states before and after it. */
public record Step(Command command, ClusterState before, ClusterState after) {

    /** Receives a task that a command has changed. */
    @FunctionalInterface
    public interface TaskChange {

        /**
         * Called for each changed task.
         *
         * @param was null if the command created it
         * @param now null if the command removed it
         */
        void seen(@Nullable Task was, @Nullable Task now);
    }

    /** Visits every task that the command changed. */
    public void forEachTask(TaskChange change) {
        var tasks = before.tasks();
        after.tasks().forEachChange(tasks, (id, now) -> change.seen(tasks.get(id), now));
    }

    /** Visits every task that the command ended. */
    void forEachEnded(Consumer<Task> ended) {
        forEachTask((was, now) -> {
            if (now != null && !now.alive() && (was == null || was.alive())) {
                ended.accept(now);
            }
        });
    }
}
