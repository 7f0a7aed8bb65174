package io.gantry.control.services.ecs.core.transition;

import io.gantry.control.services.ecs.core.reconcile.TaskHealth;
import io.gantry.control.services.ecs.core.state.Deployment;
import io.gantry.control.services.ecs.core.state.EcsDeadline;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.TaskOf;
import io.gantry.control.services.ecs.core.state.TaskSet;
import io.gantry.control.services.ecs.core.state.Worker;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Updates the stability status of task sets. Unlike in ECS's own deployments, a task without health checks is healthy
 * as soon as it runs.
 *
 * @see <a href="https://docs.aws.amazon.com/AmazonECS/latest/APIReference/API_TaskSet.html">stabilityStatus</a>
 */
final class TaskSetStability {
    private final Transaction edit;
    private final ServiceEventWriter events;

    /**
     * Those that this very command has made or deleted. As in ECS, they are STABILIZING at first: what becomes of them
     * is concluded with the next command.
     */
    private final Set<Long> fresh = new TreeSet<>();

    TaskSetStability(Transaction edit, ServiceEventWriter events) {
        this.edit = edit;
        this.events = events;
    }

    /** A set has been made or deleted. */
    void later(ServiceKey service, long number) {
        fresh.add(number);
        edit.due(0, EcsDeadline.LOOK_AT_SERVICE, service);
    }

    /** Updates each task set of an active service, and the service's steady state. */
    Service update(Service service) {
        Service updated = service;
        for (Deployment each : service.deployments()) {
            TaskSet set = each.set();
            if (set != null && !fresh.contains(each.number())) {
                updated = updateSet(updated, each, set);
            }
        }
        boolean steady = !updated.deployments().isEmpty()
                && updated.deployments().stream()
                        .allMatch(each -> each.set() != null && each.set().steady());
        if (steady == updated.steady()) {
            return updated;
        }
        return steady ? events.steady(updated.steady(true)) : updated.steady(false);
    }

    private Service updateSet(Service service, Deployment each, TaskSet set) {
        if (set.draining()) {
            return each.tasks().alive() > 0 ? service : without(service, each);
        }
        boolean steady = isSteady(service, each);
        if (steady == set.steady()) {
            return service;
        }
        Service changed = service.changing(each.number(), it -> it.with(set.steady(steady, edit.nowMillis)));
        return steady ? events.steadySet(changed, each) : changed;
    }

    private static Service without(Service service, Deployment gone) {
        return service.withDeployments(service.deployments().stream()
                .filter(each -> each.number() != gone.number())
                .toList());
    }

    private boolean isSteady(Service service, Deployment each) {
        return each.pending() == 0
                && each.running() == each.desired()
                && tasks(service, each).allMatch(this::isHealthy);
    }

    private Stream<Task> tasks(Service service, Deployment set) {
        return edit.tasksByService()
                .done()
                .streamFrom(TaskOf.Service.first(service.key()))
                .map(Map.Entry::getKey)
                .takeWhile(key -> key.service().equals(service.key()) && !key.stopped())
                .map(key -> edit.task(key.task()))
                .filter(task -> task.deployment() == set.number());
    }

    private boolean isHealthy(Task task) {
        return task.wanted()
                && !task.lost()
                && TaskHealth.isPassing(task)
                && edit.worker(task.worker()).status() != Worker.Status.DRAINING;
    }
}
