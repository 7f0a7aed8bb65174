package io.gantry.simulator.forecast;

import io.gantry.common.traffic.TargetGroupConfig.HealthCheck;
import io.gantry.common.traffic.TargetReport;
import io.gantry.worker.balancer.core.CheckResult;
import io.gantry.worker.balancer.core.HealthState;
import org.jspecify.annotations.Nullable;

/** Schedules one balancer node's health checks of one target, at whole seconds. */
final class TargetProbe {
    private HealthState health;
    private long nextSecond;
    private @Nullable CheckResult pending;
    private long pendingUntil;

    /** Continues from the node's last report, if there is one. */
    TargetProbe(@Nullable TargetReport last) {
        health = last == null
                ? HealthState.INITIAL
                : new HealthState(new CheckResult(last.reason(), last.description()), 0);
    }

    /**
     * Starts and completes the checks that are due.
     *
     * @param result of a check that starts now
     */
    void tick(long second, HealthCheck check, CheckResult result) {
        complete(second, check);
        if (pending == null && second >= nextSecond) {
            pending = result;
            pendingUntil = second + (result.equals(CheckResult.TIMEOUT) ? check.timeoutSeconds() : 0);
            nextSecond = second + check.intervalSeconds();
            complete(second, check);
        }
    }

    private void complete(long second, HealthCheck check) {
        if (pending != null && second >= pendingUntil) {
            health = health.after(pending, check);
            pending = null;
        }
    }

    /** Null until the checks have decided. */
    @Nullable CheckResult verdict() {
        return health.verdict();
    }
}
