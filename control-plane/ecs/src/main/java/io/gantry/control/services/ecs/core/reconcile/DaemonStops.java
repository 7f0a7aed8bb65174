package io.gantry.control.services.ecs.core.reconcile;

import io.gantry.common.model.WorkerId;
import io.gantry.control.services.ecs.core.state.Task;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Decides which tasks of a daemon service may stop, one task at a time, for both planning and validation. An update
 * stops a container instance's task before it starts the next one there.
 */
public final class DaemonStops {
    private final ServiceTasks serviceTasks;
    private final Predicate<WorkerId> wanted;
    private final Predicate<WorkerId> busy;
    private final Map<WorkerId, Task> keepers = new HashMap<>();
    private final HealthyMinimum minimum;

    /**
     * Starts from the service's current tasks.
     *
     * @param wanted workers that should have a task
     * @param busy workers that drain and have tasks of others left: their daemons are the last to stop
     */
    public DaemonStops(ServiceTasks serviceTasks, Predicate<WorkerId> wanted, Predicate<WorkerId> busy) {
        this.serviceTasks = serviceTasks;
        this.wanted = wanted;
        this.busy = busy;
        this.minimum = new HealthyMinimum(serviceTasks);
        tasks().forEach(task -> keepers.merge(task.worker(), task, this::better));
    }

    /** All tasks of the service that should run, those of earlier deployments included. */
    Stream<Task> tasks() {
        // Those that are not healthy come first, so that they are the ones to go.
        return Stream.concat(serviceTasks.leaving().stream(), serviceTasks.current().stream())
                .sorted(Comparator.comparing(serviceTasks::healthy));
    }

    /** The one of the primary deployment stays, and among those the one that was there first. */
    private Task better(Task first, Task second) {
        long primary = serviceTasks.service().primary().number();
        return first.deployment() != primary && second.deployment() == primary ? second : first;
    }

    /** Whether the task may be stopped; if so, it counts as stopped from now on. */
    public boolean allows(Task task) {
        if (serviceTasks.isProtected(task)) {
            return false;
        }
        if (!mayGo(task)) {
            return false;
        }
        minimum.stopped(task);
        return true;
    }

    private boolean mayGo(Task task) {
        if (!wanted.test(task.worker())) {
            return !busy.test(task.worker());
        }
        if (!task.equals(keepers.get(task.worker()))) {
            return true;
        }
        var primary = serviceTasks.service().primary();
        boolean outdated = task.deployment() != primary.number() && !primary.stalled();
        return (outdated || serviceTasks.failing(task)) && minimum.canSpare(task);
    }
}
