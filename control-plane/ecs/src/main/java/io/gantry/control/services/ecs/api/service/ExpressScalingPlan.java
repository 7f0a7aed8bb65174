package io.gantry.control.services.ecs.api.service;

import io.gantry.control.aws.ModelCopy;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceCommands;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.View;
import io.gantry.control.services.ecs.api.common.ApiErrors;
import io.gantry.control.services.ecs.core.state.ExpressScaling;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.ExpressGatewayScalingTarget;
import software.amazon.awssdk.services.ecs.model.ExpressGatewayServiceScalingMetric;

/**
 * The scaling of an Express service after a request.
 *
 * @param command stores or deletes the scaling target; null if there neither is nor was one
 */
record ExpressScalingPlan(int desiredCount, @Nullable Command command) {
    private static final int DEFAULT_MAX_TASKS = 20;
    private static final int MAX_TASKS = 5_000;

    /**
     * Merges a request's members into the stored ones, and validates the result.
     *
     * @param count the service's desired count; for a new service, its default
     * @param balanced whether the service has a load balancer
     */
    static ExpressScalingPlan of(
            View view, ServiceKey key, int count, boolean balanced, @Nullable ExpressGatewayScalingTarget given) {
        Resource<ExpressGatewayScalingTarget> row = ExpressScaling.find(view, key);
        ExpressGatewayScalingTarget.Builder merged =
                row == null ? ExpressGatewayScalingTarget.builder() : row.model().toBuilder();
        if (given != null) {
            ModelCopy.into(merged, given);
        }
        ExpressGatewayScalingTarget named = merged.build();
        boolean tracks = named.autoScalingMetric() != null || named.autoScalingTargetValue() != null;
        int min = Objects.requireNonNullElse(
                named.minTaskCount(), named.maxTaskCount() == null ? count : Math.min(count, named.maxTaskCount()));
        int max = Objects.requireNonNullElse(named.maxTaskCount(), tracks ? Math.max(min, DEFAULT_MAX_TASKS) : min);
        ExpressGatewayScalingTarget target =
                merged.minTaskCount(min).maxTaskCount(max).build();
        validate(target, balanced);
        if (min == max && !tracks) {
            return new ExpressScalingPlan(min, row == null ? null : ExpressScaling.TARGETS.deletion(row.id()));
        }
        return new ExpressScalingPlan(
                Math.clamp(count, min, max),
                new ResourceCommands.PutResource(
                        row == null ? Resource.of(key.toString(), target) : row.withModel(target)));
    }

    private static void validate(ExpressGatewayScalingTarget target, boolean balanced) {
        if (target.minTaskCount() < 0
                || target.minTaskCount() > target.maxTaskCount()
                || target.maxTaskCount() > MAX_TASKS) {
            throw ApiErrors.invalid("scalingTarget needs 0 <= minTaskCount <= maxTaskCount <= %d, but has %d and %d."
                    .formatted(MAX_TASKS, target.minTaskCount(), target.maxTaskCount()));
        }
        if (target.autoScalingTargetValue() != null && target.autoScalingTargetValue() < 1) {
            throw ApiErrors.invalid("scalingTarget.autoScalingTargetValue must be at least 1.");
        }
        if (target.autoScalingMetric() == ExpressGatewayServiceScalingMetric.UNKNOWN_TO_SDK_VERSION) {
            throw ApiErrors.invalid(
                    "scalingTarget.autoScalingMetric must be AVERAGE_CPU, AVERAGE_MEMORY or REQUEST_COUNT_PER_TARGET.");
        }
        if (target.autoScalingMetric() == ExpressGatewayServiceScalingMetric.REQUEST_COUNT_PER_TARGET && !balanced) {
            throw ApiErrors.invalid("REQUEST_COUNT_PER_TARGET needs a load balancer, and the service has none.");
        }
    }
}
