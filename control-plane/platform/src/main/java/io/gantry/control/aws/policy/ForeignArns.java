package io.gantry.control.aws.policy;

import io.gantry.common.model.Arn;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Matches the ARNs in policies whose account is not in this installation. They mean the resource of that name in the
 * caller's account, however a request names it.
 *
 * @param isForeign tests an account's id
 * @param resolvesToResource tests a foreign ARN that differs from the resource's in more than the account
 */
public record ForeignArns(Predicate<String> isForeign, Predicate<String> resolvesToResource) {
    static final ForeignArns NONE = new ForeignArns(_ -> false, _ -> false);

    /**
     * Whether a pattern matches an ARN of the request once foreign accounts are resolved.
     *
     * @param restricts whether a match takes rights away; otherwise only the caller's own resources match
     * @param matches compares an ARN with the pattern
     */
    boolean match(Template pattern, String actual, Permission request, boolean restricts, Predicate<String> matches) {
        String account = pattern.account();
        Arn arn = account == null ? null : Arn.parse(actual);
        // AssumeRole resolves no ARN, since assuming a role of another account is its purpose.
        if (account == null
                || arn == null
                || arn.account().isEmpty()
                || arn.account().equals(account)
                || request.action().startsWith("sts:")) {
            return false;
        }
        boolean resolves = isForeign.test(account)
                ? restricts || isCallers(arn.account(), request)
                : restricts && isCallers(account, request) && isForeign.test(arn.account());
        return resolves
                && (matches.test(new Arn(arn.service(), arn.region(), account, arn.resource()).toString())
                        || (actual.equals(request.resource()) && namesResource(pattern.text(request))));
    }

    private boolean namesResource(@Nullable String arn) {
        // A wildcard could pass for the suffix of a secret.
        return arn != null && !arn.contains("*") && !arn.contains("?") && resolvesToResource.test(arn);
    }

    /** A service has no account, and acts only within that of its resource. */
    private static boolean isCallers(String account, Permission request) {
        return request.valuesOf("aws:principalaccount").stream().allMatch(account::equals);
    }
}
