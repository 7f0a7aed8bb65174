package io.gantry.control.services.cloudwatch.alarm;

import io.gantry.common.wire.Api;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.Operations;
import io.gantry.control.aws.Permissions;
import io.gantry.control.aws.api.ServiceModule;
import io.gantry.control.kernel.leader.Controller;
import io.gantry.control.services.cloudwatch.alarm.api.AlarmPermissions;
import io.gantry.control.services.cloudwatch.alarm.api.AlarmReads;
import io.gantry.control.services.cloudwatch.alarm.api.AlarmTags;
import io.gantry.control.services.cloudwatch.alarm.api.AlarmWrites;
import io.gantry.control.services.cloudwatch.alarm.controller.ActionLoop;
import io.gantry.control.services.cloudwatch.alarm.controller.EvaluationLoop;
import java.util.List;

/** Serves the alarms of CloudWatch. */
public record AlarmModule(NodeContext node) implements ServiceModule {
    @Override
    public List<Api> apis() {
        var operations =
                new Operations(
                        node,
                        Api.any(
                                "monitoring",
                                "GraniteServiceVersion20100801",
                                "2010-08-01",
                                "http://monitoring.amazonaws.com/doc/2010-08-01/"));
        AlarmWrites.serve(operations);
        AlarmReads.serve(operations);
        AlarmTags.serve(operations);
        return List.of(operations.api());
    }

    @Override
    public Permissions permissions() {
        return AlarmPermissions.declare();
    }

    @Override
    public List<Controller> controllers() {
        return List.of(EvaluationLoop.controller(node), ActionLoop.controller(node));
    }
}
