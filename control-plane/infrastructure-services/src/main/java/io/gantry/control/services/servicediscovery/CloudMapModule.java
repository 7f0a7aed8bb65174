package io.gantry.control.services.servicediscovery;

import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.aws.api.ServiceModule;
import io.gantry.control.services.servicediscovery.api.CloudMapApi;
import java.util.List;

/** Serves Cloud Map. */
public record CloudMapModule(NodeContext node) implements ServiceModule {
    @Override
    public List<ServiceApi> services() {
        return List.of(CloudMapApi.of(node));
    }
}
