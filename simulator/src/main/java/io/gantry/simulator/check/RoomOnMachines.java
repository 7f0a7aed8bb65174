package io.gantry.simulator.check;

import static io.gantry.simulator.rule.InvariantViolation.unless;

import io.gantry.common.model.HostPort;
import io.gantry.common.model.Resources;
import io.gantry.common.model.WorkerId;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Worker;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Checks that a container instance's used resources equal the sum of its tasks and fit its total, and that no port is
 * used twice.
 */
final class RoomOnMachines implements Invariant {

    @Override
    public void applied(Step step) {
        ClusterState state = step.after();
        var changed = new TreeSet<WorkerId>();
        state.workers().forEachChange(step.before().workers(), (id, _) -> changed.add(id));
        // A task of another region takes room even if the worker's row does not show it.
        state.state()
                .regions()
                .forEachChange(
                        step.before().state().regions(),
                        (region, _) -> addWorkersOfChangedTasks(step.before().in(region), state.in(region), changed));
        changed.stream()
                .flatMap(id -> Stream.ofNullable(state.workers().get(id)))
                .forEach(worker -> check(state, worker));
    }

    private static void addWorkersOfChangedTasks(ClusterState before, ClusterState after, Set<WorkerId> workers) {
        after.tasks().forEachChange(before.tasks(), (_, task) -> {
            if (task != null) {
                workers.add(task.worker());
            }
        });
    }

    private static void check(ClusterState state, Worker worker) {
        List<Task> tasks = state.tasksOn(worker.id()).filter(Task::alive).toList();
        Resources needed = Resources.NONE;
        var ports = new HashSet<HostPort>();
        long running = tasks.stream()
                .filter(task -> task.last() == Task.Status.RUNNING)
                .count();
        for (Task task :
                state.everywhere().flatMap(each -> each.aliveOn(worker.id())).toList()) {
            needed = needed.plus(task.footprint().resources());
            for (HostPort port : task.footprint().ports()) {
                unless(ports.add(port), "port %s of %s has two tasks", port, worker.id());
            }
        }
        unless(
                ports.size() == worker.usedPorts().size() && ports.containsAll(worker.usedPorts()),
                "%s counts ports %s as taken, its tasks need %s",
                worker.id(),
                worker.usedPorts(),
                ports);
        unless(
                needed.equals(worker.used()),
                "%s counts %s as taken, its tasks need %s",
                worker.id(),
                worker.used(),
                needed);
        unless(needed.fitsIn(worker.total()), "%s has %s, its tasks need %s", worker.id(), worker.total(), needed);
        unless(
                running == worker.running() && tasks.size() == worker.running() + worker.pending(),
                "%s counts %d running and %d pending tasks, but has %d and %d",
                worker.id(),
                worker.running(),
                worker.pending(),
                running,
                tasks.size() - running);
    }
}
