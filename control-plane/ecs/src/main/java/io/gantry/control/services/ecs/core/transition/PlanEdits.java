package io.gantry.control.services.ecs.core.transition;

import io.gantry.common.model.TaskId;
import io.gantry.common.model.WorkerId;
import io.gantry.control.kernel.state.FeatureLevel.Feature;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Reply.Cause;
import io.gantry.control.services.ecs.core.command.EcsReply;
import io.gantry.control.services.ecs.core.command.ServiceCommand.CommitPlan;
import io.gantry.control.services.ecs.core.command.TaskCommand.Start;
import io.gantry.control.services.ecs.core.reconcile.Lanes;
import io.gantry.control.services.ecs.core.reconcile.Rebalance;
import io.gantry.control.services.ecs.core.reconcile.RolloutBlockers;
import io.gantry.control.services.ecs.core.reconcile.ServiceTasks;
import io.gantry.control.services.ecs.core.reconcile.SourceRevision;
import io.gantry.control.services.ecs.core.reconcile.StartBudget;
import io.gantry.control.services.ecs.core.reconcile.StopBudget;
import io.gantry.control.services.ecs.core.reconcile.TaskHealth;
import io.gantry.control.services.ecs.core.schedule.Claims;
import io.gantry.control.services.ecs.core.schedule.Preference;
import io.gantry.control.services.ecs.core.state.Cluster;
import io.gantry.control.services.ecs.core.state.EcsDeadline;
import io.gantry.control.services.ecs.core.state.Priority;
import io.gantry.control.services.ecs.core.state.Rate;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.TaskTargets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Validates and applies the plans of services: each start, stop and eviction is accepted only if the service's limits
 * still allow it.
 */
final class PlanEdits {
    private final Transaction edit;
    private final ServiceEventWriter events;
    private final TaskFailures failures;
    private final ReleaseEdits releases;

    PlanEdits(Transaction edit, ServiceEventWriter events, TaskFailures failures, ReleaseEdits releases) {
        this.edit = edit;
        this.events = events;
        this.failures = failures;
        this.releases = releases;
    }

    /** Stops a task that its service does not want any more. */
    void stop(Task task) {
        stop(task, "Scaling activity initiated by (deployment ecs-svc/" + task.deployment() + ")");
    }

    private void stop(Task task, String reason) {
        edit.tasks().stop(task, "ServiceSchedulerInitiated", reason);
    }

    private void replace(Task task, ServiceTasks serviceTasks) {
        if (serviceTasks.failing(task)) {
            failures.unhealthy(edit.service(serviceTasks.service().key()), task);
            TaskTargets target = TaskHealth.unhealthyTarget(task);
            stop(
                    task,
                    target == null
                            ? "Task failed container health checks"
                            : "Task failed ELB health checks in (target-group " + target.groupArn() + ")");
        } else {
            stop(task);
        }
    }

    Reply commit(CommitPlan plan) {
        Service service = edit.serviceRows().get(plan.service());
        if (service == null || !service.active() || service.version() != plan.basedOn()) {
            return Transaction.refused(Cause.STALE, "The service has changed.");
        }
        Service lane = Lanes.find(service, plan.lane());
        if (lane == null) {
            return commitReplacements(plan, service);
        }
        edit.serviceRows().put(service.key(), service.planned());
        releases.begun(service);
        var serviceTasks = serviceTasks(lane, edit.before.aliveOf(service.key()));
        reconcileWhenSlow(plan, serviceTasks);
        if (service.daemon()) {
            return new DaemonEdits(edit).commit(plan, serviceTasks, task -> replace(task, serviceTasks), events);
        }
        List<Task> stopped = validateStops(plan, serviceTasks);
        var refused = new ArrayList<TaskId>();
        Cluster cluster = edit.cluster(service.key().cluster());
        Rate pace = Rebalance.budget(lane, cluster);
        var budget = new StartBudget(
                serviceTasks,
                serviceTasks.alive() - stopped.size(),
                Rebalance.movesLeft(serviceTasks, pace),
                Preference.of(service.tags(), cluster).fallback());
        List<TaskId> started = validateAndStart(plan, budget, serviceTasks, refused);
        makeRoom(plan, lane, budget.left());
        if (!started.isEmpty()) {
            new ReservationEdits(edit).release(service, serviceTasks.alive() - stopped.size() + started.size());
        }
        reconcileWhenMoreMayMove(service.key(), started, pace);
        stopped.forEach(task -> replace(task, serviceTasks));
        giveUpReplaced(serviceTasks, started.size());
        var zones = new RebalanceEventWriter(edit, events, serviceTasks);
        boolean moves = plan.starts().stream().anyMatch(each -> each.provided().balancing());
        events.planned(serviceTasks, moves ? zones.started(started) : started, zones.stopped(stopped), plan);
        edit.touch(service.key());
        return new EcsReply.Started(started, refused);
    }

