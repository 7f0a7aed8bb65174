package io.gantry.control.services.elb;

import io.gantry.common.wire.Api;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.Permissions;
import io.gantry.control.aws.ServiceModule;
import io.gantry.control.services.elb.api.ElbOperations;
import io.gantry.control.services.elb.api.ElbPermissions;
import io.gantry.control.services.elb.api.PublishedPorts;
import java.util.List;

/** Serves the API of Elastic Load Balancing. */
public record ElbModule(NodeContext node, PublishedPorts ports) implements ServiceModule {
    @Override
    public List<Api> apis() {
        return List.of(ElbOperations.api(node, ports));
    }

    @Override
    public Permissions permissions() {
        return ElbPermissions.declare();
    }
}
