package io.gantry.control.services.ecs.core.state;

import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.View;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.ExpressGatewayScalingTarget;
import software.amazon.awssdk.services.ecs.model.ExpressGatewayServiceScalingMetric;

/**
 * The scaling targets of Express services, by service key. A service with a fixed count has none. Application Auto
 * Scaling derives a scalable target and a policy from each.
 */
public final class ExpressScaling {
    public static final ResourceType<ExpressGatewayScalingTarget> TARGETS = ResourceType.of(
                    "ecs.expressScaling",
                    ExpressGatewayScalingTarget.class,
                    id -> new Reply.Rejected(
                            "ResourceNotFoundException", "The Express service " + id + " has no scaling target."))
            .build();

    private static final int DEFAULT_TARGET_VALUE = 60;

    private ExpressScaling() {}

    public static @Nullable Resource<ExpressGatewayScalingTarget> find(View view, ServiceKey service) {
        return TARGETS.find(view, service.toString());
    }

    /** Adds the default metric and target value. */
    public static ExpressGatewayScalingTarget withDefaults(ExpressGatewayScalingTarget stored) {
        return stored.toBuilder()
                .autoScalingMetric(Objects.requireNonNullElse(
                        stored.autoScalingMetric(), ExpressGatewayServiceScalingMetric.AVERAGE_CPU))
                .autoScalingTargetValue(
                        Objects.requireNonNullElse(stored.autoScalingTargetValue(), DEFAULT_TARGET_VALUE))
                .build();
    }
}
