package io.gantry.worker.balancer.core;

import io.gantry.common.traffic.TargetGroupConfig.HealthCheck;
import org.jspecify.annotations.Nullable;

/**
 * A target's health after a series of checks. As in AWS, a new target is healthy after one passed check; the healthy
 * threshold applies to an unhealthy one.
 *
 * @param verdict null until the checks have decided
 * @param streak the consecutive checks that contradict the verdict
 */
public record HealthState(@Nullable CheckResult verdict, int streak) {
    public static final HealthState INITIAL = new HealthState(null, 0);

    public HealthState after(CheckResult result, HealthCheck check) {
        if (verdict == null ? result.passed() : verdict.passed() == result.passed()) {
            return new HealthState(result, 0);
        }
        int threshold = result.passed() ? check.healthyThreshold() : check.unhealthyThreshold();
        return streak + 1 >= threshold ? new HealthState(result, 0) : new HealthState(verdict, streak + 1);
    }
}
