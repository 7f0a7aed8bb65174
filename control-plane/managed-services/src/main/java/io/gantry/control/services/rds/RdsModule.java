package io.gantry.control.services.rds;

import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.aws.api.ServiceModule;
import io.gantry.control.services.ecs.stream.TaskCommands;
import io.gantry.control.services.rds.api.RdsOperations;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Wires RDS. The engines' controller runs its servers and its lifecycle. */
public record RdsModule(
        NodeContext node, TaskCommands commands, @Nullable String dnsDomain) implements ServiceModule {
    @Override
    public List<ServiceApi> services() {
        return List.of(RdsOperations.declare(node, commands, dnsDomain));
    }
}
