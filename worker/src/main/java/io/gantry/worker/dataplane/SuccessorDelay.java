package io.gantry.worker.dataplane;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the start of a new data plane from competing with the worker's own start, on which its heartbeats and leases
 * depend. After the first connection the worker still has to process its tasks and networks, so it gets as much time
 * again as it needed to connect.
 */
final class SuccessorDelay {
    private static final Duration MAX_DELAY = Duration.ofMinutes(2);

    private final long startedNanos;
    private @Nullable Long endNanos;

    SuccessorDelay(long startedNanos) {
        this.startedNanos = startedNanos;
    }

    /** Call it regularly, so that it sees the first connection. */
    boolean isOver(boolean connected, boolean needed, long nowNanos) {
        if (!connected) {
            return false;
        }
        if (endNanos == null) {
            endNanos = nowNanos + Math.min(nowNanos - startedNanos, MAX_DELAY.toNanos());
        }
        return needed || nowNanos - endNanos >= 0;
    }
}
