package io.gantry.control.services.ecs.core.reconcile;

import io.gantry.common.check.Check;
import io.gantry.common.model.IdSource;
import io.gantry.common.model.TaskId;
import io.gantry.common.model.WorkerId;
import io.gantry.control.services.ecs.core.capacity.Capacity;
import io.gantry.control.services.ecs.core.command.ServiceCommand.CommitPlan;
import io.gantry.control.services.ecs.core.command.TaskCommand.Start;
import io.gantry.control.services.ecs.core.schedule.DaemonGate;
import io.gantry.control.services.ecs.core.schedule.Fit;
import io.gantry.control.services.ecs.core.schedule.HostGuarantees;
import io.gantry.control.services.ecs.core.schedule.NetworkGuarantees;
import io.gantry.control.services.ecs.core.schedule.Plan;
import io.gantry.control.services.ecs.core.schedule.Refusal;
import io.gantry.control.services.ecs.core.schedule.SubnetSelector;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.TaskDefinitionRow;
import io.gantry.control.services.ecs.core.state.Worker;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Plans the next step of a service with scheduling strategy DAEMON: one task on each eligible container instance, and
 * none elsewhere.
 */
final class DaemonPlan {
    private final ClusterState state;
    private final Service service;
    private final TaskDefinitionRow definition;
    private final Set<WorkerId> wanted;
    private final ServiceTasks serviceTasks;

    private DaemonPlan(ClusterState state, ServiceTasks serviceTasks, Service service, TaskDefinitionRow definition) {
        this.state = state;
        this.service = service;
        this.definition = definition;
        this.serviceTasks = serviceTasks;
        this.wanted = Daemons.wanted(state, service, definition);
    }

    /** Null when there is nothing to do now. */
    static @Nullable CommitPlan next(ClusterState state, Service service, IdSource ids) {
        ServiceTasks serviceTasks = ServiceTasks.of(state, service);
        SourceRevision source = SourceRevision.of(serviceTasks);
        if (source != null && source.startable() > 0) {
            DaemonPlan earlier = of(state, serviceTasks, source.asService(state));
            CommitPlan plan = earlier == null ? null : earlier.replace(source.startable(), ids);
            if (plan != null) {
                return plan;
            }
        }
        DaemonPlan primary = of(state, serviceTasks, service);
        return primary == null ? null : primary.next(ids);
    }

    private static @Nullable DaemonPlan of(ClusterState state, ServiceTasks serviceTasks, Service service) {
        TaskDefinitionRow definition =
                state.taskDefinitions().get(service.primary().taskDefinition());
        return definition == null ? null : new DaemonPlan(state, serviceTasks, service, definition);
    }

    /** Starts the tasks that an earlier revision has lost, where the service still wants one. */
    private @Nullable CommitPlan replace(int count, IdSource ids) {
        DaemonPlan primary = of(state, serviceTasks, serviceTasks.service());
        List<WorkerId> places = places(new ArrayList<>(), count, id -> primary != null && primary.wanted.contains(id));
        return places.isEmpty()
                ? null
                : new CommitPlan(
                        service.key(),
                        serviceTasks.service().version(),
                        Launches.of(state, service, definition),
                        starts(places, ids),
                        List.of(),
                        null,
                        service.primary().number(),
                        List.of());
    }

    private List<Start> starts(List<WorkerId> places, IdSource ids) {
        return places.stream()
                .map(worker -> new Start(ids.task(), worker, Launches.containers(definition, ids)))
                .toList();
    }

    private @Nullable CommitPlan next(IdSource ids) {
        var refusals = new ArrayList<Refusal>();
        List<Start> starts = starts(places(refusals, serviceTasks.startable(), _ -> true), ids);
        List<TaskId> stops = stops();
        Refusal closest = new Plan(List.of(), refusals.size(), refusals).closest();
        String eventMessage = refusals.isEmpty() && starts.isEmpty() && stops.isEmpty()
                ? RolloutBlockers.unreported(state, serviceTasks)
                : placementMessage(closest);
        boolean isNew = eventMessage != null && !service.hasRecentEvent(eventMessage, state.nowMillis());
        // Apply recomputes the desired count for each plan, even an empty one.
        boolean miscounted = wanted.size() != service.desiredCount();
        if (starts.isEmpty()
                && stops.isEmpty()
                && !isNew
                && !miscounted
                && serviceTasks.lost().isEmpty()) {
            return null;
        }
        return new CommitPlan(
                service.key(),
                service.version(),
                Launches.of(state, service, definition),
                starts,
                stops,
                eventMessage,
                0,
                List.of(),
                closest == null ? null : closest.reason().code(),
                null);
    }

    /** Container instances that lack their task; one on which a task still stops has to wait. */
    private List<WorkerId> places(List<Refusal> refusals, int count, Predicate<WorkerId> allowed) {
        if (service.primary().stalled() || state.nowMillis() < service.primary().notBeforeMillis()) {
            return List.of();
        }
        Set<WorkerId> occupied = new HashSet<>();
        state.aliveOf(service.key()).map(Task::worker).forEach(occupied::add);
        var gate = DaemonGate.of(state, service.key().cluster());
        var subnets = new SubnetSelector(
                state,
                service.key().cluster(),
                Capacity.of(Launches.launchType(service.spec()), null),
                Launches.footprint(state, service, definition));
        var guarantees = new HostGuarantees(
                state, Launches.launchType(service.spec()), Launches.footprint(state, service, definition));
        var places = new ArrayList<WorkerId>();
        int maxStarts = Math.min(Reconciler.MAX_STARTS, count);
        for (WorkerId id : wanted) {
            if (occupied.contains(id) || !allowed.test(id) || places.size() >= maxStarts) {
                continue;
            }
            Worker worker = Check.present(state.workers().get(id), id);
            Refusal.Reason reason =
                    gate.opens(worker) ? Fit.refusal(worker, definition.footprint()) : Refusal.Reason.DAEMON;
            reason = reason == null ? guarantees.refusal(worker) : reason;
            reason = reason == null
                    ? NetworkGuarantees.refusal(state.state(), Launches.footprint(state, service, definition), worker)
                    : reason;
            reason = reason == null ? subnets.refusal(worker) : reason;
            if (reason == null && worker.excluded(state.nowMillis())) {
                reason = Refusal.Reason.FAILING;
            }
            if (reason == null) {
                places.add(id);
            } else {
                refusals.add(new Refusal(id, reason));
            }
        }
        return places;
    }

    private List<TaskId> stops() {
        var stops = new DaemonStops(serviceTasks, wanted::contains, Daemons.busy(state));
        return stops.tasks()
                .filter(task -> !lacksSuccessor(task))
                .filter(stops::allows)
                .map(Task::id)
                .toList();
    }

    /** A broken worker could not start another task in place of this one. */
    private boolean lacksSuccessor(Task task) {
        Worker worker = state.workers().get(task.worker());
        return worker != null
                && wanted.contains(worker.id())
                && ServiceTasks.runs(task)
                && (worker.impaired() || worker.excluded(state.nowMillis()));
    }

    private static @Nullable String placementMessage(@Nullable Refusal closest) {
        return closest == null
                ? null
                : "was unable to place a task because no container instance met all of its"
                        + " requirements. Reason: The closest matching (container-instance "
                        + closest.worker()
                        + ") "
                        + closest.reason().sentence()
                        + ".";
    }
}
