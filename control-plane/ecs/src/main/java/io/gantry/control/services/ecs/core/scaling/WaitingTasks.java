package io.gantry.control.services.ecs.core.scaling;

import io.gantry.control.services.ecs.core.capacity.Split;
import io.gantry.control.services.ecs.core.reconcile.DrainMoves;
import io.gantry.control.services.ecs.core.reconcile.ServiceTasks;
import io.gantry.control.services.ecs.core.scaling.CapacityNeed.Waiting;
import io.gantry.control.services.ecs.core.schedule.Constraints;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Deployment;
import io.gantry.control.services.ecs.core.state.Footprint;
import io.gantry.control.services.ecs.core.state.Job;
import io.gantry.control.services.ecs.core.state.JobTags;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.TaskDefinitionRow;
import io.gantry.control.services.ecs.core.state.Worker;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import software.amazon.awssdk.services.ecs.model.CapacityProviderStrategyItem;
import software.amazon.awssdk.services.ecs.model.PlacementConstraint;

/**
 * Finds the tasks that wait for a capacity provider: those of RunTask, and those that services lack.
 *
 * @param workers the provider's container instances, by the id of their machine
 */
record WaitingTasks(ClusterState state, String provider, Map<String, Worker> workers) {
    List<Waiting> find() {
        return state.clusters()
                .values()
                .filter(cluster -> cluster.spec().capacityProviders().contains(provider))
                .flatMap(cluster -> Stream.concat(
                        jobs(cluster.name()),
                        state.servicesOf(cluster.name())
                                .filter(service -> service.active() && !service.daemon())
                                .flatMap(this::missing)))
                .toList();
    }

    /** A queued task counts only while its queue has a free turn for it. */
    private Stream<Waiting> jobs(String cluster) {
        var turns = new HashMap<String, Integer>();
        var counts = new LinkedHashMap<Job.Ask, Integer>();
        for (Job job : state.jobs()
                .waitingIn(cluster)
                .filter(each -> each.isDue(state.nowMillis()))
                .toList()) {
            JobTags.Queue queue = job.queue();
            boolean hasTurn = queue == null
                    || state.jobs().placedOf(cluster, queue.name()) + turns.merge(queue.name(), 1, Integer::sum)
                            <= queue.concurrency();
            if (hasTurn
                    && job.provision() != null
                    && provider.equals(job.provision().provider())) {
                counts.merge(job.ask(), 1, Integer::sum);
            }
        }
        return counts.entrySet().stream()
                .flatMap(each -> waiting(
                        each.getKey().footprint(),
                        each.getValue(),
                        each.getKey().group(),
                        each.getKey().constraints()));
    }

    private Stream<Waiting> missing(Service service) {
        return (service.byLanes() ? service.deployments() : List.of(service.primary()))
                .stream()
                        .filter(deployment -> !deployment.stalled())
                        .flatMap(deployment -> missing(service, deployment));
    }

    private Stream<Waiting> missing(Service service, Deployment deployment) {
        List<CapacityProviderStrategyItem> strategy = deployment.set() == null
                ? service.spec().capacityProviderStrategy()
                : deployment.set().spec().capacityProviderStrategy();
        TaskDefinitionRow definition = state.taskDefinitions().get(deployment.taskDefinition());
        if (definition == null || strategy.stream().noneMatch(item -> provider.equals(item.capacityProvider()))) {
            return Stream.empty();
        }
        Stream<Task> own = state.aliveOf(service.key())
                .filter(task -> !service.byLanes() || task.deployment() == deployment.number());
        var tasks = ServiceTasks.of(
                state,
                service.byLanes() ? service.lane(deployment) : service,
                own,
                state.workers()::get,
                state.nowMillis());
        long held = tasks.leaving().stream()
                .filter(task -> DrainMoves.needsPlace(state, tasks, task))
                .count();
        int count = Split.of(strategy, tasks.current())
                .next(Math.min(tasks.missing(), tasks.room() + (int) held))
                .getOrDefault(provider, 0);
        return waiting(
                definition.footprint(),
                count,
                service.key().group(),
                Constraints.all(definition.definition(), service.spec().placementConstraints()));
    }

    /** No instance type has GPUs, so tasks that need one add no machine. */
    private Stream<Waiting> waiting(Footprint footprint, int count, String group, List<PlacementConstraint> given) {
        if (count == 0 || footprint.gpus() > 0) {
            return Stream.empty();
        }
        var constraints = Constraints.of(given);
        Set<String> excluded = workers.entrySet().stream()
                .filter(each -> constraints.refusal(each.getValue(), group) != null)
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
        return Stream.of(
                new Waiting(footprint.resources(), footprint.ports(), count, constraints.distinctInstance(), excluded));
    }
}
