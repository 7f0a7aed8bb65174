package io.gantry.control.services.ecs.agent;

import io.gantry.common.check.Check;
import io.gantry.common.model.TaskId;
import io.gantry.common.model.WorkerId;
import io.gantry.control.kernel.log.CommandLog;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.FargatePool;
import io.gantry.control.services.ecs.core.state.Task;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the tasks of one worker. A worker of the Fargate pool has tasks in several accounts and regions. */
public record WorkerStates(WorkerId worker, List<ClusterState> all) {
    public static WorkerStates of(State state, WorkerId worker) {
        return new WorkerStates(worker, FargatePool.statesOf(state, worker));
    }

    /** The state in which the worker is registered. */
    public ClusterState own() {
        return all.getFirst();
    }

    /** The state with a task; the worker's own if there is no such task. */
    public ClusterState stateOf(TaskId task) {
        for (int i = 1; i < all.size(); i++) {
            if (all.get(i).tasks().get(task) != null) {
                return all.get(i);
            }
        }
        return own();
    }

    @Nullable Task find(TaskId task) {
        return stateOf(task).tasks().get(task);
    }

    public Stream<Task> alive() {
        return all.stream().flatMap(state -> state.aliveOn(worker));
    }

    /** The log for commands about one of these states, given that of the worker's own. */
    public CommandLog log(CommandLog own, ClusterState state) {
        return state.equals(own())
                ? own
                : own.within(Check.present(state.realm(), "realm").home());
    }
}
