package io.gantry.control.services.sts;

import io.gantry.common.wire.Api;
import io.gantry.control.aws.Authorizer;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.Permissions;
import io.gantry.control.aws.api.ServiceModule;
import io.gantry.control.services.sts.api.RoleSessions;
import io.gantry.control.services.sts.api.StsApi;
import io.gantry.control.services.sts.oidc.DocumentFetcher;
import io.gantry.control.services.sts.oidc.WebTokens;
import java.util.List;
import software.amazon.awssdk.services.sts.model.AssumeRoleRequest;
import software.amazon.awssdk.services.sts.model.AssumeRoleWithWebIdentityRequest;
import software.amazon.awssdk.services.sts.model.GetCallerIdentityRequest;

/** Serves AWS STS. */
public record StsModule(NodeContext node, Authorizer authorizer, DocumentFetcher documents)
        implements ServiceModule {
    @Override
    public List<Api> apis() {
        Api api = new StsApi(node.replica(), authorizer).api();
        var sessions =
                new RoleSessions(authorizer, node.clock(), new WebTokens(documents, node.clock()));
        return List.of(
                api.on(AssumeRoleRequest.class, sessions::assume)
                        .open(
                                AssumeRoleWithWebIdentityRequest.class,
                                sessions::assumeWithWebIdentity));
    }

    /** A role's trust policy takes part in the decision, and anyone may ask who they are. */
    @Override
    public Permissions permissions() {
        return new Permissions()
                .authorizedByHandler(
                        GetCallerIdentityRequest.class,
                        AssumeRoleRequest.class,
                        AssumeRoleWithWebIdentityRequest.class);
    }
}
