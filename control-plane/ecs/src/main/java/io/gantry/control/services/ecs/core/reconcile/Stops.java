package io.gantry.control.services.ecs.core.reconcile;

import io.gantry.common.model.TaskId;
import io.gantry.control.services.ecs.core.command.ServiceCommand.Reservation;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Task;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The tasks that one step of a service stops.
 *
 * @param reservation the room for the replacement of one of them, while its volume moves
 * @param obstacle why a task stays on a draining worker, as a sentence of a service event
 */
record Stops(
        List<TaskId> tasks,
        @Nullable Reservation reservation,
        @Nullable String obstacle) {

    /**
     * Chooses among the candidates in their order. Of those that need a place and have no replacement yet, a step takes
     * at most one.
     *
     * @param starts whether the same step may start tasks, which take the places first
     */
    static Stops of(
            ClusterState state, ServiceTasks tasks, List<Task> candidates, boolean starts, RandomGenerator random) {
        if (candidates.isEmpty()) {
            return new Stops(List.of(), null, null);
        }
        var budget = new StopBudget(state, tasks);
        var chosen = new ArrayList<TaskId>();
        DrainMoves.Search search = null;
        for (Task task : candidates) {
            int surplus = tasks.alive() - chosen.size() - tasks.service().desiredCount();
            if (surplus <= 0 && DrainMoves.needsPlace(state, tasks, task)) {
                if (starts || search != null || !new StopBudget(state, tasks).allows(task)) {
                    continue;
                }
                search = DrainMoves.search(state, tasks, task, -surplus, random);
                if (search.place() == null) {
                    continue;
                }
            }
            if (budget.allows(task)) {
                chosen.add(task.id());
            }
        }
        if (search == null) {
            return new Stops(chosen, null, null);
        }
        boolean reserves = tasks.service().keepsVolumes();
        return new Stops(chosen, reserves ? search.place() : null, search.obstacle());
    }
}
