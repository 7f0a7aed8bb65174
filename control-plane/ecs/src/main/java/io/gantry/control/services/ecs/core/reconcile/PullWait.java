package io.gantry.control.services.ecs.core.reconcile;

import io.gantry.control.services.ecs.core.state.Task;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a rolling deployment from stopping working tasks while workers pull its images.
 *
 * @param poll when to read the workers' reports again, as they change no state; null unless the deployment waits
 * @param event why it waits, or why it does not, as a sentence of a service event
 */
public record PullWait(@Nullable Duration poll, @Nullable String event) {
    public static final PullWait NONE = new PullWait(null, null);

    /** Those of the leaving tasks that may stop now. The last working ones stay, as many as the service desires. */
    Stream<Task> stoppable(ServiceTasks tasks, Stream<Task> stopOrder) {
        if (poll == null) {
            return stopOrder;
        }
        Predicate<Task> works = task -> ServiceTasks.runs(task)
                && !tasks.isDrained(task)
                && !tasks.unreachable().contains(task.id());
        long surplus =
                tasks.leaving().stream().filter(works).count() - tasks.service().desiredCount();
        List<Task> leaving = stopOrder.toList();
        return Stream.concat(
                leaving.stream().filter(works.negate()),
                leaving.stream().filter(works).limit(Math.max(0, surplus)));
    }
}
