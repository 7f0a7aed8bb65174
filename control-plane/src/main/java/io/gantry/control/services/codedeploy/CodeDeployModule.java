package io.gantry.control.services.codedeploy;

import io.gantry.common.wire.Api;
import io.gantry.control.aws.Permissions;
import io.gantry.control.aws.ServiceModule;
import io.gantry.control.services.codedeploy.api.DeployApi;
import io.gantry.control.services.codedeploy.api.DeployPermissions;
import io.gantry.control.services.ecs.api.common.ApiContext;
import java.util.List;

/** Serves AWS CodeDeploy. */
public record CodeDeployModule(ApiContext ecs) implements ServiceModule {
    @Override
    public Permissions permissions() {
        return DeployPermissions.declare();
    }

    @Override
    public List<Api> apis() {
        return List.of(new DeployApi(ecs).api());
    }
}
