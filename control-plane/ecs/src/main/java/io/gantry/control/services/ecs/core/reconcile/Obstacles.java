package io.gantry.control.services.ecs.core.reconcile;

import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Deployment;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Task.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Explains why a rollout neither starts nor stops tasks, for service events and gantry why. */
public final class Obstacles {
    /** A task that takes longer to start or to stop is reported in an event. */
    public static final long SLOW_MILLIS = 120_000;

    private final ClusterState state;
    private final ServiceTasks census;
    private final Service service;

    private Obstacles(ClusterState state, ServiceTasks serviceTasks) {
        this.state = state;
        this.census = serviceTasks;
        this.service = serviceTasks.service();
    }

    /** All current obstacles, however briefly they have lasted. */
    public static List<String> all(ClusterState state, ServiceTasks serviceTasks) {
        return new Obstacles(state, serviceTasks).list(0, 0);
    }

    /** The first lasting obstacle that no recent event names; null if there is none. */
    static @Nullable String unreported(ClusterState state, ServiceTasks serviceTasks) {
        return new Obstacles(state, serviceTasks)
                .list(ServiceTasks.UNCHECKED_HEALTHY_MILLIS, SLOW_MILLIS).stream()
                        .filter(sentence -> !serviceTasks.service().hasSaid(sentence, serviceTasks.nowMillis()))
                        .findFirst()
                        .orElse(null);
    }

    /** Whether the service is deploying or moving tasks, so that slow tasks hold it up. */
    public static boolean isRollingOut(ServiceTasks serviceTasks) {
        Service service = serviceTasks.service();
        return service.primary().rollout() == Deployment.Rollout.IN_PROGRESS
                || service.course().staged()
                || !serviceTasks.leaving().isEmpty();
    }

    private List<String> list(long checkMillis, long slowMillis) {
        var found = new ArrayList<String>();
        if (isBlockedByConfiguration()) {
            found.add("was unable to stop or start tasks during a deployment because of the service"
                    + " deployment configuration. Update the minimumHealthyPercent or"
                    + " maximumPercent value and try again.");
        }
        protectedTasks().forEach(found::add);
        long now = census.nowMillis();
        if (isRollingOut(census)) {
            Stream<Task> notPassing = census.sound().stream()
                    .filter(task -> task.last() == Status.RUNNING && !TaskHealth.isPassing(task))
                    .filter(task -> now - task.times().startedAt() >= checkMillis);
            waitingFor(notPassing, "to pass their health checks").forEach(found::add);
            Stream<Task> slowToStart = census.current().stream()
                    .filter(task ->
                            task.last() == Status.PENDING && now - task.times().createdAt() >= slowMillis);
            waitingFor(slowToStart, "that are still PENDING").forEach(found::add);
        }
        if (isRollingOut(census) || census.missing() > 0) {
            Stream<Task> slowToStop = census.stopping().stream()
                    .filter(Task::mustStop)
                    .filter(task -> now - task.times().stoppingAt() >= slowMillis);
            waitingFor(slowToStop, "to stop").forEach(found::add);
        }
        if (StopBudget.spareAcrossLanes(state, census) <= 0 && census.healthy() > 0) {
            found.add("keeps the tasks of deployment %s until enough other tasks are healthy."
                    .formatted(service.primary().id()));
        }
        return found;
    }

    private boolean isBlockedByConfiguration() {
        return !service.primary().stalled()
                && census.missing() > 0
                && service.maximum() <= census.alive()
                && (census.leaving().isEmpty()
                        ? service.maximum() < service.desiredCount()
                        : service.maximum() <= census.minimumHealthy() && census.alive() == census.presumedHealthy());
    }

    private static Stream<String> waitingFor(Stream<Task> tasks, String what) {
        return tasks.map(Task::deployment)
                .distinct()
                .map(number -> "is waiting for tasks of deployment ecs-svc/" + number + " " + what + ".");
    }

    /** A deployment that would shrink now if its tasks were not protected. */
    private Stream<String> protectedTasks() {
        if (census.all().noneMatch(census::isProtected)) {
            return Stream.of();
        }
        var budget = new StopBudget(state, census);
        long primary = service.primary().number();
        return Stream.concat(census.sound().stream(), census.leaving().stream())
                .filter(task -> census.stays(task) || task.deployment() != primary)
                .filter(task -> census.isProtected(task) && budget.affords(task))
                .limit(1)
                .map(this::cannotScaleIn);
    }

    private String cannotScaleIn(Task task) {
        return ("service %s was unable to reach steady state because task set"
                        + " (ecs-svc/%d) was unable to scale in. Reason: The"
                        + " number of protected tasks are more than the"
                        + " desired count of tasks.")
                .formatted(service.key().name(), task.deployment());
    }
}
