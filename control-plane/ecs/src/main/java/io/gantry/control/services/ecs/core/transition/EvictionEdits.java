package io.gantry.control.services.ecs.core.transition;

import io.gantry.common.model.TaskId;
import io.gantry.common.model.WorkerId;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.services.ecs.core.command.TaskCommand.Eviction;
import io.gantry.control.services.ecs.core.command.TaskCommand.Launch;
import io.gantry.control.services.ecs.core.command.TaskCommand.MakeRoom;
import io.gantry.control.services.ecs.core.schedule.Claims;
import io.gantry.control.services.ecs.core.schedule.Preemption;
import io.gantry.control.services.ecs.core.state.Claim;
import io.gantry.control.services.ecs.core.state.Priority;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.TaskDefinitionRow;
import io.gantry.control.services.ecs.core.state.Worker;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Preempts tasks for higher-priority ones, and reserves the freed capacity for those. Each eviction is validated
 * against the current state: no victim is protected, a daemon or of equal or higher priority, and the new task fits
 * once they are gone.
 */
final class EvictionEdits {
    private static final String CODE = "ServiceSchedulerInitiated";

    /** Room is kept for so much longer than its tasks may take to stop. */
    private static final long CLAIM_MARGIN_MILLIS = 60_000;

    private static final int DEFAULT_STOP_SECONDS = 30;

    private final Transaction edit;

    EvictionEdits(Transaction edit) {
        this.edit = edit;
    }

    /** For tasks that belong to no service. */
    Reply make(MakeRoom make) {
        if (edit.activeCluster(make.cluster()) == null) {
            return Transaction.noCluster();
        }
        int priority = Priority.of(make.launch().tags(), edit.clusterRows().get(make.cluster()));
        int wanted = make.count()
                - Claims.of(edit.before, make.cluster(), make.launch().group());
        validateAndEvict(make.cluster(), make.launch(), priority, make.evictions(), wanted);
        return Transaction.done();
    }

    /**
     * Applies the evictions that are still valid.
     *
     * @param maxEvictions how many tasks may have room made for them
     * @return the tasks that stop
     */
    List<TaskId> validateAndEvict(
            String cluster, Launch launch, int priority, List<Eviction> evictions, int maxEvictions) {
        var stopped = new ArrayList<TaskId>();
        int made = 0;
        for (Eviction eviction : evictions) {
            if (made >= Math.min(maxEvictions, Preemption.MAX_EVICTIONS)) {
                break;
            }
            List<Task> victims = victims(cluster, launch, priority, eviction);
            if (victims != null) {
                keep(eviction.worker(), victims, launch, priority);
                victims.forEach(task -> stop(task, launch, priority));
                victims.forEach(task -> stopped.add(task.id()));
                made++;
            }
        }
        return stopped;
    }

    /** The tasks that have to go; null if it does not hold. */
    private @Nullable List<Task> victims(String cluster, Launch launch, int priority, Eviction eviction) {
        Worker worker = edit.workerRows().get(eviction.worker());
        if (worker == null
                || worker.status() != Worker.Status.ACTIVE
                || !worker.cluster().equals(cluster)) {
            return null;
        }
        List<Task> alive = alive(worker.id());
        List<Task> movable = alive.stream()
                .filter(task -> Preemption.mayGo(edit.before, task, priority))
                .toList();
        List<Task> victims = movable.stream()
                .filter(task -> eviction.victims().contains(task.id()))
                .toList();
        boolean holds = !movable.isEmpty()
                && victims.size() == eviction.victims().size()
                && Preemption.makesRoom(worker, alive, victims, launch.footprint(), priority, edit.nowMillis);
        return holds ? victims : null;
    }

    private List<Task> alive(WorkerId worker) {
        return edit.before.aliveOn(worker).map(task -> edit.task(task.id())).toList();
    }

    private void stop(Task task, Launch launch, int priority) {
        edit.tasks()
                .stop(
                        task,
                        CODE,
                        "Task preempted by %s of priority %d; its own is %d."
                                .formatted(launch.group(), priority, Priority.of(edit.before, task)));
    }

    private void keep(WorkerId id, List<Task> victims, Launch launch, int priority) {
        long stopMillis = Stream.concat(alive(id).stream().filter(task -> !task.wanted()), victims.stream())
                .mapToLong(this::stopMillis)
                .max()
                .orElse(0);
        Worker worker = edit.worker(id);
        var claims = new ArrayList<>(worker.claims());
        claims.removeIf(claim -> claim.untilMillis() <= edit.nowMillis);
        claims.add(new Claim(
                launch.group(), launch.footprint(), priority, edit.nowMillis + CLAIM_MARGIN_MILLIS + stopMillis));
        edit.workerRows().put(id, worker.claimed(claims));
    }

    private long stopMillis(Task task) {
        TaskDefinitionRow row = edit.taskDefinitionRows().get(task.taskDefinition());
        if (row == null) {
            return 0;
        }
        int seconds = row.definition().containerDefinitions().stream()
                .mapToInt(each -> Objects.requireNonNullElse(each.stopTimeout(), DEFAULT_STOP_SECONDS))
                .max()
                .orElse(0);
        return 1_000L * seconds;
    }

    /** A task of a group has come to a container instance: room that was kept for one is kept no longer. */
    static Worker arrived(Worker worker, String group) {
        if (worker.claims().isEmpty()) {
            return worker;
        }
        var claims = new ArrayList<>(worker.claims());
        claims.stream().filter(claim -> claim.group().equals(group)).findFirst().ifPresent(claims::remove);
        return worker.claimed(claims);
    }
}
