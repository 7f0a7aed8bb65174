package io.gantry.control.services.logs;

import io.gantry.common.wire.Api;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.Operations;
import io.gantry.control.aws.ServiceModule;
import io.gantry.control.services.logs.api.LogGroups;
import java.util.List;

/** Serves CloudWatch Logs. */
public record LogsModule(NodeContext node) implements ServiceModule {
    @Override
    public List<Api> apis() {
        var operations = new Operations(node, Api.json("logs", "Logs_20140328"));
        LogGroups.serve(operations);
        return List.of(operations.api());
    }
}
