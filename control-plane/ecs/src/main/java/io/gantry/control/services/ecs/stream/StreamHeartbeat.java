package io.gantry.control.services.ecs.stream;

import java.time.Duration;
import java.util.function.BooleanSupplier;

/** Pings the worker of a stream, and reports it lost when it answers none of three pings. */
final class StreamHeartbeat {
    static final String SILENT = "The worker does not answer any more.";

    private final Peer worker;
    private final Duration beat;
    private volatile long heardNanos = System.nanoTime();

    StreamHeartbeat(Peer worker, Duration beat) {
        this.worker = worker;
        this.beat = beat;
    }

    void heard() {
        heardNanos = System.nanoTime();
    }

    /**
     * Sends a ping; call once per interval.
     *
     * @param waiting whether the worker's socket is paused, so that no pong can arrive; evaluated on its event loop, as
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
