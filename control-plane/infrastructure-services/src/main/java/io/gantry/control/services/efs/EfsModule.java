package io.gantry.control.services.efs;

import io.gantry.common.wire.Api;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.aws.api.ServiceModule;
import io.gantry.control.services.efs.api.AccessPointApi;
import io.gantry.control.services.efs.api.EfsResources;
import io.gantry.control.services.efs.api.FileSystemApi;
import io.gantry.control.services.efs.api.FileSystemPolicyApi;
import io.gantry.control.services.efs.api.MountTargetApi;
import io.gantry.control.services.efs.core.EfsState;
import java.util.List;

/** Serves Elastic File System. */
public record EfsModule(NodeContext node) implements ServiceModule {
    @Override
    public List<ServiceApi> services() {
        var service = ServiceApi.regional(node, Api.restJson(EfsState.SERVICE));
        EfsResources.declare(service);
        FileSystemApi.declare(service);
        FileSystemPolicyApi.declare(service);
        AccessPointApi.declare(service);
        MountTargetApi.declare(service);
        return List.of(service);
    }
}
