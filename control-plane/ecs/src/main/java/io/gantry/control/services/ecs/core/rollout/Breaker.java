package io.gantry.control.services.ecs.core.rollout;

import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.DeploymentCircuitBreaker;
import software.amazon.awssdk.services.ecs.model.DeploymentConfiguration;
import software.amazon.awssdk.services.ecs.model.ThresholdConfiguration;
import software.amazon.awssdk.services.ecs.model.ThresholdType;

/**
 * The settings of a deployment circuit breaker. Tasks that do not reach RUNNING count as failures until one task of the
 * deployment runs. Tasks that exit before they are healthy, or are replaced because of their health checks, always
 * count.
 *
 * @param rollsBack whether the service then goes back to what it was
 * @param resets whether a task that becomes healthy resets the count. Without that, tasks that do not start count also
 *     when others run.
 * @param threshold so many failures are too many
 * @see <a href="https://docs.aws.amazon.com/AmazonECS/latest/developerguide/deployment-circuit-breaker.html">How the
 *     circuit breaker detects failures</a>
 */
public record Breaker(boolean on, boolean rollsBack, boolean resets, int threshold) {
    private static final int DEFAULT_PERCENT = 50;
    private static final int MIN_THRESHOLD = 3;
    private static final int MAX_THRESHOLD = 200;

    /** That of a service with so many tasks. */
    public static Breaker of(@Nullable DeploymentConfiguration configuration, int desired) {
        var breaker = configuration == null ? null : configuration.deploymentCircuitBreaker();
        if (configuration == null || breaker == null || !Boolean.TRUE.equals(breaker.enable())) {
            return new Breaker(false, false, true, 0);
        }
        return new Breaker(
                true,
                Boolean.TRUE.equals(breaker.rollback()),
                !Boolean.FALSE.equals(breaker.resetOnHealthyTask()),
                threshold(breaker, desired));
    }

    private static int threshold(DeploymentCircuitBreaker breaker, int desired) {
        ThresholdConfiguration configured = breaker.thresholdConfiguration();
        Integer given = configured == null ? null : configured.value();
        long value = given == null ? DEFAULT_PERCENT : given;
        ThresholdType type = configured == null ? null : configured.type();
        if (type == ThresholdType.COUNT) {
            return (int) Math.max(1, value);
        }
        long share = Math.ceilDiv(desired * value, 100L);
        return type == ThresholdType.UNBOUNDED_PERCENT
                ? Math.clamp(share, 1, Integer.MAX_VALUE)
                : Math.clamp(share, MIN_THRESHOLD, MAX_THRESHOLD);
    }
}
