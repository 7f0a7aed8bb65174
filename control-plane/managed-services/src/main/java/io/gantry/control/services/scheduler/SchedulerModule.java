package io.gantry.control.services.scheduler;

import io.gantry.common.wire.Api;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.aws.api.ServiceModule;
import io.gantry.control.kernel.leader.Controller;
import io.gantry.control.services.ecs.controller.HookTargets;
import io.gantry.control.services.eventbridge.invoke.TargetValidator;
import io.gantry.control.services.scheduler.api.ScheduleApi;
import io.gantry.control.services.scheduler.api.ScheduleGroupApi;
import io.gantry.control.services.scheduler.controller.ScheduleTimer;
import java.util.List;

/** Serves EventBridge Scheduler. */
public record SchedulerModule(NodeContext node, HookTargets functions) implements ServiceModule {
    @Override
    public List<ServiceApi> services() {
        var service = ServiceApi.regional(node, Api.restJson("scheduler"));
        new ScheduleApi(new TargetValidator(functions)).declare(service);
        ScheduleGroupApi.declare(service);
        return List.of(service);
    }

    @Override
    public List<Controller> controllers() {
        return List.of(ScheduleTimer.controller(node));
    }
}
