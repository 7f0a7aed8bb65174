package io.gantry.control.services.applicationautoscaling.core;

import io.gantry.control.services.applicationautoscaling.core.decision.Change;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import software.amazon.awssdk.services.applicationautoscaling.model.ScalableTarget;

/**
 * A scalable target.
 *
 * @param last the last change of the desired count, from which cooldowns are counted
 */
public record TargetRow(ScalableTarget target, Change last) {
    public static final String PREFIX = "service/";

    public ServiceKey service() {
        return ServiceKey.parse(target.resourceId().substring(PREFIX.length()));
    }

    /** Whether the load balancer holds requests while the service has no task. */
    public boolean scalesFromZero() {
        return target.minCapacity() == 0
                && target.maxCapacity() > 0
                && !target.suspendedState().dynamicScalingOutSuspended();
    }

    TargetRow withRange(int min, int max) {
        return new TargetRow(
                target.toBuilder().minCapacity(min).maxCapacity(max).build(), last);
    }
}
