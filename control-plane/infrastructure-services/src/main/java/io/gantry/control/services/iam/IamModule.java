package io.gantry.control.services.iam;

import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.aws.api.ServiceModule;
import io.gantry.control.services.iam.api.IamOperations;
import java.util.List;

/** Serves IAM. */
public record IamModule(NodeContext node) implements ServiceModule {
    @Override
    public List<ServiceApi> services() {
        return List.of(IamOperations.declare(node));
    }
}
