package io.gantry.control.services.servicediscovery;

import io.gantry.control.aws.Permissions;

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
