package io.gantry.control.services.cloudwatch.alarm;

import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.aws.api.ServiceModule;
import io.gantry.control.kernel.leader.Controller;
import io.gantry.control.services.cloudwatch.CloudWatchModule;
import io.gantry.control.services.cloudwatch.alarm.api.AlarmReads;
import io.gantry.control.services.cloudwatch.alarm.api.AlarmWrites;
import io.gantry.control.services.cloudwatch.alarm.controller.ActionLoop;
import io.gantry.control.services.cloudwatch.alarm.controller.EvaluationLoop;
import java.util.List;

/** Serves the alarms of CloudWatch. */
public record AlarmModule(NodeContext node) implements ServiceModule {
    @Override
    public List<ServiceApi> services() {
        var service = ServiceApi.regional(node, CloudWatchModule.protocol());
        AlarmWrites.declare(service);
        AlarmReads.declare(service);
        return List.of(service);
    }

    @Override
    public List<Controller> controllers() {
        return List.of(EvaluationLoop.controller(node), ActionLoop.controller(node));
    }
}
