package io.gantry.control.services.iam.auth;

import io.gantry.common.wire.AssumedRole;
import io.gantry.common.wire.Identity;
import io.gantry.common.wire.KeyOwner;
import io.gantry.common.wire.RoleSession;
import io.gantry.common.wire.SigV4;
import io.gantry.control.aws.auth.Delegation;
import io.gantry.control.aws.auth.Principal;
import io.gantry.control.aws.auth.PrincipalSource;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.aws.policy.PolicyDocument;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.iam.core.IamPolicies;
import io.gantry.control.services.iam.core.IamRole;
import io.gantry.control.services.iam.core.IamState;
import io.gantry.control.services.iam.core.IamUser;
import io.gantry.control.services.iam.core.UserKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Finds IAM users by their keys, and the sessions that STS created. */
public final class IamPrincipals implements PrincipalSource {
    private static final String USER = "IAMUser";

    private final IamPolicies policies = new IamPolicies();

    @Override
    public SigV4.@Nullable Key findKey(State root, String accessKeyId) {
        UserKey key = root.get(IamState.ACCESS_KEYS).get(accessKeyId);
        if (key == null || !key.active()) {
            return null;
        }
        Resource<IamUser> user = IamState.USERS.find(IamState.of(root, key.account()), key.user());
        return user == null
                ? null
                : new SigV4.Key(
                        key.key().secret(),
                        null,
                        new KeyOwner(
                                USER,
                                key.account(),
                                user.model().arn(key.account()),
                                user.model().uniqueId()));
    }

    @Override
    public @Nullable Principal findPrincipal(State root, Identity caller) {
        AssumedRole role = caller.role();
        if (role != null) {
            return role.session() == null ? null : session(root, role, role.session());
        }
        KeyOwner owner = caller.owner();
        return owner == null || !owner.type().equals(USER) ? null : user(root, owner);
    }

    @Override
    public List<Permission> resolve(State root, String account, Permission permission) {
        if (!permission.action().equals("iam:PassRole")) {
            return List.of(permission);
        }
        String arn = IamState.roleArn(account, permission.resource());
        var named = new Permission(permission.action(), arn, permission.context());
        Resource<IamRole> role = IamState.ROLES.find(IamState.of(root, account), IamState.idOf(arn));
        if (role == null) {
            return List.of(named);
        }
        Permission existing = new Permission(permission.action(), role.model().arn(account), permission.context())
                .withResourceTags(role.tags())
                .withAliases(permission.resource()::equals);
        // The role can be created again, under the path that was named.
        return existing.resource().equals(arn) ? List.of(existing) : List.of(existing, named);
    }

    @Override
    public @Nullable Identity assume(State root, AccountRegion region, Delegation work, boolean strict) {
        String role = work.roleArn();
        var roles = new ServiceRoles(work.service());
        if (role == null || IamState.findRole(root, region.account(), role) == null) {
            roles.requireOptional(root, region.account(), role, strict);
            return null;
        }
        // Work that needs no permission, such as calling a URL, needs no session either.
        return work.needed().isEmpty() ? null : roles.of(root, region, role, work.sourceArn(), null, strict);
    }

    private @Nullable Principal user(State root, KeyOwner owner) {
        State iam = IamState.of(root, owner.account());
        Resource<IamUser> user = IamState.USERS.find(iam, IamState.idOf(owner.arn()));
        if (user == null || !user.model().uniqueId().equals(owner.id())) {
            return null;
        }
        return Principal.of(owner, "User", policies.of(iam, owner.account(), user.model()))
                .withKeys(Map.of("aws:username", List.of(user.model().name())))
                .withTags(user.tags());
    }

    private @Nullable Principal session(State root, AssumedRole assumed, RoleSession session) {
        String account = assumed.account();
        State iam = IamState.of(root, account);
        Resource<IamRole> role = IamState.ROLES.find(iam, IamState.idOf(assumed.roleArn()));
        if (role == null || !role.model().uniqueId().equals(session.roleId())) {
            return null;
        }
        var limits = new ArrayList<PolicyDocument>();
        if (session.policy() != null) {
            limits.add(policies.parse("the session's policy", session.policy(), PolicyDocument.Kind.IDENTITY));
        }
        for (String arn : session.policyArns()) {
            // A deleted policy must still limit the session.
            PolicyDocument managed = policies.managed(iam, account, arn);
            limits.add(managed == null ? new PolicyDocument(arn, List.of()) : managed);
        }
        return Principal.of(
                        assumed,
                        session.roleId(),
                        policies.of(iam, account, role.model()).withSession(limits))
                .withTags(role.tags())
                .withKeys(session.conditionKeys());
    }
}
