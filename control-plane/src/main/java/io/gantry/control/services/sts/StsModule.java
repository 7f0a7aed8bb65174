package io.gantry.control.services.sts;

import io.gantry.common.wire.Api;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.ServiceModule;
import io.gantry.control.services.sts.api.StsApi;
import java.util.List;

/** Serves AWS STS. */
public record StsModule(NodeContext node) implements ServiceModule {
    @Override
    public List<Api> apis() {
        return List.of(new StsApi(node.replica()).api());
    }
}
