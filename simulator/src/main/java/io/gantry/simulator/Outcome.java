package io.gantry.simulator;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The result of a run.
 *
 * @param failure the invariant violation or bug that ended the run; null if it passed
 * @param simulated how much time passed in the run, up to the failure if there was one
 * @param events the number of events executed
 * @param commands the number of commands applied
 * @param print a checksum of the trace, equal for identical runs
 */
public record Outcome(@Nullable Throwable failure, Duration simulated, long events, long commands, String print) {

    public boolean isGood() {
        return failure == null;
    }
}
