package io.gantry.worker.balancer;

import io.gantry.worker.balancer.core.OutlierState;
import java.util.HashMap;
import java.util.Map;

/** Ejects outliers from the target group of a Service Connect endpoint. */
final class ServiceConnectGroup {
    /** Short, so that a request to a dead host is retried well within its timeout. */
    static final int CONNECT_TIMEOUT_MILLIS = 2_500;

    /** The first attempt and two retries. */
    static final int MAX_ATTEMPTS = 3;

    private final Map<Upstream, OutlierState> failing = new HashMap<>();

    void observe(Upstream target, boolean succeeded) {
        OutlierState next = failing.getOrDefault(target, OutlierState.HEALTHY).after(succeeded, Balancer.nowMillis());
        if (next.equals(OutlierState.HEALTHY) || target.isRemoved()) {
            failing.remove(target);
        } else {
            failing.put(target, next);
        }
    }

    void forget(Upstream target) {
        failing.remove(target);
    }

    boolean isEjected(Upstream target) {
        OutlierState state = failing.get(target);
        return state != null && state.isEjected(Balancer.nowMillis());
    }
}
