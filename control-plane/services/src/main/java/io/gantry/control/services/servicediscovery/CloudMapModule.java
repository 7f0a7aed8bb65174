package io.gantry.control.services.servicediscovery;

import io.gantry.common.wire.Api;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.Permissions;
import io.gantry.control.aws.api.ServiceModule;
import io.gantry.control.services.servicediscovery.api.CloudMapApi;
import io.gantry.control.services.servicediscovery.api.CloudMapPermissions;
import java.util.List;

/** Serves Cloud Map. */
public record CloudMapModule(NodeContext node) implements ServiceModule {
    @Override
    public List<Api> apis() {
        return List.of(CloudMapApi.of(node));
    }

    @Override
    public Permissions permissions() {
        return CloudMapPermissions.declare();
    }
}
