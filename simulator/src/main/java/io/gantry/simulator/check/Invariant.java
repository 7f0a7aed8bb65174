package io.gantry.simulator.check;

import io.gantry.simulator.node.World;
import io.gantry.simulator.rule.Broken;
import io.gantry.worker.core.ContainerKey;

/**
 * Something that must hold whatever happens. It is worked out anew, without the code that it watches; whoever finds
 * that it does not hold throws {@link Broken}.
 */
public interface Invariant {

    /** A command has been applied, for the first time on any node. */
    default void applied(Step step) {}

    /** A container runs, or does not any more. */
    default void container(String worker, ContainerKey container, boolean runs) {}

    /** An agent is told to stop a task, by its id. */
    default void toldToStop(String task) {}

    /** Everything has been mended, and there was time enough for all to be well again. */
    default void settled(World world) {}
}
