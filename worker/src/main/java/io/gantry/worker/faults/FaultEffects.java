package io.gantry.worker.faults;

import io.gantry.worker.core.LocalTask;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Puts faults into effect and ends them. Calls block, and run concurrently for different faults. */
interface FaultEffects {
    /**
     * Injects a fault into a task, or updates it. A fault that lasts ends at its deadline without this process.
     *
     * @return false if no container runs to take it
     * @throws IOException whose message tells the user why it cannot be injected
     */
    boolean inject(Fault fault, LocalTask task) throws IOException, InterruptedException;

    /** Removes whatever is left of a fault; its task may be gone. */
    void heal(Fault fault, @Nullable LocalTask task) throws IOException, InterruptedException;
}
