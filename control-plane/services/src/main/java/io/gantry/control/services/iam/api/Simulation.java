package io.gantry.control.services.iam.api;

import io.gantry.control.aws.Pages;
import io.gantry.control.aws.policy.Decision;
import io.gantry.control.aws.policy.MalformedPolicyException;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.aws.policy.PolicyDocument;
import io.gantry.control.aws.policy.PolicyDocument.Kind;
import io.gantry.control.aws.policy.PolicyEvaluator;
import io.gantry.control.aws.policy.PolicySet;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.View;
import io.gantry.control.services.iam.core.Entity;
import io.gantry.control.services.iam.core.IamGroup;
import io.gantry.control.services.iam.core.IamPolicies;
import io.gantry.control.services.iam.core.IamState;
import io.gantry.control.services.iam.core.IamUser;
import io.gantry.control.services.iam.core.PolicyHolder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.iam.model.ContextEntry;
import software.amazon.awssdk.services.iam.model.EvaluationResult;
import software.amazon.awssdk.services.iam.model.PolicyEvaluationDecisionType;
import software.amazon.awssdk.services.iam.model.SimulateCustomPolicyRequest;
import software.amazon.awssdk.services.iam.model.SimulateCustomPolicyResponse;
import software.amazon.awssdk.services.iam.model.SimulatePrincipalPolicyRequest;
import software.amazon.awssdk.services.iam.model.SimulatePrincipalPolicyResponse;
import software.amazon.awssdk.services.iam.model.Statement;

/** Serves the policy simulator, with the evaluator that decides real requests. */
final class Simulation {
    private static final Set<String> SUPPORTED =
            Set.of(
                    "PolicySourceArn",
                    "PolicyInputList",
                    "PermissionsBoundaryPolicyInputList",
                    "ActionNames",
                    "ResourceArns",
                    "ResourcePolicy",
                    "ResourceOwner",
                    "CallerArn",
                    "ContextEntries",
                    "MaxItems",
                    "Marker");
    private static final int MAX_INPUT_CHARACTERS = 131_072;

    private final IamCall iam;
    private final PolicySet policies;
    private final Permission context;

    /** Adds the request's policies and context keys to those of a principal, if there is one. */
    private Simulation(IamCall iam, PolicySet own, @Nullable Resource<? extends Entity> principal) {
        this.iam = iam;
        validate(iam.request());
        String named = Members.text(iam.request(), "CallerArn");
        Resource<? extends Entity> caller = named == null ? principal : holder(iam, named);
        this.policies = withResourcePolicy(withInputs(own), caller);
        this.context = Permission.of("", "").with(principalKeys(caller)).with(requestedKeys());
    }

    static void serve(IamOperations operations) {
        var stored = new IamPolicies();
        operations
                .reads(
                        SimulateCustomPolicyRequest.class,
                        (iam, _) -> {
                            var page =
                                    new Simulation(iam, PolicySet.of(List.of(), null), null)
                                            .results();
                            return iam.paged(
                                    SimulateCustomPolicyResponse.builder()
                                            .evaluationResults(page.rows()),
                                    page);
                        })
                .reads(
                        SimulatePrincipalPolicyRequest.class,
                        (iam, request) -> {
                            // One state, as a user's groups must be read with the user.
                            View state = iam.state();
                            Resource<? extends PolicyHolder<?>> source =
                                    holder(state, iam.account(), request.policySourceArn());
                            var page =
                                    new Simulation(
                                                    iam,
                                                    stored.of(state, iam.account(), source.model()),
                                                    source)
                                            .results();
                            return iam.paged(
                                    SimulatePrincipalPolicyResponse.builder()
                                            .evaluationResults(page.rows()),
                                    page);
                        });
    }

    /** The user, group or role with an ARN, or null. */
    static @Nullable Resource<? extends PolicyHolder<?>> findHolder(
            View view, String account, String arn) {
        for (PolicyHolders<?> holders : PolicyHolders.ALL) {
            Resource<? extends PolicyHolder<?>> row =
                    IamState.findByArn(view, holders.type(), account, arn);
            if (row != null) {
                return row;
            }
        }
        return null;
    }

    private static Resource<? extends PolicyHolder<?>> holder(IamCall iam, String arn) {
        return holder(iam.state(), iam.account(), arn);
    }

    private static Resource<? extends PolicyHolder<?>> holder(
            View view, String account, String arn) {
        Resource<? extends PolicyHolder<?>> row = findHolder(view, account, arn);
        if (row == null) {
            throw IamErrors.noSuchEntity(
                    "The user, group or role %s cannot be found.".formatted(arn));
        }
        return row;
    }

    private static void validate(SdkPojo request) {
        for (String member : request.sdkFieldNameToField().keySet()) {
            Object value = Members.get(request, member);
            if (!SUPPORTED.contains(member) && value != null && !value.equals(List.of())) {
                throw IamErrors.invalid("Gantry does not support %s.".formatted(member));
            }
        }
        if (Members.list(request, "PolicyInputList", String.class).stream()
                        .mapToLong(String::length)
                        .sum()
                > MAX_INPUT_CHARACTERS) {
            throw IamErrors.invalid(
                    "PolicyInputList can have at most %d characters in all."
                            .formatted(MAX_INPUT_CHARACTERS));
        }
        if (Members.list(request, "PermissionsBoundaryPolicyInputList", String.class).size() > 1) {
            throw IamErrors.invalid("A simulation can have only one permissions boundary.");
        }
    }

    private PolicySet withInputs(PolicySet own) {
        List<PolicyDocument> boundary = inputs("PermissionsBoundaryPolicyInputList");
        return PolicySet.of(
                Stream.concat(own.identity().stream(), inputs("PolicyInputList").stream()).toList(),
                boundary.isEmpty() ? own.boundary() : boundary.getFirst());
    }

