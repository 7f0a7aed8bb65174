package io.gantry.control.aws.policy;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The policies that decide one request.
 *
 * @param identity those of the user and its groups, or of the role
 * @param boundary the permissions boundary, if there is one
 * @param session the policies given when the role was assumed; empty for no restriction
 * @param resource the policy of the resource, if it has one
 */
public record PolicySet(
        List<PolicyDocument> identity,
        @Nullable PolicyDocument boundary,
        List<PolicyDocument> session,
        @Nullable ResourcePolicy resource) {
    /**
     * A resource's policy, with what it needs to know about the caller.
     *
     * @param callerNames how a {@code Principal} element can name the caller itself, as {@code AWS:ARN},
     *     {@code Service:NAME} or {@code Federated:ARN}
     * @param callerAccount null for a service or a federated caller, which has no policies of its own
     * @param sameAccount whether the resource is in the caller's account
     * @param required whether identity policies alone cannot allow, as with a role's trust policy
     */
    public record ResourcePolicy(
            PolicyDocument document,
            Set<String> callerNames,
            @Nullable String callerAccount,
            boolean sameAccount,
            boolean required) {
        Set<String> namesWithAccount() {
            var names = new HashSet<>(callerNames);
            if (callerAccount != null) {
                names.add("AWS:arn:aws:iam::" + callerAccount + ":root");
            }
            return names;
        }
    }

    public static PolicySet of(List<PolicyDocument> identity, @Nullable PolicyDocument boundary) {
        return new PolicySet(identity, boundary, List.of(), null);
    }

    public PolicySet withSession(List<PolicyDocument> policies) {
        return new PolicySet(identity, boundary, policies, resource);
    }

    public PolicySet withResource(ResourcePolicy policy) {
        return new PolicySet(identity, boundary, session, policy);
    }
}
