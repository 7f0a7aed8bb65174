package io.gantry.control.aws.policy;

import org.jspecify.annotations.Nullable;

/**
 * The result of an evaluation.
 *
 * @param source the type of policy that decided, or that lacks an Allow
 * @param policy the name of the policy that decided; null for an implicit deny
 * @param statement the id of the statement that decided; null for an implicit deny
 * @param unknownKey a condition key of a denying statement that could not be evaluated, or null
 */
public record Decision(
        Effect effect,
        Source source,
        @Nullable String policy,
        @Nullable String statement,
        @Nullable String unknownKey) {
    public Decision(Effect effect, Source source, @Nullable String policy, @Nullable String statement) {
        this(effect, source, policy, statement, null);
    }

    /** The three results of IAM. */
    public enum Effect {
        ALLOWED,
        EXPLICIT_DENY,
        IMPLICIT_DENY
    }

    /** The types of policy, with their names in AWS's messages. */
    public enum Source {
        IDENTITY("an", "identity-based policy"),
        BOUNDARY("a", "permissions boundary"),
        SESSION("a", "session policy"),
        RESOURCE("a", "resource-based policy");

        private final String article;
        private final String text;

        Source(String article, String text) {
            this.article = article;
            this.text = text;
        }
    }

    public boolean allowed() {
        return effect == Effect.ALLOWED;
    }

    /** The message of a denial: AWS's wording, followed by the statement that decided. */
    public String denial(String principalArn, Permission request) {
        String start = "User: %s is not authorized to perform: %s on resource: %s"
                .formatted(principalArn, request.action(), request.resource());
        String note = unknownKey == null
                ? ""
                : ". Gantry has no value for %s in this request, so a Deny that tests it applies".formatted(unknownKey);
        return effect == Effect.EXPLICIT_DENY
                ? "%s with an explicit deny in %s %s: %s, statement %s%s"
                        .formatted(start, source.article, source.text, policy, statement, note)
                : "%s because no %s allows the %s action".formatted(start, source.text, request.action());
    }
}
