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
    private final ServiceTasks census;
    private final RandomGenerator random;

    StopOrder(ClusterState state, ServiceTasks serviceTasks, RandomGenerator random) {
        this.state = state;
        this.census = serviceTasks;
        this.random = random;
    }

    /** Viable tasks, of which there may be too many. */
    Stream<Task> surplus() {
        return order(census.current(), census.sound());
    }

    /** Tasks that have failed their health checks. */
    Stream<Task> unhealthy() {
        return order(
                census.current(),
                census.current().stream().filter(census::failing).toList());
    }

    /** Tasks that have to be replaced. */
    Stream<Task> leaving() {
        return order(
                Stream.concat(census.current().stream(), census.leaving().stream())
                        .toList(),
                census.leaving());
    }

    /** Viable tasks, as if these were all of them. */
    Stream<Task> among(List<Task> viable) {
        return order(viable, viable);
    }

    /** Groups beside which the tasks had better not be. */
    List<String> avoid() {
        Service service = census.service();
        return Preference.of(service.tags(), state.clusters().get(service.key().cluster()))
                .avoid();
    }

    private Stream<Task> order(List<Task> counted, List<Task> offered) {
        List<Task> free =
                offered.stream().filter(task -> !census.isProtected(task)).toList();
        return ScaleIn.order(
                state, counted, free, leastUseful(), census.service().spec().placementStrategy(), avoid(), random)
                .stream();
    }

    private Comparator<Task> leastUseful() {
        return Comparator.comparing((Task task) -> task.last() == Status.RUNNING)
                .thenComparing(task -> !ServiceTasks.isUnhealthy(task))
                .thenComparing(census::healthy)
                .thenComparing(task -> !census.draining().contains(task.worker()))
                .thenComparingInt(this::revisionAge);
    }

    /** Later revisions have had less time to show that they work. */
    private int revisionAge(Task task) {
        return Math.toIntExact(census.service().deployments().stream()
                .takeWhile(each -> each.number() != task.deployment())
                .count());
    }
}
