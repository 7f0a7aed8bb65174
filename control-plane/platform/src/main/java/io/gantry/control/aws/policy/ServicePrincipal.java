package io.gantry.control.aws.policy;

import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A service that acts under its own name, which only the policy of a resource can allow.
 *
 * @param name such as {@code events.amazonaws.com}
 * @param sourceArn the resource of {@code account} that it acts for
 */
public record ServicePrincipal(String name, String sourceArn, String account) {

    /** Evaluates the texts of resource policies together. A malformed one allows nothing. */
    public boolean isAllowed(Stream<String> policies, Permission needed) {
        return isAllowed(
                new PolicyDocument(
                        name, policies.flatMap(ServicePrincipal::statements).toList()),
                needed);
    }

    public boolean isAllowed(PolicyDocument document, Permission needed) {
        var policy = new PolicySet.ResourcePolicy(document, Set.of("Service:" + name), null, true, true);
        Permission request = needed.with("aws:SourceArn", sourceArn)
                .with("aws:SourceAccount", account)
                .with("aws:SourceOwner", account)
                .with("aws:PrincipalServiceName", name)
                .with("aws:PrincipalIsAWSService", "true")
                .with("aws:SecureTransport", "true");
        return PolicyEvaluator.evaluate(PolicySet.of(List.of(), null).withResource(policy), request)
                .allowed();
    }

    private static Stream<Statement> statements(String policy) {
        try {
            return PolicyDocument.parse("", policy, PolicyDocument.Kind.RESOURCE).statements().stream();
        } catch (MalformedPolicyException allowsNothing) {
            return Stream.empty();
        }
    }
}
