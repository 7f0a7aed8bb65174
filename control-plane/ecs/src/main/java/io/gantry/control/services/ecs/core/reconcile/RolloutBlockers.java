package io.gantry.control.services.ecs.core.reconcile;

import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Deployment;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Task.Status;
import io.gantry.control.services.ecs.core.volume.TaskVolumes;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Explains why a rollout neither starts nor stops tasks, for service events and gantry why. */
public final class RolloutBlockers {
    /** A task that takes longer to start or to stop is reported in an event. */
    public static final long SLOW_MILLIS = 120_000;

    private final ClusterState state;
    private final ServiceTasks serviceTasks;
    private final Service service;

    private RolloutBlockers(ClusterState state, ServiceTasks serviceTasks) {
        this.state = state;
        this.serviceTasks = serviceTasks;
        this.service = serviceTasks.service();
    }

    /** All current obstacles, however briefly they have lasted. */
    public static List<String> all(ClusterState state, ServiceTasks serviceTasks) {
        Stream<String> volumes = serviceTasks
                .all()
                .flatMap(task -> Stream.ofNullable(TaskVolumes.rowOf(state.state(), task)))
                .flatMap(row -> Stream.ofNullable(row.model().problem())
                        .map(problem -> TaskVolumes.waitingFor(row.id(), problem)));
        return Stream.concat(volumes, new RolloutBlockers(state, serviceTasks).list(0, 0).stream())
                .toList();
    }

    /** The first lasting obstacle that no recent event names; null if there is none. */
    static @Nullable String unreported(ClusterState state, ServiceTasks serviceTasks) {
        return new RolloutBlockers(state, serviceTasks)
                .list(ServiceTasks.UNCHECKED_HEALTHY_MILLIS, SLOW_MILLIS).stream()
                        .filter(sentence -> !serviceTasks.service().hasRecentEvent(sentence, serviceTasks.nowMillis()))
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
        if (isStoppedInSilence()) {
            found.add("is unable to start tasks, because its deployment %s was stopped. Start another deployment."
                    .formatted(service.primary().id()));
        }
        protectedTasks().forEach(found::add);
        long now = serviceTasks.nowMillis();
        if (isRollingOut(serviceTasks)) {
            Stream<Task> notPassing = serviceTasks.viable().stream()
                    .filter(task -> task.last() == Status.RUNNING && !TaskHealth.isPassing(task))
                    .filter(task -> now - task.times().startedAt() >= checkMillis);
            waitingFor(notPassing, "to pass their health checks").forEach(found::add);
            Stream<Task> slowToStart = serviceTasks.current().stream()
                    .filter(task ->
                            task.last() == Status.PENDING && now - task.times().createdAt() >= slowMillis);
            waitingFor(slowToStart, "that are still PENDING").forEach(found::add);
        }
        if (isRollingOut(serviceTasks) || serviceTasks.missing() > 0) {
            Stream<Task> slowToStop = serviceTasks.stopping().stream()
                    .filter(Task::mustStop)
                    .filter(task -> now - task.times().stoppingAt() >= slowMillis);
            waitingFor(slowToStop, "to stop").forEach(found::add);
        }
        if (StopBudget.spareAcrossLanes(state, serviceTasks) <= 0 && serviceTasks.healthy() > 0) {
            found.add("keeps the tasks of deployment %s until enough other tasks are healthy."
                    .formatted(service.primary().id()));
        }
        return found;
    }

    /** A deployment that has failed by itself has an event with the cause. */
    private boolean isStoppedInSilence() {
        String failed = service.primary().id() + ") deployment failed";
        return service.primary().stalled()
                && (serviceTasks.alive() < service.desiredCount() || wholeServiceIsShort())
                && service.events().stream().noneMatch(event -> event.message().contains(failed));
    }

    /** The lane of a staged deployment that was stopped before its scale-up has a desired count of 0. */
    private boolean wholeServiceIsShort() {
        Service whole = state.services().get(service.key());
        return whole != null
                && whole.primary().number() == service.primary().number()
                && state.aliveOf(service.key()).count() < whole.desiredCount();
    }

    private boolean isBlockedByConfiguration() {
        return !service.primary().stalled()
                && serviceTasks.missing() > 0
                && service.maximum() <= serviceTasks.alive()
                && (serviceTasks.leaving().isEmpty()
                        ? service.maximum() < service.desiredCount()
                        : service.maximum() <= serviceTasks.minimumHealthy()
                                && serviceTasks.alive() == serviceTasks.presumedHealthy());
    }

    private static Stream<String> waitingFor(Stream<Task> tasks, String what) {
        return tasks.map(Task::deployment)
                .distinct()
                .map(number -> "is waiting for tasks of deployment ecs-svc/" + number + " " + what + ".");
    }

    /** A deployment that would shrink now if its tasks were not protected. */
    private Stream<String> protectedTasks() {
        if (serviceTasks.all().noneMatch(serviceTasks::isProtected)) {
            return Stream.of();
        }
        var budget = new StopBudget(state, serviceTasks);
        long primary = service.primary().number();
        return Stream.concat(serviceTasks.viable().stream(), serviceTasks.leaving().stream())
                .filter(task -> serviceTasks.stays(task) || task.deployment() != primary)
                .filter(task -> serviceTasks.isProtected(task) && budget.affords(task))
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
