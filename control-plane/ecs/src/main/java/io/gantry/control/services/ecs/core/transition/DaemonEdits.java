package io.gantry.control.services.ecs.core.transition;

import io.gantry.common.model.TaskId;
import io.gantry.common.model.WorkerId;
import io.gantry.control.kernel.state.Present;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.services.ecs.core.command.EcsReply;
import io.gantry.control.services.ecs.core.command.ServiceCommand.CommitPlan;
import io.gantry.control.services.ecs.core.command.TaskCommand.Start;
import io.gantry.control.services.ecs.core.reconcile.DaemonStops;
import io.gantry.control.services.ecs.core.reconcile.Daemons;
import io.gantry.control.services.ecs.core.reconcile.ServiceTasks;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.TaskDefinitionRow;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Maintains the desired count of daemon services, and validates their plans. */
final class DaemonEdits {
    private final Transaction edit;

    DaemonEdits(Transaction edit) {
        this.edit = edit;
    }

    /** A service has been made or changed. */
    void changed(ServiceKey key) {
        Service service = edit.service(key);
        if (service.daemon()) {
            edit.daemons().put(key, Present.YES);
            count(service, wanted(service).size());
        }
    }

    /** A service is active no more. */
    void ended(ServiceKey key) {
        edit.daemons().remove(key);
    }

    /** Reconciles all daemons of a cluster, after its container instances have changed. */
    void reconcileAll(String cluster) {
        edit.before.daemonsOf(cluster).map(Service::key).forEach(edit::touch);
        edit.managed().reconcileAll(cluster);
    }

    private Set<WorkerId> wanted(Service service) {
        TaskDefinitionRow definition =
                edit.taskDefinitionRows().get(service.primary().taskDefinition());
        return definition == null ? Set.of() : Daemons.wanted(edit.before, service, definition);
    }

    /** The desired count of a daemon follows from the container instances. */
    private void count(Service service, int desired) {
        long now = edit.nowMillis;
        if (desired != service.desiredCount() || desired != service.primary().desired()) {
            edit.serviceRows()
                    .put(
                            service.key(),
                            service.with(service.spec(), desired)
                                    .changing(service.primary().number(), primary -> primary.desiring(desired, now)));
        }
    }

    /**
     * Validates and applies a plan that was made from the service's current version.
     *
     * @param stop how a task of the service is stopped
     */
    Reply commit(CommitPlan plan, ServiceTasks serviceTasks, Consumer<Task> stop, ServiceEventWriter events) {
        ServiceKey key = plan.service();
        Set<WorkerId> wanted = wanted(edit.service(key));
        count(edit.service(key), wanted.size());
        List<Task> stopped = validateStops(plan, serviceTasks, wanted);
        var refused = new ArrayList<TaskId>();
        List<TaskId> started = validateAndStart(plan, serviceTasks, wanted, refused);
        stopped.forEach(stop);
        serviceTasks.lost().forEach(new LossEdits(edit)::giveUp);
        events.planned(serviceTasks, started, stopped, plan);
        edit.touch(key);
        return new EcsReply.Started(started, refused);
    }

    private List<Task> validateStops(CommitPlan plan, ServiceTasks serviceTasks, Set<WorkerId> wanted) {
        var stops = new DaemonStops(serviceTasks, wanted::contains, Daemons.busy(edit.before));
        return plan.stops().stream()
                .flatMap(id -> Stream.ofNullable(edit.taskRows().get(id)))
                .filter(task -> plan.service().equals(task.service()))
                .filter(task -> task.alive() && task.wanted())
                .filter(stops::allows)
                .toList();
    }

    /** One task on each container instance, also while an earlier one is still about to stop there. */
    private List<TaskId> validateAndStart(
            CommitPlan plan, ServiceTasks serviceTasks, Set<WorkerId> wanted, List<TaskId> refused) {
        Service service = edit.service(plan.service());
        var free = new HashSet<>(wanted);
        edit.before.aliveOf(plan.service()).map(Task::worker).forEach(free::remove);
        Predicate<Start> place = start -> edit.tasks()
                .place(service.key().cluster(), service.primary().taskDefinition(), plan.launch(), start, service);
        var started = new ArrayList<TaskId>();
        for (Start start : plan.starts()) {
            boolean placed =
                    started.size() < serviceTasks.startable() && free.contains(start.worker()) && place.test(start);
            if (placed) {
                free.remove(start.worker());
            }
            (placed ? started : refused).add(start.task());
        }
        return started;
    }
}
