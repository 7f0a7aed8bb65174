package io.gantry.control.aws.policy;

import java.util.List;

/**
 * A parsed policy. Parsing is costly, so callers keep the result.
 *
 * @param name how a denial names the policy
 */
public record PolicyDocument(String name, List<Statement> statements) {
    /** Which elements the statements must have. */
    public enum Kind {
        /** Attached to a user, group, role or session: has resources and no principals. */
        IDENTITY,
        /** Says who may assume a role: has principals and no resources. */
        TRUST,
        /** Attached to a resource: has principals, and may have resources. */
        RESOURCE
    }

    /**
     * Parses and validates a document.
     *
     * @throws MalformedPolicyException with the cause
     */
    public static PolicyDocument parse(String name, String json, Kind kind) {
        return new PolicyDocument(name, PolicyParser.parse(json, kind));
    }
}
