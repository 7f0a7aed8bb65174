package io.gantry.control.services.ecs.agent;

import io.gantry.common.model.TaskId;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Task.Status;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * What an agent has been told of its tasks in one session, and what it has to hear next: to run those that should run
 * and that it has not reported running, and to stop those that should not. Looks only at tasks that were touched, as a
 * machine may have very many.
 */
final class Orders {
    private final Set<TaskId> toldToRun = new HashSet<>();
    private final Set<TaskId> toldToStop = new HashSet<>();
    private final TreeSet<TaskId> touched = new TreeSet<>();

    /** The agent may have to be told something of the task. */
    void touch(TaskId task) {
        touched.add(task);
    }

    /** Anything may have happened since the last look; these are the tasks that live. */
    void touchAll(List<Task> alive) {
        touched.addAll(toldToRun);
        touched.addAll(toldToStop);
        alive.forEach(task -> touched.add(task.id()));
    }

    /**
     * The tasks that the agent has to be told of now, and will have been told of, in the order in which it should hear
     * it: stops first, since they make room.
     */
    List<Task> next(WorkerStates states) {
        var news = new ArrayList<Task>();
        var runs = new ArrayList<Task>();
        for (TaskId id : touched) {
            Task task = states.find(id);
            if (task == null || !task.alive()) {
                toldToRun.remove(id);
                toldToStop.remove(id);
            } else if (task.mustStop()) {
                if (toldToStop.add(id)) {
                    news.add(task);
                }
            } else if (task.last() == Status.PENDING && toldToRun.add(id)) {
                runs.add(task);
            }
        }
        touched.clear();
        news.addAll(runs);
        return news;
    }

    /** Whether the agent was told to run a task that still lives. */
    boolean toldToRun(TaskId task) {
        return toldToRun.contains(task);
    }
}
