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
     * Parses a document.
     *
     * @throws MalformedPolicyException with the cause
     */
    public static PolicyDocument parse(String name, String json, Kind kind) {
        return new PolicyDocument(name, PolicyParser.parse(json, kind));
    }

    /** The same for a document that is being saved, in which each Deny must also be able to apply. */
    public static PolicyDocument validate(String json, Kind kind) {
        PolicyDocument document = parse("", json, kind);
        document.statements().forEach(Statement::validateDeny);
        return document;
    }

    /** Whether it names a principal by its unique id, as it does one that was deleted. */
    public boolean namesUniqueId() {
        return statements.stream()
                .flatMap(statement -> statement.principals().stream())
                .anyMatch(name -> PolicyParser.UNIQUE_ID
                        .matcher(name.substring(name.indexOf(':') + 1))
                        .matches());
    }
}
