package io.gantry.control.services.iam.core;

import io.gantry.common.check.Check;
import io.gantry.common.model.Arn;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.Reply.Rejected;
import io.gantry.control.kernel.state.Schema;
import io.gantry.control.kernel.state.State;
import io.gantry.control.kernel.state.Table;
import io.gantry.control.kernel.state.View;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Declares the state of IAM. The rows of an account are in the state that {@link #of} returns, and entities are stored
 * under {@link #idOf} their name.
 */
public final class IamState {
    public static final String NO_SUCH_ENTITY = "NoSuchEntity";
    public static final String ALREADY_EXISTS = "EntityAlreadyExists";
    public static final String DELETE_CONFLICT = "DeleteConflict";
    public static final String LIMIT_EXCEEDED = "LimitExceeded";

    public static final ResourceType<IamUser> USERS =
            type("iam.users", IamUser.class, "user", 5_000, "must delete access keys first");
    public static final ResourceType<IamGroup> GROUPS =
            type("iam.groups", IamGroup.class, "group", 500, "must remove users from group first");
    public static final ResourceType<IamRole> ROLES =
            type("iam.roles", IamRole.class, "role", 5_000, "must remove roles from instance profile first");
    public static final ResourceType<ManagedPolicy> POLICIES = type(
            "iam.policies",
            ManagedPolicy.class,
            "policy",
            5_000,
            "must detach the policy from all entities and permissions boundaries first");
    public static final ResourceType<IamInstanceProfile> INSTANCE_PROFILES =
            type("iam.instanceProfiles", IamInstanceProfile.class, "instance profile", 5_000, "it is in use");

    /** By {@link OidcProvider#url}. */
    public static final ResourceType<OidcProvider> OIDC_PROVIDERS =
            type("iam.oidcProviders", OidcProvider.class, "OpenID Connect provider", 100, "it is in use");

    /** The keys of all accounts' users, by key id. */
    public static final Table<String, UserKey> ACCESS_KEYS =
            Table.of("iam.accessKeys", UserKey.class, row -> row.key().id(), Table.Scope.INSTALLATION);

    private IamState() {}

    public static void declare(Schema.Builder schema) {
        List.of(USERS, GROUPS, ROLES, POLICIES, INSTANCE_PROFILES, OIDC_PROVIDERS)
                .forEach(type -> type.declare(schema));
        UserKeys.declare(schema);
        ROLES.declarePolicy(schema, IamRole::trustPolicy, IamRole::withTrustPolicy);
        schema.tables(DeletedRole.TABLE).onCommit(PrincipalTracking::onCommit);
    }

    private static <M> ResourceType<M> type(String table, Class<M> model, String noun, int quota, String inUse) {
        return ResourceType.of(
                        table,
                        model,
                        name -> new Rejected(
                                NO_SUCH_ENTITY, "The %s with name %s cannot be found.".formatted(noun, name)))
                .duplicate(name ->
                        new Rejected(ALREADY_EXISTS, "The %s with name %s already exists.".formatted(noun, name)))
                .inUse(_ -> new Rejected(DELETE_CONFLICT, "Cannot delete entity, %s.".formatted(inUse)))
                .quota(quota, LIMIT_EXCEEDED)
                .tooManyTags(LIMIT_EXCEEDED)
                .build();
    }

    /** Where an account's rows are: in the home region of a founded installation. */
    public static AccountRegion regionOf(State root, String account) {
        return new AccountRegion(Check.present(root.realm(), account).region(), account);
    }

    /** The state that holds an account's rows. */
    public static State of(State root, String account) {
        return root.in(regionOf(root, account));
    }

    /** The row id of the entity with a name or an ARN. */
    public static String idOf(String nameOrArn) {
        return nameOrArn.substring(nameOrArn.lastIndexOf('/') + 1).toLowerCase(Locale.ROOT);
    }

    public static String arn(String account, String resource) {
        return "arn:aws:iam::" + account + ':' + resource;
    }

    /** The ARN in an account of a role that is given by name, or by an ARN of any account. */
    public static String roleArn(String account, String role) {
        Arn given = Arn.parse(role);
        return given == null && role.startsWith("arn:")
                ? role
                : arn(account, given == null ? "role/" + role : given.resource());
    }

    /** The role with exactly the path and name of {@link #roleArn}, or null. */
    public static @Nullable Resource<IamRole> findRole(State root, String account, String role) {
        return findByArn(of(root, account), ROLES, account, roleArn(account, role));
    }

    /** The entity of an account that has exactly this ARN, or null. */
    public static <M extends Entity> @Nullable Resource<M> findByArn(
            View view, ResourceType<M> type, String account, String arn) {
        Resource<M> row = type.find(view, idOf(arn));
        return row != null && row.model().arn(account).equals(arn) ? row : null;
    }

    /** The AWS managed policy or the account's own policy with an ARN, or null. */
    public static @Nullable Resource<ManagedPolicy> findPolicy(View view, String account, String arn) {
        return arn.startsWith(AwsManagedPolicies.ARN_PREFIX)
                ? AwsManagedPolicies.find(arn)
                : findByArn(view, POLICIES, account, arn);
    }
}
