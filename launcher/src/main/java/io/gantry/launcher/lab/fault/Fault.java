package io.gantry.launcher.lab.fault;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** One fault of an experiment. Its methods throw a {@code Failure} that names the cause. */
public interface Fault {
    Duration MIN_DURATION = Duration.ofSeconds(1);

    /** Also of a whole experiment. */
    Duration MAX_DURATION = Duration.ofHours(1);

    /** The services that the fault names. Their tasks are counted, like the experiment's. */
    default List<String> services() {
        return List.of();
    }

    /** Checks that the fault can be injected. Runs before the load and before any fault. */
    void validate(Environment environment);

    /**
     * Chooses the targets and injects the fault.
     *
     * @param journal takes what {@link FaultKind#heal} needs, before each change is made
     * @return the targets, for the report
     */
    List<String> start(Environment environment, Duration duration, Consumer<Map<String, String>> journal);
}
