package io.gantry.control.aws.api;

import io.gantry.common.check.Check;
import io.gantry.common.wire.Authorization;
import io.gantry.common.wire.Caller;
import io.gantry.common.wire.WireException;
import io.gantry.control.aws.Authorizer;
import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.ForeignAccounts;
import io.gantry.control.aws.NodeCalls;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.auth.Callers;
import io.gantry.control.aws.auth.RequestKeys;
import io.gantry.control.aws.policy.AttachedPolicy;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.aws.policy.ServicePrincipal;
import io.gantry.control.aws.webhook.LoopbackUrls;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.State;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import software.amazon.awssdk.core.SdkPojo;

/**
 * Authorizes operations by their declarations.
 *
 * @param needsOperator whether only an operator may store a webhook
 */
public record OperationAuthorization(Authorizer authorizer, ApiCatalog catalog, Predicate<URI> needsOperator)
        implements Authorization {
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
            Function<Scope, List<Permission>> needs = scope -> operation.permissionsOf(scope, request);
            if (operation.hasResourcePolicy()) {
                authorizer.requireWithPolicies(caller, needs);
            } else {
                authorizer.require(caller, needs);
            }
            operation.authorizeDelegations(authorizer, caller, request);
            if (operation.webhooksOf(request).stream().anyMatch(this::isReserved)) {
                requireLoopback(caller);
            }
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

    private boolean isReserved(String webhook) {
        try {
            return needsOperator.test(new URI(webhook));
        } catch (URISyntaxException neverCalled) {
            return false;
        }
    }

    private void requireLoopback(Caller caller) {
        State root = authorizer.currentState();
        String reason =
                "Only an operator can aim a webhook at the loopback, unless the setting outbound-allow has its address.";
        if (!Callers.namespace(root, caller.identity())
                .account()
                .equals(Check.present(root.realm(), "realm").account())) {
            throw new WireException(WireException.Kind.DENIED, reason);
        }
        try {
            authorizer.requireOperator(caller, LoopbackUrls.CALL);
        } catch (WireException denied) {
            throw new WireException(denied.kind(), reason + ' ' + denied.getMessage());
        }
    }

    private void requireGrant(ServicePrincipal principal, Caller caller, Operation<?> operation, SdkPojo request) {
        State root = authorizer.currentState();
        AccountRegion region = Callers.namespace(root, caller.identity());
        var scope = new Scope(root, root.in(region), region, "", principal.name());

        for (Permission needed : operation.permissionsOf(scope, request)) {
            AttachedPolicy policy = needed.policy();
            Permission complete = RequestKeys.ofService(needed, region, authorizer.nowMillis())
                    .withForeignAccounts(account -> ForeignAccounts.isForeign(root, region.account(), account));
            if (policy == null || !principal.isAllowed(policy.document(), complete)) {
                throw new WireException(
                        WireException.Kind.DENIED,
                        "%s does not exist, or its policy does not allow %s to perform %s."
                                .formatted(needed.resource(), principal.name(), needed.action()));
            }
        }
    }
}
