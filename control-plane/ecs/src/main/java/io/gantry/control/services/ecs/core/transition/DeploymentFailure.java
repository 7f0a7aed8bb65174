package io.gantry.control.services.ecs.core.transition;

import io.gantry.control.kernel.state.Tx;
import io.gantry.control.services.ecs.core.rollout.Breaker;
import io.gantry.control.services.ecs.core.state.AlarmWatch;
import io.gantry.control.services.ecs.core.state.Deployment;
import io.gantry.control.services.ecs.core.state.RollbackWindow;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.ServiceDeployment;
import org.jspecify.annotations.Nullable;

/**
 * The reason why the circuit breaker or an alarm fails a deployment, as the parts of ECS's messages.
 *
 * @param trial what the service deployment records of its circuit breaker
 */
record DeploymentFailure(
        String prefix, String cause, String because, boolean rollsBack, ServiceDeployment.Trial trial) {
    /** Null if neither fails it. */
    static @Nullable DeploymentFailure of(Tx tx, Service service, ServiceDeployment row) {
        AlarmWatch watch = tx.get(AlarmWatch.TABLE, row.key());
        if (watch != null && !watch.triggered().isEmpty() && !row.rollingBack()) {
            return new DeploymentFailure(
                    "ECS deployment: ",
                    "alarm detected",
                    " because of the alarms %s.".formatted(watch.triggered()),
                    watch.rollback(),
                    row.trial());
        }
        Breaker breaker = RollbackEdits.breaker(service);
        RollbackWindow window = row.rollingBack() || !breaker.rollsBack() ? null : RollbackWindows.of(tx, row.key());
        int failures = Math.max(service.primary().failed(), window == null ? 0 : window.failures());
        if (!breaker.on()
                || service.primary().rollout() != Deployment.Rollout.IN_PROGRESS
                || failures < breaker.threshold()) {
            return null;
        }
        return new DeploymentFailure(
                "ECS deployment circuit breaker: ",
                "tasks failed to start",
                " because the circuit breaker threshold was exceeded.",
                breaker.rollsBack(),
                new ServiceDeployment.Trial(failures, breaker.threshold(), true));
    }

    /** The deployment's {@code rolloutStateReason}. */
    String reason() {
        return prefix + cause + '.';
    }
}
