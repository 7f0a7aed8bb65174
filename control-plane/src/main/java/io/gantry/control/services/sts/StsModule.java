package io.gantry.control.services.sts;

import io.gantry.common.wire.Api;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.ServiceModule;
import io.gantry.control.services.sts.api.StsApi;
import java.util.List;
import io.gantry.control.aws.Permissions;
import software.amazon.awssdk.services.sts.model.GetCallerIdentityRequest;

/** Serves AWS STS. */
public record StsModule(NodeContext node) implements ServiceModule {
    @Override
    public Permissions permissions() {
        return new Permissions().authorizedByHandler(GetCallerIdentityRequest.class);
    }

    @Override
    public List<Api> apis() {
        return List.of(new StsApi(node.replica()).api());
    }
}
