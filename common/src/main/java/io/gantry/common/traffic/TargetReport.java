package io.gantry.common.traffic;

import org.jspecify.annotations.Nullable;

/**
 * What one data plane has found out about a target.
 *
 * @param key see {@link TargetGroupConfig.Target#key}
 * @param reason for an unhealthy target, AWS's code, such as {@code Target.Timeout}
 */
public record TargetReport(
        String key,
        boolean healthy,
        @Nullable String reason,
        @Nullable String description) {
    private static final String IDLE = "Target.Idle";

    /** Says that a draining target has no request or connection left, and will get no new one. */
    public static TargetReport idle(String key) {
        return new TargetReport(key, false, IDLE, null);
    }

    public boolean saysIdle() {
        return IDLE.equals(reason);
    }
}
