package io.gantry.control.aws;

import io.gantry.common.model.Arn;
import io.gantry.control.aws.policy.MalformedPolicyException;
import io.gantry.control.aws.policy.PolicyCache;
import io.gantry.control.aws.policy.PolicyDocument;
import io.gantry.control.aws.policy.PolicyDocument.Kind;
import io.gantry.control.aws.policy.Statement;
import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.kernel.state.State;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads and validates the policies of resources. */
public final class ResourcePolicies {
    private static final PolicyCache CACHE = new PolicyCache();
    private static final String DENY_ALL = """
            {"Statement": {"Sid": "MalformedPolicy", "Effect": "Deny", "Principal": "*", "Action": "*"}}""";

    private ResourcePolicies() {}

    /**
     * Parses a stored policy. A malformed one, which a topic of an earlier release can have, denies everything.
     *
     * @param name how a denial names it
     */
    public static @Nullable PolicyDocument read(String name, @Nullable String text) {
        try {
            return text == null ? null : CACHE.parse(name, text, Kind.RESOURCE);
        } catch (MalformedPolicyException malformed) {
            return CACHE.parse(name, DENY_ALL, Kind.RESOURCE);
        }
    }

    /**
     * Validates a new policy of a resource that the other accounts of the installation cannot reach.
     *
     * @throws MalformedPolicyException if it is malformed, or allows such an account
     */
    public static PolicyDocument validate(Scope scope, String text) {
        PolicyDocument policy = PolicyDocument.validate(text, Kind.RESOURCE);
        for (Statement statement : policy.statements()) {
            if (statement.allows() && !statement.hasNotPrincipal()) {
                statement.principals().forEach(name -> requireReachable(scope, name));
            }
        }
        return policy;
    }

    /** Warns of the policies that an earlier release stored, and that {@code validator} rejects. */
    public static <M> Stream<Headroom> rejected(
            State root, ResourceType<M> type, Function<M, @Nullable String> policy, Consumer<String> validator) {
        return root.everywhere()
                .flatMap(region -> type.list(region, "").flatMap(row -> {
                    try {
                        Stream.ofNullable(policy.apply(row.model()))
                                .filter(text -> !text.isEmpty())
                                .forEach(validator);
                        return Stream.empty();
                    } catch (MalformedPolicyException cause) {
                        return Stream.of(Headroom.ofAccess(
                                        "policy",
                                        "The policy of",
                                        type.reference(row.id()),
                                        "it is not accepted any more: " + cause.getMessage())
                                .in(region));
                    }
                }));
    }

    private static void requireReachable(Scope scope, String principal) {
        Arn arn = principal.startsWith("AWS:") ? Arn.parse(principal.substring("AWS:".length())) : null;
        if (arn != null && arn.account().matches("\\d{12}") && !scope.resolvesAccount(arn.account())) {
            throw new MalformedPolicyException(
                    "Gantry cannot share this resource with the account %s. Let that account assume a role in yours."
                            .formatted(arn.account()));
        }
    }
}
