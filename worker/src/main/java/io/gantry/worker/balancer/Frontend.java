package io.gantry.worker.balancer;

import io.gantry.common.traffic.BalancerConfig.Listener;
import io.gantry.worker.balancer.core.Attributes;
import io.vertx.core.Future;

/** The bound socket of a listener. */
interface Frontend {
    Future<?> listen(String address, int port);

    /** Applies to new requests and connections; the port and protocol stay the same. */
    void update(Listener listener, Attributes balancerAttributes);

    Future<?> close();
}
