package io.gantry.control.services.ecs.core.reconcile;

import io.gantry.common.model.ImageReference;
import io.gantry.common.model.ManagedTasks;
import io.gantry.common.model.WorkerId;
import io.gantry.control.services.ecs.core.capacity.Capacity;
import io.gantry.control.services.ecs.core.schedule.Demand;
import io.gantry.control.services.ecs.core.schedule.Fit;
import io.gantry.control.services.ecs.core.schedule.StandbyWorkers;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Deployment;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.TaskDefinitionRow;
import io.gantry.control.services.ecs.core.state.Worker;
import io.gantry.control.services.ecs.core.volume.InstanceHosts;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.CapacityProviderStrategyItem;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;

/** Decides which workers pull the images of a service before they have its tasks. */
public final class Prefetches {
    /** How long after its start a deployment waits for pulls. */
    public static final Duration MAX_WAIT = Duration.ofMinutes(5);

    /**
     * The workers that pull the images of one deployment.
     *
     * @param containers those whose images are pulled
     * @param urgent whether the deployment waits for them
     */
    public record Prefetch(
            Deployment deployment,
            TaskDefinitionRow definition,
            List<ContainerDefinition> containers,
            List<WorkerId> workers,
            boolean urgent) {}

    private Prefetches() {}

    /** For each deployment that has a running task, and so has pinned its images, or that waits for pulls. */
    public static List<Prefetch> of(ClusterState state, Service service, long nowMillis) {
        if (!applies(state, service)) {
            return List.of();
        }
        Deployment waiting = waiting(state, service, nowMillis);
        return service.deployments().stream()
                .filter(each -> each.equals(waiting) || (each.running() > 0 && each.desired() > 0))
                .flatMap(each -> Stream.ofNullable(of(state, service, each, each.equals(waiting))))
                .toList();
    }

    /** Managed tasks have their own rules for images, and a daemon runs on every worker already. */
    private static boolean applies(ClusterState state, Service service) {
        return state.state().actsEarly()
                && service.active()
                && !service.daemon()
                && !service.key().cluster().equals(ManagedTasks.CLUSTER);
    }

    /**
     * The rolling deployment that may stop tasks before any of its own runs; null if there is none. A rollback, whose
     * deployment is not the newest, never waits. Reads no tasks.
     */
    public static @Nullable Deployment waiting(ClusterState state, Service service, long nowMillis) {
        if (!applies(state, service)
                || service.byLanes()
                || service.deployments().size() < 2) {
            return null;
        }
        Deployment primary = service.primary();
        boolean waits = service.minimumHealthy() < service.desiredCount()
                && primary.rollout() == Deployment.Rollout.IN_PROGRESS
                && primary.running() == 0
                && primary.failed() == 0
                && primary.failedToStart() == 0
                && nowMillis - primary.createdAtMillis() < MAX_WAIT.toMillis()
                && service.deployments().stream().anyMatch(each -> each.running() > 0)
                && service.deployments().stream().allMatch(each -> each.createdAtMillis() <= primary.createdAtMillis());
        return waits ? primary : null;
    }

    /**
     * An urgent pull is also for the workers with the service's tasks, as their room becomes free. A standby pull is
     * only for images with a digest. Null if there is nothing to pull.
     */
    public static @Nullable Prefetch of(ClusterState state, Service service, Deployment deployment, boolean urgent) {
        TaskDefinitionRow definition = state.taskDefinitions().get(deployment.taskDefinition());
        if (definition == null) {
            return null;
        }
        List<ContainerDefinition> containers = definition.definition().containerDefinitions().stream()
                .filter(each -> urgent
                        || deployment.imageDigests().containsKey(each.name())
                        || ImageReference.parse(each.image()).digest() != null)
                .toList();
        if (containers.isEmpty()) {
            return null;
        }
        var workers = new LinkedHashSet<WorkerId>();
        for (Demand demand : demands(state, launchedAs(state, service, deployment), definition)) {
            if (urgent) {
                hosts(state, service, demand).forEach(workers::add);
            }
            if (!urgent || !service.keepsVolumes()) {
                workers.addAll(StandbyWorkers.of(state, demand));
            }
        }
        return new Prefetch(deployment, definition, containers, List.copyOf(workers), urgent);
    }

    private static Service launchedAs(ClusterState state, Service service, Deployment deployment) {
        if (service.byLanes()) {
            return service.lane(deployment);
        }
        return deployment.equals(service.primary()) ? service : SourceRevision.asService(state, service, deployment);
    }

    /** One for each capacity provider. A kept volume is in use, so it asks only for a worker that has volumes. */
    private static List<Demand> demands(ClusterState state, Service service, TaskDefinitionRow definition) {
        Demand whole = Reconciler.demand(state, service, definition, 1);
        Demand demand = service.keepsVolumes()
                ? whole.with(whole.footprint().with(null).requiring(InstanceHosts.VOLUMES))
                : whole;
        List<Demand> shares = service.spec().capacityProviderStrategy().stream()
                .map(CapacityProviderStrategyItem::capacityProvider)
                .map(provider -> demand.on(Capacity.of(Capacity.launchTypeOf(provider), provider)))
                .toList();
        return shares.isEmpty() ? List.of(demand) : shares;
    }

    private static Stream<WorkerId> hosts(ClusterState state, Service service, Demand demand) {
        return state.aliveOf(service.key())
                .map(Task::worker)
                .distinct()
                .flatMap(id -> Stream.ofNullable(state.workers().get(id)))
                .filter(worker -> StandbyWorkers.canPrefetch(worker)
                        && state.serves(
                                worker, demand.cluster(), demand.capacity().launchType())
                        && demand.capacity().has(worker)
                        && Fit.unfit(worker, demand.footprint()) == null)
                .map(Worker::id);
    }
}
