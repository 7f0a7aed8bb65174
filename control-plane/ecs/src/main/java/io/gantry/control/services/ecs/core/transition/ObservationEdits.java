package io.gantry.control.services.ecs.core.transition;

import io.gantry.common.model.ImageFallback;
import io.gantry.common.model.TaskId;
import io.gantry.control.kernel.state.FeatureLevel.Feature;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Reply.Cause;
import io.gantry.control.services.ecs.core.command.InstanceCommand.ReconcileWorker;
import io.gantry.control.services.ecs.core.command.TaskCommand.ContainerSeen;
import io.gantry.control.services.ecs.core.command.TaskCommand.Observation;
import io.gantry.control.services.ecs.core.command.TaskCommand.ObserveTasks;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Task.Container;
import io.gantry.control.services.ecs.core.state.Task.Status;
import io.gantry.control.services.ecs.core.state.TaskTimes;
import io.gantry.control.services.ecs.core.state.Worker;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Applies the task reports of agents. Reports may come late, twice or in any order: statuses only move forward. */
final class ObservationEdits {
    private final Transaction edit;

    ObservationEdits(Transaction edit) {
        this.edit = edit;
    }

    Reply observe(ObserveTasks observe) {
        observe.observations().forEach(this::observe);
        return Transaction.done();
    }

    private void observe(Observation seen) {
        Task before = edit.taskRows().get(seen.task());
        if (before == null) {
            return;
        }
        if (!before.alive()) {
            if (seen.status() == Status.STOPPED) {
                edit.tasks().fenced(before);
            }
            return;
        }
        Status status = seen.status() == null ? before.last() : seen.status();
        List<Container> reported =
                before.containers().stream().map(each -> merged(each, seen)).toList();
        List<Container> containers = status == Status.STOPPED
                ? reported.stream().map(Container::stopped).toList()
                : reported;
        Task after = before.observed(status, containers, times(before, seen, status));
        StopCause cause = StopCause.of(before, after.last(), reported, seen.reason(), edit.tx.level());
        if (cause != null && (after.wanted() || after.stopCode() == null)) {
            after = after.stopping(cause.code(), cause.reason(), edit.nowMillis);
        }
        if (!differs(before, after)) {
            return;
        }
        edit.tasks().change(before, after);
        after = edit.task(after.id());
        new ImagePins(edit).learn(after, seen.containers());
        if (after.last() != before.last()) {
            edit.services().taskMoved(after, new LaunchFailureEdits(edit).moved(after));
        }
        if (before.wanted() && StopCause.EXITED.equals(after.stopCode())) {
            edit.services().taskExited(before, after);
        }
        if (TaskFailures.hasBecomeHealthy(before, after)) {
            edit.services().taskBecameHealthy(after);
        }
    }

    private static boolean differs(Task before, Task after) {
        return before.last() != after.last()
                || before.desired() != after.desired()
                || !before.containers().equals(after.containers())
                || !before.times().equals(after.times());
    }

    private Container merged(Container known, Observation seen) {
        return seen.containers().stream()
                .filter(each -> each.name().equals(known.name()))
                .findFirst()
                .map(report -> merged(known, report, imageFallback(known, seen)))
                .orElse(known);
    }

    private @Nullable ImageFallback imageFallback(Container known, Observation seen) {
        for (ContainerSeen each : seen.containers()) {
            ImageFallback fallback = ImageFallback.ofAttribute(each.reason());
            if (fallback != null && each.name().equals(known.name()) && edit.tx.has(Feature.IMAGE_FALLBACKS)) {
                return fallback;
            }
        }
        return known.imageFallback();
    }

    /**
     * A container that is started again in place may get other ports and another id, so that what a report says
     * replaces what was known. Agents report on a task one at a time; a report that is behind in its status has been
     * overtaken all the same, and only adds what is missing. The end of a container is told once.
     */
    private static Container merged(Container known, ContainerSeen seen, @Nullable ImageFallback fallback) {
        boolean over = known.last() == Status.STOPPED;
        boolean late = seen.status() != null && seen.status().compareTo(known.last()) < 0;
        return new Container(
                known.name(),
                known.id(),
                known.essential(),
                seen.status() == null || late ? known.last() : seen.status(),
                latest(known.exitCode(), seen.exitCode(), over),
                latest(known.reason(), seen.reason(), over),
                latest(known.runtimeId(), seen.runtimeId(), late),
                latest(known.imageDigest(), seen.imageDigest(), late),
                late ? known.bindings() : Objects.requireNonNullElse(seen.bindings(), known.bindings()),
                Objects.requireNonNullElse(seen.health(), known.health()),
                fallback);
    }

    private static <T> @Nullable T latest(@Nullable T known, @Nullable T report, boolean knownPrevails) {
        return known == null || (report != null && !knownPrevails) ? report : known;
    }

    private TaskTimes times(Task task, Observation seen, Status status) {
        TaskTimes known = task.times();
        boolean starts = status == Status.RUNNING && known.startedAt() == 0;
        var times = new TaskTimes(
                known.createdAt(),
                known.connectivityAt(),
                first(known.pullStartedAt(), seen.pullStartedAt()),
                first(known.pullStoppedAt(), seen.pullStoppedAt()),
                starts ? edit.nowMillis : known.startedAt(),
                known.stoppingAt(),
                first(known.executionStoppedAt(), seen.executionStoppedAt()),
                known.stoppedAt());
        return status == Status.STOPPED ? times.stopped(edit.nowMillis) : times;
    }

    private static long first(long known, long seen) {
        return known != 0 ? known : seen;
    }

    Reply reconcile(ReconcileWorker reconcile) {
        Worker worker = edit.workerRows().get(reconcile.worker());
        if (worker == null || worker.session() != reconcile.session()) {
            return Transaction.refused(Cause.STALE, "There is a later session.");
        }
        var tasks = edit.tasks();
        for (TaskId id : reconcile.missing()) {
            Task task = edit.taskRows().get(id);
            if (task != null && task.alive() && task.worker().equals(worker.id())) {
                new VolumeEdits(edit).givenUp(task, true);
                tasks.giveUp(task, "TerminationNotice", "The container instance no longer knows of the task.");
                tasks.fenced(task);
            }
        }
        return Transaction.done();
    }
}
