package io.gantry.control.services.ecs.stream;

import java.time.Duration;
import java.util.function.BooleanSupplier;

/** Whether the worker of a stream is still there: one that answers none of three pings is lost. */
final class Pulse {
    static final String SILENT = "The worker does not answer any more.";

    private final Peer worker;
    private final Duration beat;
    private volatile long heardNanos = System.nanoTime();

    Pulse(Peer worker, Duration beat) {
        this.worker = worker;
        this.beat = beat;
    }

    void heard() {
        heardNanos = System.nanoTime();
    }

    /**
     * Pings; to be called once a beat.
     *
     * @param waiting whether the worker is kept waiting, when nothing can be heard of it; asked on its event loop, as
     *     {@code lost} is called there
     */
    void beat(BooleanSupplier waiting, Runnable lost) {
        worker.ping();
        worker.run(() -> {
            if (waiting.getAsBoolean()) {
                heard();
            } else if (System.nanoTime() - heardNanos > 3 * beat.toNanos()) {
                lost.run();
            }
        });
    }
}
