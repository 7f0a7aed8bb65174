package io.gantry.control.services.ecs.core.reconcile;

import io.gantry.control.services.ecs.core.schedule.Preference;
import io.gantry.control.services.ecs.core.schedule.ScaleIn;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Task.Status;
import java.util.Comparator;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Orders the tasks of a service for stopping: pending and unhealthy ones first, then those whose removal best suits the
 * service's placement strategies. Protected tasks are excluded.
 */
final class StopOrder {
    private final ClusterState state;
    private final ServiceTasks serviceTasks;
    private final RandomGenerator random;

    StopOrder(ClusterState state, ServiceTasks serviceTasks, RandomGenerator random) {
        this.state = state;
        this.serviceTasks = serviceTasks;
        this.random = random;
    }

    /** Viable tasks, of which there may be too many. */
    Stream<Task> surplus() {
        return order(serviceTasks.current(), serviceTasks.viable());
    }

    /** Tasks that have failed their health checks. */
    Stream<Task> unhealthy() {
        return order(
                serviceTasks.current(),
                serviceTasks.current().stream().filter(serviceTasks::failing).toList());
    }

    /** Tasks that have to be replaced. */
    Stream<Task> leaving() {
        return order(
                Stream.concat(serviceTasks.current().stream(), serviceTasks.leaving().stream())
                        .toList(),
                serviceTasks.leaving());
    }

    /** Viable tasks, as if these were all of them. */
    Stream<Task> among(List<Task> viable) {
        return order(viable, viable);
    }

    /** Groups beside which the tasks had better not be. */
    List<String> avoid() {
        Service service = serviceTasks.service();
        return Preference.of(service.tags(), state.clusters().get(service.key().cluster()))
                .avoid();
    }

    private Stream<Task> order(List<Task> counted, List<Task> offered) {
        List<Task> free =
                offered.stream().filter(task -> !serviceTasks.isProtected(task)).toList();
        return ScaleIn.order(
                state,
                counted,
                free,
                leastUseful(),
                serviceTasks.service().spec().placementStrategy(),
                avoid(),
                random)
                .stream();
    }

    private Comparator<Task> leastUseful() {
        return Comparator.comparing((Task task) -> task.last() == Status.RUNNING)
                .thenComparing(task -> !ServiceTasks.isUnhealthy(task))
                .thenComparing(serviceTasks::healthy)
                .thenComparing(task -> !serviceTasks.draining().contains(task.worker()))
                .thenComparingInt(this::revisionAge);
    }

    /** Later revisions have had less time to show that they work. */
    private int revisionAge(Task task) {
        return Math.toIntExact(serviceTasks.service().deployments().stream()
                .takeWhile(each -> each.number() != task.deployment())
                .count());
    }
}
