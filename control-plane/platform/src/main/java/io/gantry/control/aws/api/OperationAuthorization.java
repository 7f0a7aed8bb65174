package io.gantry.control.aws.api;

import io.gantry.common.wire.Authorization;
import io.gantry.common.wire.Caller;
import io.gantry.common.wire.WireException;
import io.gantry.control.aws.Authorizer;
import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.NodeCalls;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.auth.Callers;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.aws.policy.PolicyDocument;
import io.gantry.control.aws.policy.ServicePrincipal;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.State;
import software.amazon.awssdk.core.SdkPojo;

/** Authorizes operations by their declarations. */
public record OperationAuthorization(Authorizer authorizer, ApiCatalog catalog) implements Authorization {
    @Override
    public void check(Caller caller, String service, String name, SdkPojo request) {
        Operation<?> operation = catalog.operationOf(request);
        ServicePrincipal principal = NodeCalls.serviceOf(caller);
        if (principal != null) {
            requireGrant(principal, caller, operation, request);
            return;
        }
        if (operation.isAuthorizedByHandler()) {
            return;
        }
        if (operation.isRootRestricted()) {
            authorizer.requireIncludingRoot(caller, scope -> operation.permissionsOf(scope, request));
            return;
        }
        try {
            authorizer.requireWithPolicy(
                    caller,
                    scope -> operation.permissionsOf(scope, request),
                    scope -> operation.resourcePolicyOf(scope, request));
            operation.authorizeDelegations(authorizer, caller, request);
        } catch (WireException failure) {
            if (service.equals("ec2") && failure.kind() == WireException.Kind.DENIED) {
                throw AwsErrors.of(
                        403,
                        "UnauthorizedOperation",
                        "You are not authorized to perform this operation. " + failure.getMessage());
            }
            throw failure;
        }
    }

    private void requireGrant(ServicePrincipal principal, Caller caller, Operation<?> operation, SdkPojo request) {
        State root = authorizer.currentState();
        AccountRegion region = Callers.namespace(root, caller.identity());
        var scope = new Scope(root, root.in(region), region, "", principal.name());
        PolicyDocument policy = operation.resourcePolicyOf(scope, request);
        for (Permission needed : operation.permissionsOf(scope, request)) {
            if (policy == null || !principal.isAllowed(policy, needed)) {
                throw new WireException(
                        WireException.Kind.DENIED,
                        "%s does not exist, or its policy does not allow %s to perform %s."
                                .formatted(needed.resource(), principal.name(), needed.action()));
            }
        }
    }
}
