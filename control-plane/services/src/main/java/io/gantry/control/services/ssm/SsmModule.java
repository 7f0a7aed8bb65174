package io.gantry.control.services.ssm;

import io.gantry.common.wire.Api;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.Operations;
import io.gantry.control.aws.Permissions;
import io.gantry.control.aws.api.ServiceModule;
import io.gantry.control.services.ssm.api.ParameterPermissions;
import io.gantry.control.services.ssm.api.ParameterReads;
import io.gantry.control.services.ssm.api.ParameterTags;
import io.gantry.control.services.ssm.api.ParameterWrites;
import java.util.List;

/** Serves Parameter Store. */
public record SsmModule(NodeContext node) implements ServiceModule {
    @Override
    public Permissions permissions() {
        return ParameterPermissions.declare();
    }

    @Override
    public List<Api> apis() {
        var operations = new Operations(node, Api.json("ssm", "AmazonSSM"));
        ParameterWrites.serve(operations);
        ParameterReads.serve(operations);
        ParameterTags.serve(operations);
        return List.of(operations.api());
    }
}
