package io.gantry.simulator.check;

import io.gantry.control.kernel.state.Command;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Task;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** What one command has made of the state. */
public record Step(Command command, ClusterState before, ClusterState after) {

    /** Sees a task that a command has changed. */
    @FunctionalInterface
    public interface TaskChange {

        /**
         * Is told of one task.
         *
         * @param was null if the command made it
         * @param now null if the command forgot it
         */
        void seen(@Nullable Task was, @Nullable Task now);
    }

    /** Tells of every task that the command has changed. */
    public void forEachTask(TaskChange change) {
        var tasks = before.tasks();
        after.tasks().forEachChange(tasks, (id, now) -> change.seen(tasks.get(id), now));
    }

    /** Tells of every task that has ended by the command. */
    void forEachEnded(Consumer<Task> ended) {
        forEachTask((was, now) -> {
            if (now != null && !now.alive() && (was == null || was.alive())) {
                ended.accept(now);
            }
        });
    }
}
