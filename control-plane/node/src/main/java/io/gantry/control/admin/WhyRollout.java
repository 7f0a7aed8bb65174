package io.gantry.control.admin;

import io.gantry.control.services.ecs.core.reconcile.RolloutBlockers;
import io.gantry.control.services.ecs.core.reconcile.ServiceTasks;
import io.gantry.control.services.ecs.core.reconcile.TaskHealth;
import io.gantry.control.services.ecs.core.rollout.Stages;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Deployment;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.ServiceDeployment;
import io.gantry.control.services.ecs.core.state.Staging;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.TaskTargets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Explains what a service's rollout waits for, and which of its tasks have failed. */
final class WhyRollout {
    private static final int MAX_CAUSES = 5;

    private WhyRollout() {}

    static List<String> lines(ClusterState state, Service service, List<ServiceTasks> lanes) {
        var lines = new ArrayList<String>();
        if (!service.active()) {
            return lines;
        }
        lines.addAll(failures(state, service));
        lines.addAll(unhealthy(state, service));
        lines.addAll(targets(state, service));
        for (Deployment each : service.deployments()) {
            if (each.stalled()) {
                lines.add("Deployment %s starts no more tasks: %s".formatted(each.id(), each.rolloutReason()));
            } else if (each.notBeforeMillis() > state.nowMillis()) {
                lines.add("Deployment %s starts its next task in %d s%s."
                        .formatted(
                                each.id(),
                                Math.ceilDiv(each.notBeforeMillis() - state.nowMillis(), 1_000),
                                each.failedToStart() == 0
                                        ? ""
                                        : ", as %d in a row failed to start".formatted(each.failedToStart())));
            }
        }
        lines.addAll(stage(state, service));
        lanes.forEach(lane -> RolloutBlockers.all(state, lane).forEach(each -> lines.add(service.message(each))));

        return lines;
    }

    private static List<String> targets(ClusterState state, Service service) {
        return state.aliveOf(service.key())
                .flatMap(task -> Stream.ofNullable(targets(task)))
                .limit(MAX_CAUSES)
                .toList();
    }

    /** Running containers that fail their health checks. */
    private static List<String> unhealthy(ClusterState state, Service service) {
        return state.aliveOf(service.key())
                .flatMap(task -> task.containers().stream()
                        .filter(each -> each.health() == Task.Health.UNHEALTHY)
                        .map(each ->
                                "Task %s fails the health check of container %s.".formatted(task.id(), each.name())))
                .limit(MAX_CAUSES)
                .toList();
    }

    /** Why the service's latest failed task stopped; empty if none is known. */
    static String latestFailure(ClusterState state, Service service) {
        return failedTasks(state, service)
                .max(Comparator.comparingLong(task -> task.times().stoppedAt()))
                .map(WhyRollout::cause)
                .orElse("");
    }

    /** Leaves out those of a deployment that has ended, once a newer one has begun. */
    private static Stream<Task> failedTasks(ClusterState state, Service service) {
        long newestMillis = service.deployments().stream()
                .mapToLong(Deployment::createdAtMillis)
                .max()
                .orElse(0);
        return state.tasksOf(service.key())
                .filter(task -> !task.alive() && cause(task) != null)
                .filter(task ->
                        task.times().createdAt() > newestMillis || service.deployment(task.deployment()) != null);
    }

    /** Null unless the task has a target that is not healthy. */
    static @Nullable String targets(Task task) {
        TaskTargets targets = task.targets();
        if (targets == null || targets.state() == TaskTargets.State.HEALTHY) {
            return null;
        }
        return "Task "
                + task.id()
                + " "
                + (targets.state() == TaskTargets.State.DRAINING
                        ? "stops when its targets' deregistration delay is over."
                        : targets.describe());
    }

    private static List<String> stage(ClusterState state, Service service) {
        ServiceDeployment.Key key = service.ongoing();
        ServiceDeployment row =
                key == null ? null : state.releases().deployments().get(key);
        Staging staging = row == null ? null : row.staging();
        if (row == null || staging == null) {
            return row == null || row.times().baking() == 0
                    ? List.of()
                    : List.of("The deployment is in its bake time.");
        }
        var lines = new ArrayList<String>();
        String baking = staging.phase() == Staging.Phase.BAKE
                ? ", and bakes for another %d s"
                        .formatted(Math.max(0, Stages.wakesAt(row, staging) - state.nowMillis()) / 1_000)
                : "";
        lines.add("The deployment is in the stage " + staging.stage() + baking + ".");
        Stages.awaitedHooks(staging).forEach(each -> lines.add(service.message(each)));
        return lines;
    }

    /** Stopped tasks that ended by themselves or failed their checks, by cause, latest first. */
    private static List<String> failures(ClusterState state, Service service) {
        return failedTasks(state, service)
                .sorted(Comparator.comparingLong((Task task) -> task.times().stoppedAt())
                        .reversed())
                .collect(Collectors.groupingBy(
                        task -> task.deployment() + " " + cause(task), LinkedHashMap::new, Collectors.toList()))
                .values()
                .stream()
                .limit(MAX_CAUSES)
                .map(WhyRollout::failure)
                .toList();
    }

    private static String failure(List<Task> tasks) {
        Task last = tasks.getFirst();
        long started = last.times().startedAt();
        return "%d %s of deployment ecs-svc/%d (%s) failed, most recently %s %s: %s"
                .formatted(
                        tasks.size(),
                        tasks.size() == 1 ? "task" : "tasks",
                        last.deployment(),
                        last.taskDefinition(),
                        last.id(),
                        started == 0
                                ? "before it ran"
                                : "after " + (last.times().stoppingAt() - started) / 1_000 + " s",
                        cause(last));
    }

    private static @Nullable String cause(Task task) {
        if ("EssentialContainerExited".equals(task.stopCode())) {
            return TaskHealth.describeExit(task);
        }
        return "TaskFailedToStart".equals(task.stopCode())
                        || task.health() == Task.Health.UNHEALTHY
                        || String.valueOf(task.stoppedReason()).startsWith("Task failed ELB")
                ? task.stoppedReason()
                : null;
    }
}
