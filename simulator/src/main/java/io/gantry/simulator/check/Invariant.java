package io.gantry.simulator.check;

import io.gantry.simulator.node.World;
import io.gantry.simulator.rule.InvariantViolation;
import io.gantry.worker.core.ContainerKey;

/**
 * A property that must hold under any fault. An implementation computes it independently of the code under test, and
 * throws {@link InvariantViolation} if it does not hold.
 */
public interface Invariant {

    /** A command has been applied, for the first time on any node. */
    default void applied(Step step) {}

    /** A container has started or stopped. */
    default void container(String worker, ContainerKey container, boolean runs) {}

    /** An agent is told to stop a task, by its id. */
    default void stopRequested(String task) {}

    /** All faults are healed and the installation has converged. */
    default void converged(World world) {}
}
