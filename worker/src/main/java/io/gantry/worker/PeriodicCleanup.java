package io.gantry.worker;

import io.gantry.common.acs.AcsTask;
import io.gantry.common.time.Timers;
import io.gantry.worker.core.AgentState;
import io.gantry.worker.core.LocalTask;
import io.gantry.worker.runtime.ContainerRuntime;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;

/** Periodically tells the runtime to remove the images and volumes that no task needs. */
final class PeriodicCleanup {
    private static final Duration INITIAL_DELAY = Duration.ofMinutes(1);
    private static final Duration DEFAULT_INTERVAL = Duration.ofMinutes(30);

    private final Supplier<AgentState> state;
    private final ContainerRuntime runtime;
    private final Duration interval;
    private final Timers timers;

    /**
     * Schedules nothing until {@link #begin}.
     *
     * @param interval zero if images are not cleaned up; other leftovers are then removed at the default interval
     */
    PeriodicCleanup(Supplier<AgentState> state, ContainerRuntime runtime, Duration interval, Timers timers) {
        this.state = state;
        this.runtime = runtime;
        this.interval = interval.isZero() ? DEFAULT_INTERVAL : interval;
        this.timers = timers;
    }

    void begin() {
        // The leftovers of an earlier process do not wait for the regular round.
        timers.after(interval.compareTo(INITIAL_DELAY) < 0 ? interval : INITIAL_DELAY, this::cleanUp);
    }

    private void cleanUp() {
        Thread.startVirtualThread(() -> {
            runtime.cleanUp(this::knownTasks);
            timers.after(interval, this::cleanUp);
        });
    }

    private List<AcsTask> knownTasks() {
        return state.get()
                .tasks()
                .values()
                .filter(task -> !task.removed())
                .map(LocalTask::spec)
                .toList();
    }
}
