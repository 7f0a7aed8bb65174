package io.gantry.control.services.iam.auth;

import io.gantry.common.wire.AssumedRole;
import io.gantry.common.wire.Identity;
import io.gantry.common.wire.KeyOwner;
import io.gantry.common.wire.RoleSession;
import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.ForeignAccounts;
import io.gantry.control.aws.LaunchingPrincipals;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.auth.RequestKeys;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.aws.policy.ServicePrincipal;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.iam.core.DeletedRole;
import io.gantry.control.services.iam.core.IamPolicies;
import io.gantry.control.services.iam.core.IamRole;
import io.gantry.control.services.iam.core.IamState;
import java.util.List;
import java.util.Map;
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
     * A session of the resource's role. If it names none, or one that never existed, it is the principal who configured
     * the resource, as for a task's execution role.
     *
     * @param sourceArn the resource
     * @param configuredBy as {@link LaunchingPrincipals#encode} gives it
     * @param strict whether a role that never existed is an error
     * @throws AwsServiceException if the role was deleted, or does not trust the service
     */
    public Identity of(
            State root,
            AccountRegion region,
            @Nullable String roleArn,
            String sourceArn,
            @Nullable String configuredBy,
            boolean strict) {
        String account = region.account();
        Resource<IamRole> role = roleArn == null ? null : passedRole(root, account, roleArn, configuredBy);
        if (role == null) {
            requireOptional(root, account, roleArn, strict);
            if (configuredBy == null) {
                return ofAccount(region);
            }
            Identity user = LaunchingPrincipals.decode(configuredBy, region.region());
            return new Identity(service, region.region(), "", user.role(), user.owner());
        }
        String arn = role.model().arn(account);
        if (!isTrusted(root, region, role.model(), sourceArn)) {
            throw AwsErrors.of(
                    403,
                    "AccessDenied",
                    "The trust policy of %s does not allow %s to assume it.".formatted(arn, service));
        }
        var session = new RoleSession(service, role.model().uniqueId(), null, List.of(), Map.of());
        return new Identity(service, region.region(), "", new AssumedRole(arn, session));
    }

    /** The same in a node's state, and by its setting. */
    public Identity of(
            NodeContext node,
            AccountRegion region,
            @Nullable String roleArn,
            String sourceArn,
            @Nullable String configuredBy) {
        return of(node.replica().state(), region, roleArn, sourceArn, configuredBy, node.strictRoles());
    }

    /** Whether a role's trust policy lets the service assume it for a resource. */
    public boolean isTrusted(State root, AccountRegion region, IamRole role, String sourceArn) {
        return new ServicePrincipal(service, sourceArn, region.account())
                .isAllowed(
                        policies.trustPolicy(role),
                        RequestKeys.ofService(
                                        Permission.of("sts:AssumeRole", role.arn(region.account())),
                                        region,
                                        root.nowMillis())
                                .withForeignAccounts(
                                        account -> ForeignAccounts.isForeign(root, region.account(), account)));
    }

    /** Throws unless work can go on without a role that does not exist. */
    void requireOptional(State root, String account, @Nullable String role, boolean strict) {
        if (role == null || role.isEmpty()) {
            return;
        }
        boolean deleted = DeletedRole.exists(root, account, role);
        if (deleted || strict) {
            throw AwsErrors.of(
                    403,
                    "AccessDenied",
                    "%s cannot assume the role %s, which %s."
                            .formatted(service, role, deleted ? "was deleted" : "does not exist"));
        }
    }

    /** A role under another path may be one that a user could not pass. The account can pass any. */
    private static @Nullable Resource<IamRole> passedRole(
            State root, String account, String roleArn, @Nullable String configuredBy) {
        return configuredBy == null
                ? IamState.ROLES.find(IamState.of(root, account), IamState.idOf(roleArn))
                : IamState.findRole(root, account, roleArn);
    }
}
