package io.gantry.control;

import io.gantry.control.kernel.state.Schema;
import io.gantry.control.services.codedeploy.core.DeployState;

/** The schema of this module's tests: that of ECS's tests, and the services that are tested without a node. */
public final class ManagedServicesTestSchema implements Schema.Source {
    @Override
    public void declare(Schema.Builder schema) {
        new EcsTestSchema().declare(schema);
        DeployState.declare(schema);
    }
}
