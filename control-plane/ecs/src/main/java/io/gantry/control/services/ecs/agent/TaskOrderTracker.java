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
 * Tracks which starts and stops an agent has been sent in one session, and derives the next ones: a start for each
 * desired task that it has not reported running, and a stop for each task that must stop. Examines only dirty tasks, as
 * a worker may have very many.
 */
final class TaskOrderTracker {
    private final Set<TaskId> sentStart = new HashSet<>();
    private final Set<TaskId> sentStop = new HashSet<>();
    private final TreeSet<TaskId> dirty = new TreeSet<>();

    /** Marks a task as dirty. */
    void markDirty(TaskId task) {
        dirty.add(task);
    }

    /** Marks all known tasks as dirty, and the given live ones. */
    void markAllDirty(List<Task> alive) {
        dirty.addAll(sentStart);
        dirty.addAll(sentStop);
        alive.forEach(task -> dirty.add(task.id()));
    }

    /** Returns the tasks to send now, and records them as sent. Stops come first, since they free resources. */
    List<Task> next(WorkerStates states) {
        var news = new ArrayList<Task>();
        var runs = new ArrayList<Task>();
        for (TaskId id : dirty) {
            Task task = states.find(id);
            if (task == null || !task.alive()) {
                sentStart.remove(id);
                sentStop.remove(id);
            } else if (task.mustStop()) {
                if (sentStop.add(id)) {
                    news.add(task);
                }
            } else if (task.last() == Status.PENDING && sentStart.add(id)) {
                runs.add(task);
            }
        }
        dirty.clear();
        news.addAll(runs);
        return news;
    }

    /** Whether the agent was sent the start of a task that is still alive. */
    boolean sentStart(TaskId task) {
        return sentStart.contains(task);
    }
}
