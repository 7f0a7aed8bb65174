package io.gantry.launcher.lab.fault;

import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;

/** One fault of an experiment. Its methods throw a {@code Failure} that names the cause. */
public interface Fault {
    Duration MIN_DURATION = Duration.ofSeconds(1);

    /** Also of a whole experiment. */
    Duration MAX_DURATION = Duration.ofHours(1);

    /**
     * A fault that has begun. Times are those of {@link System#nanoTime}.
     *
     * @param targets for the report
     * @param end waits for the fault's end, and returns its time
     */
    record Injection(List<String> targets, long startNanos, LongSupplier end) {}

    /** The services that the fault names. Their tasks are counted, like the experiment's. */
    default List<String> services() {
        return List.of();
    }

    /** Checks that the fault can be injected. Runs before the load and before any fault. */
    void validate(Environment environment, Duration duration);

    /** Chooses the targets, and returns once the fault is injected. */
    Injection start(Environment environment, Duration duration);
}