    /** Validates a plan that starts tasks of the source revision of a rolling deployment. */
    private Reply commitReplacements(CommitPlan plan, Service service) {
        var serviceTasks = serviceTasks(service, edit.before.aliveOf(service.key()));
        SourceRevision source = SourceRevision.of(serviceTasks);
        if (source == null || source.deployment().number() != plan.lane()) {
            return Transaction.refused(Cause.STALE, "The service is deployed in another way by now.");
        }
        edit.serviceRows().put(service.key(), service.planned());
        Service earlier = source.asService(edit.before);
        int allowed = source.startable();
        var occupied = new HashSet<WorkerId>();
        edit.before.aliveOf(service.key()).map(Task::worker).forEach(occupied::add);
        Predicate<Start> place = start -> edit.tasks()
                .place(service.key().cluster(), source.deployment().taskDefinition(), plan.launch(), start, earlier);
        var started = new ArrayList<TaskId>();
        var refused = new ArrayList<TaskId>();
        for (Start start : plan.starts()) {
            boolean placed = started.size() < allowed
                    && (!service.daemon() || occupied.add(start.worker()))
                    && place.test(start);
            (placed ? started : refused).add(start.task());
        }
        serviceTasks.lost().stream().limit(started.size()).forEach(new LossEdits(edit)::giveUp);
        events.planned(serviceTasks, started, List.of(), plan);
        edit.touch(service.key());
        return new EcsReply.Started(started, refused);
    }

    /** Reconciles again when the tasks of a plan would be reported as slow to start or stop. */
    private void reconcileWhenSlow(CommitPlan plan, ServiceTasks serviceTasks) {
        boolean acts = !plan.starts().isEmpty() || !plan.stops().isEmpty();
        if (serviceTasks.has(Feature.SLOW_TASK_REPORTS) && acts && RolloutBlockers.isRollingOut(serviceTasks)) {
            edit.services().reconcileLater(plan.service(), RolloutBlockers.SLOW_MILLIS);
        }
    }

    /** Lost tasks are kept no longer than nothing runs in their place. */
    private void giveUpReplaced(ServiceTasks serviceTasks, int started) {
        int stillMissing = Math.max(0, serviceTasks.missing() - started);
        serviceTasks.lost().stream()
                .limit(Math.max(0, serviceTasks.lost().size() - stillMissing))
                .forEach(new LossEdits(edit)::giveUp);
    }

    private List<Task> validateStops(CommitPlan plan, ServiceTasks serviceTasks) {
        var budget = new StopBudget(edit.before, serviceTasks);
        return plan.stops().stream()
                .flatMap(id -> Stream.ofNullable(edit.taskRows().get(id)))
                .filter(task -> plan.service().equals(task.service()))
                .filter(task -> task.alive() && task.wanted())
                .filter(budget::allows)
                .filter(task -> plan.reservation() == null
                        || !plan.reservation().task().equals(task.id())
                        || new ReservationEdits(edit).reserve(serviceTasks.service(), plan.reservation()))
                .toList();
    }

    /** No more than the maximum alive, no more of the primary deployment than desired. */
    private List<TaskId> validateAndStart(
            CommitPlan plan, StartBudget budget, ServiceTasks serviceTasks, List<TaskId> refused) {
        Service service = serviceTasks.service();
        TaskEdits tasks = edit.tasks();
        var started = new ArrayList<TaskId>();
        for (Start start : plan.starts()) {
            boolean placed = budget.allows(start)
                    && tasks.place(
                            service.key().cluster(), service.primary().taskDefinition(), plan.launch(), start, service);
            (placed ? started : refused).add(start.task());
            if (placed) {
                budget.started(start);
            }
        }
        return started;
    }

    /** Tasks that still lack room get that of less important ones, as far as it is kept for none. */
    private void makeRoom(CommitPlan plan, Service service, int lacking) {
        if (plan.evictions().isEmpty()) {
            return;
        }
        String cluster = service.key().cluster();
        int priority = Priority.of(service.tags(), edit.clusterRows().get(cluster));
        int waiting = Claims.of(edit.before, cluster, plan.launch().group());
        List<TaskId> stopped = new EvictionEdits(edit)
                .validateAndEvict(cluster, plan.launch(), priority, plan.evictions(), lacking - waiting);
        events.preempted(service.key(), stopped);
    }

    private void reconcileWhenMoreMayMove(ServiceKey key, List<TaskId> started, @Nullable Rate pace) {
        if (pace != null
                && started.stream().anyMatch(id -> edit.task(id).provision().balancing())) {
            edit.due(pace.perMillis(), EcsDeadline.LOOK_AT_SERVICE, key);
        }
    }

    /** Counts tasks as they are after what has been changed so far. */
    ServiceTasks serviceTasks(Service service, Stream<Task> tasks) {
        return ServiceTasks.of(edit.before, service, tasks, edit.workerRows()::get, edit.nowMillis);
    }
}