    private List<PolicyDocument> inputs(String member) {
        var parsed = new ArrayList<PolicyDocument>();
        for (String json : texts(member)) {
            parsed.add(parse(member + '.' + (parsed.size() + 1), json, Kind.IDENTITY));
        }
        return parsed;
    }

    private PolicySet withResourcePolicy(
            PolicySet others, @Nullable Resource<? extends Entity> caller) {
        String json = Members.text(iam.request(), "ResourcePolicy");
        if (json == null) {
            return others;
        }
        if (caller == null) {
            throw IamErrors.invalid("A simulation with a ResourcePolicy needs a CallerArn.");
        }
        String owner = Members.text(iam.request(), "ResourceOwner");
        boolean sameAccount = owner == null || owner.equals(IamState.arn(iam.account(), "root"));
        return others.withResource(
                new PolicySet.ResourcePolicy(
                        parse("ResourcePolicy", json, Kind.RESOURCE),
                        Set.of("AWS:" + caller.model().arn(iam.account())),
                        iam.account(),
                        sameAccount,
                        false));
    }

    private static PolicyDocument parse(String name, String json, Kind kind) {
        try {
            return PolicyDocument.parse(name, json, kind);
        } catch (MalformedPolicyException malformed) {
            throw IamErrors.invalid(
                    "%s has invalid content: %s".formatted(name, malformed.getMessage()));
        }
    }

    private Map<String, List<String>> principalKeys(@Nullable Resource<? extends Entity> caller) {
        if (caller == null || caller.model() instanceof IamGroup) {
            return Map.of();
        }
        var keys = new HashMap<>(Permission.prefixed("aws:PrincipalTag/", caller.tags()));
        keys.put("aws:PrincipalArn", List.of(caller.model().arn(iam.account())));
        keys.put("aws:PrincipalAccount", List.of(iam.account()));
        if (caller.model() instanceof IamUser user) {
            keys.put("aws:username", List.of(user.name()));
            keys.put("aws:userid", List.of(user.uniqueId()));
        }
        return keys;
    }

    private Map<String, List<String>> requestedKeys() {
        var keys = new HashMap<String, List<String>>();
        for (ContextEntry entry :
                Members.list(iam.request(), "ContextEntries", ContextEntry.class)) {
            if (entry.contextKeyName() == null) {
                throw IamErrors.invalid("Each context entry needs a ContextKeyName.");
            }
            keys.put(entry.contextKeyName(), entry.contextKeyValues());
        }
        return keys;
    }

    /** One result for each action and resource; only the requested page is evaluated. */
    private Pages.Page<EvaluationResult> results() {
        List<String> actions = texts("ActionNames");
        List<String> resources =
                texts("ResourceArns").isEmpty()
                        ? List.of(Permission.ANY_RESOURCE)
                        : texts("ResourceArns");
        Pages pages = iam.pages();
        Integer last = pages.last(Integer::valueOf);
        long first = last == null ? 0 : Math.max(0, last + 1L);
        Pages.Page<Long> page =
                pages.cut(
                        LongStream.range(first, (long) actions.size() * resources.size()).boxed(),
                        index -> index);
        List<String> missing = missingKeys();
        List<EvaluationResult> results =
                page.rows().stream()
                        .map(
                                index ->
                                        evaluate(
                                                        actions.get(
                                                                (int) (index / resources.size())),
                                                        resources.get(
                                                                (int) (index % resources.size())))
                                                .missingContextValues(missing)
                                                .build())
                        .toList();
        return new Pages.Page<>(results, page.nextToken());
    }

    private EvaluationResult.Builder evaluate(String action, String resource) {
        var request = new Permission(action, resource, context.context());
        Decision decision = PolicyEvaluator.evaluate(policies, request);
        EvaluationResult.Builder result =
                EvaluationResult.builder()
                        .evalActionName(action)
                        .evalResourceName(resource)
                        .evalDecision(
                                switch (decision.effect()) {
                                    case ALLOWED -> PolicyEvaluationDecisionType.ALLOWED;
                                    case EXPLICIT_DENY ->
                                            PolicyEvaluationDecisionType.EXPLICIT_DENY;
                                    case IMPLICIT_DENY ->
                                            PolicyEvaluationDecisionType.IMPLICIT_DENY;
                                })
                        .matchedStatements(
                                Stream.ofNullable(decision.policy())
                                        .map(
                                                name ->
                                                        Statement.builder()
                                                                .sourcePolicyId(
                                                                        name.substring(
                                                                                name.lastIndexOf(
                                                                                                '/')
                                                                                        + 1))
                                                                .build())
                                        .toList());
        if (policies.boundary() != null) {
            boolean allowed =
                    PolicyEvaluator.evaluate(
                                    PolicySet.of(List.of(policies.boundary()), null), request)
                            .allowed();
            result.permissionsBoundaryDecisionDetail(
                    detail -> detail.allowedByPermissionsBoundary(allowed));
        }
        return result;
    }

    /** The keys that a condition of any of the policies tests and that the simulation lacks. */
    private List<String> missingKeys() {
        return Stream.of(
                        policies.identity().stream(),
                        Stream.ofNullable(policies.boundary()),
                        Stream.ofNullable(policies.resource())
                                .map(PolicySet.ResourcePolicy::document))
                .flatMap(documents -> documents)
                .flatMap(document -> document.statements().stream())
                .flatMap(statement -> statement.conditionKeys().stream())
                .distinct()
                .filter(key -> context.valuesOf(key).isEmpty())
                .toList();
    }

    private List<String> texts(String member) {
        return Members.list(iam.request(), member, String.class);
    }
}
