package io.gantry.control.services.iam.auth;

import io.gantry.common.wire.AssumedRole;
import io.gantry.common.wire.Identity;
import io.gantry.common.wire.KeyOwner;
import io.gantry.common.wire.RoleSession;
import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.LaunchingPrincipals;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.aws.policy.PolicyEvaluator;
import io.gantry.control.aws.policy.PolicySet;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.iam.core.IamPolicies;
import io.gantry.control.services.iam.core.IamRole;
import io.gantry.control.services.iam.core.IamState;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Chooses the identity with which a service acts for one of a user's resources. */
public final class ServiceRoles {
    private final IamPolicies policies = new IamPolicies();
    private final String service;

    /** For a service principal such as {@code events.amazonaws.com}. */
    public ServiceRoles(String service) {
        this.service = service;
    }

    /** The account itself, for what AWS does under a service-linked role. */
    public Identity ofAccount(AccountRegion region) {
        return new Identity(service, region.region(), "", null, KeyOwner.root(region.account()));
    }

    /**
     * A session of the resource's role. Without such a role in the account, it is the principal who configured the
     * resource, as for a task's execution role.
     *
     * @param sourceArn the resource
     * @param configuredBy as {@link LaunchingPrincipals#encode} gives it
     * @throws AwsServiceException if the role does not trust the service
     */
    public Identity of(
            State root,
            AccountRegion region,
            @Nullable String roleArn,
            String sourceArn,
            @Nullable String configuredBy) {
        String account = region.account();
        Resource<IamRole> role = roleArn == null ? null : passedRole(root, account, roleArn, configuredBy);
        if (role == null) {
            if (configuredBy == null) {
                return ofAccount(region);
            }
            Identity user = LaunchingPrincipals.decode(configuredBy, region.region());
            return new Identity(service, region.region(), "", user.role(), user.owner());
        }
        String arn = role.model().arn(account);
        var trust = new PolicySet.ResourcePolicy(
                policies.trustPolicy(role.model()), Set.of("Service:" + service), null, true, true);
        var assume = new Permission(
                "sts:AssumeRole",
                arn,
                Map.of("aws:sourcearn", List.of(sourceArn), "aws:sourceaccount", List.of(account)));
        if (!PolicyEvaluator.evaluate(PolicySet.of(List.of(), null).withResource(trust), assume)
                .allowed()) {
            throw AwsErrors.of(
                    403,
                    "AccessDenied",
                    "The trust policy of %s does not allow %s to assume it.".formatted(arn, service));
        }
        var session = new RoleSession(service, role.model().uniqueId(), null, List.of(), Map.of());
        return new Identity(service, region.region(), "", new AssumedRole(arn, session));
    }

    /** A role under another path may be one that a user could not pass. The account can pass any. */
    private static @Nullable Resource<IamRole> passedRole(
            State root, String account, String roleArn, @Nullable String configuredBy) {
        return configuredBy == null
                ? IamState.ROLES.find(IamState.of(root, account), IamState.idOf(roleArn))
                : IamState.findRole(root, account, roleArn);
    }
}
