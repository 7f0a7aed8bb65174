package io.gantry.control.services.iam;

import io.gantry.common.wire.Api;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.Permissions;
import io.gantry.control.aws.api.ServiceModule;
import io.gantry.control.services.iam.api.IamOperations;
import io.gantry.control.services.iam.api.IamPermissions;
import java.util.List;

/** Serves IAM. */
public record IamModule(NodeContext node) implements ServiceModule {
    @Override
    public List<Api> apis() {
        return List.of(IamOperations.api(node));
    }

    @Override
    public Permissions permissions() {
        return IamPermissions.of(node.replica());
    }
}
