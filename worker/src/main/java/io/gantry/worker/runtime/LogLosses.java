package io.gantry.worker.runtime;

import java.util.concurrent.atomic.LongAdder;

/**
 * Counts the output that a worker could not deliver.
 *
 * @param events those that the worker had read
 * @param gaps the stretches of output that the runtime deleted before the worker read them
 */
public record LogLosses(LongAdder events, LongAdder gaps) {
    public LogLosses() {
        this(new LongAdder(), new LongAdder());
    }
}
