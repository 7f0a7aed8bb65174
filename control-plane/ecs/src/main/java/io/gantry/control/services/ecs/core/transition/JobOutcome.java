package io.gantry.control.services.ecs.core.transition;

import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Task.Container;
import io.gantry.control.services.ecs.core.state.Task.Status;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/** Decides whether a task that stops without its user's request has failed. */
final class JobOutcome {
    /** What containers end with when the task ends for another reason. */
    private static final Set<Integer> KILLED = Set.of(137, 143);

    private JobOutcome() {}

    /**
     * Evaluates a task when it is first known to stop, as later the other containers have been stopped too. A report of
     * several exits does not say which came first, so exit codes of kills count only if there are no others.
     */
    static boolean isFailure(Task stopping) {
        if (!StopCause.EXITED.equals(stopping.stopCode())) {
            return true;
        }
        List<Integer> codes = stopping.containers().stream()
                .filter(each -> each.essential() && each.last() == Status.STOPPED)
                .map(Container::exitCode)
                .filter(Objects::nonNull)
                .filter(code -> !KILLED.contains(code))
                .toList();
        return codes.isEmpty() || codes.stream().anyMatch(code -> code != 0);
    }
}
