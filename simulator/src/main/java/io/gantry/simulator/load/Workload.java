package io.gantry.simulator.load;

import io.gantry.simulator.check.Invariant;
import io.gantry.simulator.fault.FaultKind;
import java.util.List;
import java.util.SplittableRandom;

/** What the users of a run do, and what must hold once its faults have ended. */
public interface Workload {
    /** The invariants about its users' calls. */
    default List<Invariant> invariants() {
        return List.of();
    }

    void begin();

    /** Injects a fault that only this workload knows, and returns what heals it. */
    default Runnable inject(FaultKind kind, SplittableRandom random) {
        throw new IllegalArgumentException(kind + " needs the scenario RECOVERY");
    }

    /** The faults end. */
    void end();

    /** Samples the installation after that; called every few seconds. */
    void sample();

    boolean hasConverged();

    /** Whether it makes progress that deserves more time. */
    default boolean isChanging() {
        return false;
    }

    /** Throws {@link InvariantViolation} unless it has converged. */
    void check();
}
