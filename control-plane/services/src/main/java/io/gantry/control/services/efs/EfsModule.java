package io.gantry.control.services.efs;

import io.gantry.common.wire.Api;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.Operations;
import io.gantry.control.aws.Permissions;
import io.gantry.control.aws.api.ServiceModule;
import io.gantry.control.services.efs.api.AccessPointApi;
import io.gantry.control.services.efs.api.EfsPermissions;
import io.gantry.control.services.efs.api.EfsTags;
import io.gantry.control.services.efs.api.FileSystemApi;
import io.gantry.control.services.efs.api.FileSystemPolicyApi;
import io.gantry.control.services.efs.api.MountTargetApi;
import io.gantry.control.services.efs.core.EfsState;
import java.util.List;

/** Serves Elastic File System. */
public record EfsModule(NodeContext node) implements ServiceModule {
    @Override
    public List<Api> apis() {
        var operations = new Operations(node, Api.restJson(EfsState.SERVICE));
        FileSystemApi.serve(operations);
        FileSystemPolicyApi.serve(operations);
        AccessPointApi.serve(operations);
        MountTargetApi.serve(operations);
        EfsTags.serve(operations);
        return List.of(operations.api());
    }

    @Override
    public Permissions permissions() {
        return EfsPermissions.declare();
    }
}
