package io.gantry.control.services.ecs.core.state;

import io.gantry.control.services.ecs.core.state.Task.Container;
import io.gantry.control.services.ecs.core.state.Task.Status;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The changing part of a task: its status, containers, times and targets.
 *
 * @param stopCode in ECS's words, once it is known why the task stops
 * @param protectedUntil until then its service's scheduler leaves it alone, in milliseconds since the epoch; null for
 *     never, as nearly all tasks are
 * @param lost whether its worker is lost; what runs in its place is not to run beside it
 * @param targets null unless it is, or should be, registered with a load balancer
 * @param reached the earliest status that it may show; null if the other components suffice
 */
public record TaskProgress(
        Status last,
        Status desired,
        List<Container> containers,
        TaskTimes times,
        @Nullable String stopCode,
        @Nullable String stoppedReason,
        @Nullable Long protectedUntil,
        boolean lost,
        @Nullable TaskTargets targets,
        @Nullable LastStatus reached) {
    public TaskProgress {
        containers = List.copyOf(containers);
    }

    TaskProgress stopping(@Nullable String code, @Nullable String reason, long nowMillis) {
        boolean first = stopCode == null;
        return new TaskProgress(
                last,
                Status.STOPPED,
                containers,
                times.stopping(nowMillis),
                first ? code : stopCode,
                first ? reason : stoppedReason,
                protectedUntil,
                lost,
                targets,
                reached);
    }

    TaskProgress observed(Status status, List<Container> seen, TaskTimes seenTimes) {
        return new TaskProgress(
                last.latest(status),
                desired,
                seen,
                seenTimes,
                stopCode,
                stoppedReason,
                protectedUntil,
                lost,
                targets,
                reached);
    }

    TaskProgress protectedUntil(@Nullable Long millis) {
        return new TaskProgress(
                last, desired, containers, times, stopCode, stoppedReason, millis, lost, targets, reached);
    }

    TaskProgress lost(boolean now) {
        return new TaskProgress(
                last, desired, containers, times, stopCode, stoppedReason, protectedUntil, now, targets, reached);
    }

    TaskProgress withTargets(@Nullable TaskTargets next) {
        return new TaskProgress(
                last, desired, containers, times, stopCode, stoppedReason, protectedUntil, lost, next, reached);
    }

    TaskProgress withReached(LastStatus status) {
        return new TaskProgress(
                last, desired, containers, times, stopCode, stoppedReason, protectedUntil, lost, targets, status);
    }
}
