package io.gantry.control.services.ecs.core.reconcile;

import io.gantry.control.kernel.state.FeatureLevel.Feature;
import io.gantry.control.services.ecs.core.rollout.Revisions;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Deployment;
import io.gantry.control.services.ecs.core.state.Deployment.Rollout;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.ServiceRevision;
import io.gantry.control.services.ecs.core.state.Task;
import org.jspecify.annotations.Nullable;

/**
 * The earlier revision that keeps a service at its minimum during a rolling deployment: its tasks are replaced from it
 * until enough tasks of the primary deployment are healthy.
 */
public record SourceRevision(ServiceTasks tasks, Deployment deployment) {

    /** Picks the earlier revision with the most healthy tasks; null if none is to be maintained. */
    public static @Nullable SourceRevision of(ServiceTasks tasks) {
        Service service = tasks.service();
        if (!tasks.has(Feature.SOURCE_REVISION)
                || service.byLanes()
                || service.deployments().size() < 2
                || service.primary().rollout() == Rollout.COMPLETED) {
            return null;
        }
        return service.deployments().stream()
                .skip(1)
                .filter(SourceRevision::isEligible)
                .max(tasks.byHealthyTasks())
                .map(each -> new SourceRevision(tasks, each))
                .orElse(null);
    }

    /** A deployment that was superseded before it worked has a desired count of 0. */
    static boolean isEligible(Deployment deployment) {
        return deployment.desired() > 0 && !deployment.stalled();
    }

    /** Whether the primary deployment may serve as a source once another supersedes it. */
    public static boolean hasWorked(ServiceTasks tasks, Deployment superseded) {
        Service service = tasks.service();
        boolean only = service.deployments().stream()
                .skip(1)
                .noneMatch(each -> each.number() != superseded.number() && isEligible(each));
        return superseded.number() == service.course().completed()
                || tasks.healthyOf(superseded) > 0
                || (only && superseded.running() > 0 && !isFailing(superseded));
    }

    private static boolean isFailing(Deployment deployment) {
        return deployment.stalled() || deployment.failed() > 0 || deployment.failedToStart() > 0;
    }

    /**
     * Whether its tasks are placed before those of the primary deployment. Otherwise, stopping an old task is a way to
     * free its port or memory for the new revision.
     */
    boolean hasPriority() {
        return isFailing(tasks.service().primary()) && !isFailing(deployment);
    }

    /** Tasks that the service needs; a deployment in progress is always left room for one. */
    int needed() {
        Service service = tasks.service();
        return service.primary().stalled()
                ? service.desiredCount()
                : Math.min(tasks.minimumHealthy(), service.maximum() - 1);
    }

    /** Whether a task counts as one of those that are needed. */
    boolean covers(Task task) {
        if (tasks.isDrained(task) && isFailing(tasks.service().primary())) {
            return false;
        }
        return tasks.healthy(task) || (task.deployment() == deployment.number() && !tasks.failing(task));
    }

    int covered() {
        return Math.toIntExact(tasks.all().filter(this::covers).count());
    }

    /** Tasks that it lacks. It never grows beyond the desired count that it had. */
    public int missing() {
        long own = tasks.all()
                .filter(task -> task.deployment() == deployment.number() && covers(task))
                .count();
        return Math.toIntExact(Math.max(0, Math.min(needed() - covered(), deployment.desired() - own)));
    }

    /** How many of the missing tasks may be started now. */
    public int startable() {
        if (tasks.nowMillis() < deployment.notBeforeMillis()) {
            return 0;
        }
        Service service = tasks.service();
        long earlier = tasks.all()
                .filter(task -> task.deployment() != service.primary().number())
                .count();
        long room =
                service.primary().stalled() ? tasks.room() : Math.min(tasks.room(), service.maximum() - 1 - earlier);
        return Math.clamp(Math.min(room, missing()), 0, Reconciler.MAX_STARTS);
    }

    /** The service with this revision as its primary one, from which tasks are launched. */
    public Service asService(ClusterState state) {
        return asService(state, tasks.service(), deployment);
    }

    static Service asService(ClusterState state, Service service, Deployment deployment) {
        ServiceRevision revision =
                state.releases().revisions().get(new ServiceRevision.Key(service.key(), deployment.number()));
        var spec = revision == null
                ? service.spec()
                : Revisions.restored(service.spec(), revision.spec()).toBuilder()
                        .launchType(revision.spec().launchTypeAsString())
                        .capacityProviderStrategy(revision.spec().capacityProviderStrategy())
                        .build();
        return service.with(spec, service.desiredCount()).leading(deployment);
    }
}
