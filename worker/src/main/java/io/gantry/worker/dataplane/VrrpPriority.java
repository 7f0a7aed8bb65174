package io.gantry.worker.dataplane;

import java.time.Duration;
import java.util.function.BooleanSupplier;

/** The VRRP priority of a worker's balancer nodes: a connected worker has newer targets, and wins. */
final class VrrpPriority {
    private static final int CONNECTED = 150;
    private static final int DISCONNECTED = 100;

    /**
     * Workers reconnect at different times after an outage. A standby balancer node waits for the holder, as moving the
     * address would cut its connections.
     */
    private static final Duration STANDBY_DELAY = Duration.ofSeconds(45);

    private boolean connected = true;
    private boolean delayed;
    private long disconnectedNanos;

    void observe(boolean isConnected, long nowNanos) {
        connected = isConnected;
        if (!connected) {
            delayed = true;
            disconnectedNanos = nowNanos;
        } else if (nowNanos - disconnectedNanos >= STANDBY_DELAY.toNanos()) {
            delayed = false;
        }
    }

    int of(BooleanSupplier holdsAddress) {
        return connected && (!delayed || holdsAddress.getAsBoolean()) ? CONNECTED : DISCONNECTED;
    }
}
