package io.gantry.control.aws.policy;

import io.gantry.control.aws.policy.Decision.Effect;
import io.gantry.control.aws.policy.Decision.Source;
import io.gantry.control.aws.policy.PolicySet.ResourcePolicy;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * Decides a request by IAM's evaluation logic: an explicit Deny wins; otherwise an Allow is needed, within the boundary
 * and the session's policies.
 *
 * <p>Unlike in AWS, these two also limit a resource policy's Allow that names a user or a session.
 */
public final class PolicyEvaluator {
    private final Permission request;
    private final String action;
    private final Set<String> callerNames;

    private PolicyEvaluator(Permission request, Set<String> callerNames) {
        this.callerNames = callerNames;
        this.request = request;
        this.action = request.action().toLowerCase(Locale.ROOT);
    }

    public static Decision evaluate(PolicySet policies, Permission request) {
        ResourcePolicy resource = policies.resource();
        return new PolicyEvaluator(request, resource == null ? Set.of() : resource.callerNames()).evaluate(policies);
    }

    private Decision evaluate(PolicySet policies) {
        var all = new ArrayList<Decision>();
        Decision identity = decide(Source.IDENTITY, policies.identity(), Set.of());
        ResourcePolicy resource = policies.resource();
        all.add(resource == null ? identity : combine(identity, resource));
        if (policies.boundary() != null) {
            all.add(decide(Source.BOUNDARY, List.of(policies.boundary()), Set.of()));
        }
        if (!policies.session().isEmpty()) {
            all.add(decide(Source.SESSION, policies.session(), Set.of()));
        }
        Decision result = all.getFirst();
        for (Decision each : all) {
            if (each.effect() == Effect.EXPLICIT_DENY) {
                return each;
            }
            result = result.allowed() && !each.allowed() ? each : result;
        }
        return result;
    }

    /** Within an account, a policy that names the caller suffices. Otherwise both sides must allow. */
    private Decision combine(Decision identity, ResourcePolicy resource) {
        List<PolicyDocument> policy = List.of(resource.document());
        Decision forAccount = decide(Source.RESOURCE, policy, resource.namesWithAccount());
        if (identity.effect() == Effect.EXPLICIT_DENY) {
            return identity;
        }
        if (forAccount.effect() == Effect.EXPLICIT_DENY || resource.callerAccount() == null) {
            return forAccount;
        }
        if (!forAccount.allowed()) {
            return resource.sameAccount() && !resource.required() ? identity : forAccount;
        }
        Decision forCaller = decide(Source.RESOURCE, policy, resource.callerNames());
        return resource.sameAccount() && forCaller.allowed() ? forCaller : identity;
    }

    private Decision decide(Source source, List<PolicyDocument> policies, Set<String> names) {
        var result = new Decision(Effect.IMPLICIT_DENY, source, null, null);
        for (PolicyDocument policy : policies) {
            for (Statement statement : policy.statements()) {
                boolean decides = !statement.allows() || !result.allowed();
                if (decides && statement.appliesTo(names, callerNames, request) && statement.covers(action, request)) {
                    if (!statement.allows()) {
                        return new Decision(
                                Effect.EXPLICIT_DENY,
                                source,
                                policy.name(),
                                statement.id(),
                                statement.unknownKey(action, request));
                    }
                    result = new Decision(Effect.ALLOWED, source, policy.name(), statement.id());
                }
            }
        }
        return result;
    }
}
