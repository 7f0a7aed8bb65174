package io.gantry.control.aws.auth;

import io.gantry.common.wire.AssumedRole;
import io.gantry.common.wire.KeyOwner;
import io.gantry.control.aws.policy.AttachedPolicy;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.aws.policy.PolicyDocument;
import io.gantry.control.aws.policy.PolicySet;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A caller with its policies.
 *
 * @param arn as denials name it: of the user, or of the role's session
 * @param conditionKeys those that describe the principal
 * @param limit another principal that must be allowed as well
 */
public record Principal(
        String arn,
        String account,
        PolicySet policies,
        Map<String, List<String>> conditionKeys,
        @Nullable Principal limit) {
    /** Allows nothing, even if the policy of a resource names the principal. */
    public static final PolicySet NO_RIGHTS = PolicySet.of(List.of(), new PolicyDocument("none", List.of()));

    private static final PolicySet EVERYTHING = fixedPolicy("root", """
            {"Version": "2012-10-17", "Statement": {"Effect": "Allow", "Action": "*", "Resource": "*"}}""");

    /** Parses a built-in policy. It is its own boundary, so no policy of a resource adds to it. */
    public static PolicySet fixedPolicy(String name, String json) {
        PolicyDocument policy = PolicyDocument.parse(name, json, PolicyDocument.Kind.IDENTITY);
        return PolicySet.of(List.of(policy), policy);
    }

    /** The account itself, which may do everything in it. */
    public static Principal root(String account) {
        return of(KeyOwner.root(account), "Account", EVERYTHING);
    }

    /**
     * The owner of a long-term key.
     *
     * @param type the value of {@code aws:PrincipalType}
     */
    public static Principal of(KeyOwner owner, String type, PolicySet policies) {
        return new Principal(
                owner.arn(), owner.account(), policies, keys(type, owner.arn(), owner.account(), owner.id()), null);
    }

    /** A session of a role with the given unique id. */
    public static Principal of(AssumedRole role, String roleId, PolicySet policies) {
        return new Principal(
                role.arn(),
                role.account(),
                policies,
                keys("AssumedRole", role.roleArn(), role.account(), roleId + ':' + role.sessionName()),
                null);
    }

    private static Map<String, List<String>> keys(String type, String arn, String account, String id) {
        return Map.of(
                "aws:principaltype",
                List.of(type),
                "aws:principalarn",
                List.of(arn),
                "aws:principalaccount",
                List.of(account),
                "aws:userid",
                List.of(id));
    }

    /** The value of {@code aws:userid}. */
    public String userId() {
        return key("aws:userid");
    }

    /** The value of {@code aws:PrincipalArn}, which for a session is the ARN of its role. */
    public String entityArn() {
        return key("aws:principalarn");
    }

    private String key(String name) {
        return conditionKeys.getOrDefault(name, List.of("")).getFirst();
    }

    /** Adds condition keys; they replace those whose names differ only in letter case. */
    public Principal withKeys(Map<String, List<String>> added) {
        if (added.isEmpty()) {
            return this;
        }
        var merged = new HashMap<>(conditionKeys);
        added.forEach((name, values) -> merged.put(name.toLowerCase(Locale.ROOT), values));
        return new Principal(arn, account, policies, merged, limit);
    }

    public Principal withTags(Map<String, String> tags) {
        return withKeys(Permission.prefixed("aws:PrincipalTag/", tags));
    }

    public Principal withPolicies(PolicySet changed) {
        return new Principal(arn, account, changed, conditionKeys, limit);
    }

    /** Adds the policy of the resource that a request is about, also to the limit. */
    public Principal withResourcePolicy(PolicyDocument policy, boolean sameAccount) {
        return new Principal(
                arn,
                account,
                policiesWith(policy, sameAccount, false),
                conditionKeys,
                limit == null ? null : limit.withResourcePolicy(policy, sameAccount));
    }

    /** The policies that decide a permission in the principal's account. */
    public PolicySet policiesFor(Permission permission) {
        AttachedPolicy attached = permission.policy();
        return attached == null
                        || (!attached.bindsAccount() && key("aws:principaltype").equals("Account"))
                ? policies
                : policiesWith(attached.document(), true, attached.required());
    }

    private PolicySet policiesWith(PolicyDocument policy, boolean sameAccount, boolean required) {
        return policies.withResource(new PolicySet.ResourcePolicy(policy, names(), account, sameAccount, required));
    }

    /** How a {@code Principal} element can name this principal itself: by an ARN or a unique id. */
    public Set<String> names() {
        String id = userId();
        return Set.copyOf(List.of("AWS:" + arn, "AWS:" + entityArn(), "AWS:" + id, "AWS:" + id.split(":", 2)[0]));
    }

    public Principal limitedBy(Principal other) {
        return new Principal(arn, account, policies, conditionKeys, other);
    }
}
