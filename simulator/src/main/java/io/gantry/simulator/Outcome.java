package io.gantry.simulator;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * What came of a run.
 *
 * @param failure what went wrong that must not; null if nothing did
 * @param simulated how much time passed in the run, up to the failure if there was one
 * @param events how many things happened
 * @param commands how many the log took
 * @param print a number that is the same whenever the same has happened
 */
public record Outcome(@Nullable Throwable failure, Duration simulated, long events, long commands, String print) {

    public boolean isGood() {
        return failure == null;
    }
}
