package io.gantry.worker.balancer;

import io.gantry.common.traffic.BalancerConfig.Listener;
import io.gantry.worker.balancer.core.Attributes;
import io.vertx.core.Future;
import java.time.Duration;

/** Serves the connections that one event loop gets from a listener's socket. */
interface Frontend {
    /** Yields the bound port; the kernel chooses one for a port below 1. */
    Future<Integer> listen(String address, int port);

    /**
     * Stops listening, and closes the remaining connections after a grace period, which the future does not wait for.
     */
    default Future<?> shutdown(Duration grace) {
        return close();
    }

    /** Applies to new requests and connections; the port and protocol stay the same. */
    void update(Listener listener, Attributes balancerAttributes);

    Future<?> close();
}
