package io.gantry.control.services.sts;

import io.gantry.control.aws.Authorizer;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.aws.api.ServiceModule;
import io.gantry.control.services.sts.api.RoleSessions;
import io.gantry.control.services.sts.api.StsApi;
import io.gantry.control.services.sts.oidc.DocumentFetcher;
import io.gantry.control.services.sts.oidc.WebTokens;
import java.util.List;

/** Serves AWS STS. */
public record StsModule(NodeContext node, Authorizer authorizer, DocumentFetcher documents) implements ServiceModule {
    @Override
    public List<ServiceApi> services() {
        ServiceApi service = new StsApi(node.replica(), authorizer).service();
        new RoleSessions(authorizer, node.clock(), new WebTokens(documents, node.clock())).declare(service);
        return List.of(service);
    }
}
