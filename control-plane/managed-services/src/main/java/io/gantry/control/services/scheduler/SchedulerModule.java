package io.gantry.control.services.scheduler;

import io.gantry.common.wire.Api;
import io.gantry.control.aws.Authorizer;
import io.gantry.control.aws.Headroom;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.aws.api.ServiceModule;
import io.gantry.control.kernel.leader.Controller;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ecs.auth.HostAccessWarnings;
import io.gantry.control.services.ecs.controller.HookTargets;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.eventbridge.invoke.TargetValidator;
import io.gantry.control.services.scheduler.api.ScheduleApi;
import io.gantry.control.services.scheduler.api.ScheduleGroupApi;
import io.gantry.control.services.scheduler.controller.ScheduleTimer;
import io.gantry.control.services.scheduler.core.ScheduleRow;
import io.gantry.control.services.scheduler.core.SchedulerState;
import java.util.List;
import java.util.stream.Stream;

/** Serves EventBridge Scheduler. */
public record SchedulerModule(NodeContext node, HookTargets functions, Authorizer authorizer) implements ServiceModule {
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

    @Override
    public Stream<Headroom> headroom(State root) {
        return root.everywhere()
                .flatMap(region ->
                        SchedulerState.SCHEDULES.list(region, "").flatMap(row -> hostAccess(region, row.model())));
    }

    private Stream<Headroom> hostAccess(State region, ScheduleRow row) {
        var target = row.spec().target();
        var source =
                new HostAccessWarnings.Source("the schedule", row.spec().arn(), row.configuredBy(), target.roleArn());
        return target.ecsParameters() == null
                ? Stream.empty()
                : new HostAccessWarnings(authorizer)
                        .ofTarget(
                                ClusterState.of(region),
                                source,
                                target.arn(),
                                target.ecsParameters().taskDefinitionArn());
    }
}
