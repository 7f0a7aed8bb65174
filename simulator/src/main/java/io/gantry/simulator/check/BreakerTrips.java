package io.gantry.simulator.check;

import static io.gantry.simulator.rule.InvariantViolation.unless;

import io.gantry.control.services.ecs.core.state.Deployment;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.ServiceDeployment;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.DeploymentCircuitBreaker;
import software.amazon.awssdk.services.ecs.model.DeploymentConfiguration;

/**
 * Checks that the circuit breaker trips exactly at ECS's default threshold: half of the desired tasks, but at least 3
 * and at most 200 failures.
 */
final class BreakerTrips implements Invariant {

    @Override
    public void applied(Step step) {
        var before = step.before().releases().deployments();
        step.after().releases().deployments().forEachChange(before, (key, now) -> {
            Service service = step.after().services().get(key.service());
            if (now != null && service != null && hasDefaultThreshold(now) && !isScaled(step, service)) {
                check(service, before.get(key), now);
            }
        });
    }

    /** The threshold has changed with the desired count. */
    private static boolean isScaled(Step step, Service service) {
        Service before = step.before().services().get(service.key());
        return before != null && before.desiredCount() != service.desiredCount();
    }

    private static boolean hasDefaultThreshold(ServiceDeployment deployment) {
        DeploymentConfiguration configuration = deployment.configuration();
        DeploymentCircuitBreaker breaker = configuration == null ? null : configuration.deploymentCircuitBreaker();
        return breaker != null && Boolean.TRUE.equals(breaker.enable()) && breaker.thresholdConfiguration() == null;
    }

    private static void check(Service service, @Nullable ServiceDeployment was, ServiceDeployment now) {
        Deployment deployment = service.deployment(now.target());
        if (was == null || was.trial().tripped() || deployment == null) {
            return;
        }
        int threshold = Math.clamp(Math.ceilDiv(service.desiredCount(), 2), 3, 200);
        boolean tooMany = now.trial().failures() >= threshold;
        // A user's request to stop takes precedence over a failure that follows it.
        boolean stopped = was.times().stopped() != 0 && !now.trial().tripped();
        unless(
                now.trial().tripped() == tooMany
                        || stopped
                        || now.trial().failures() == was.trial().failures(),
                "%s: %d failures, threshold %d, tripped: %s",
                now.key(),
                now.trial().failures(),
                threshold,
                now.trial().tripped());
    }
}
