package io.gantry.control.services.applicationautoscaling;

import io.gantry.common.wire.Api;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.aws.api.ServiceModule;
import io.gantry.control.kernel.leader.Controller;
import io.gantry.control.services.applicationautoscaling.api.Forecasts;
import io.gantry.control.services.applicationautoscaling.api.ScalableTargets;
import io.gantry.control.services.applicationautoscaling.api.ScalingPolicies;
import io.gantry.control.services.applicationautoscaling.api.ScheduledActions;
import io.gantry.control.services.applicationautoscaling.controller.ScalingLoop;
import io.gantry.control.services.applicationautoscaling.core.decision.Timing;
import java.util.List;

/**
 * Serves Application Auto Scaling for ECS services.
 *
 * @param timing of the targets that have no tag for it
 */
public record ScalingModule(NodeContext node, Timing timing) implements ServiceModule {
    @Override
    public List<ServiceApi> services() {
        var service = ServiceApi.regional(node, Api.json("application-autoscaling", "AnyScaleFrontendService"));
        ScalableTargets.declare(service);
        ScalingPolicies.declare(service);
        ScheduledActions.declare(service);
        Forecasts.declare(service);
        return List.of(service);
    }

    @Override
    public List<Controller> controllers() {
        return List.of(ScalingLoop.create(node, timing));
    }
}
