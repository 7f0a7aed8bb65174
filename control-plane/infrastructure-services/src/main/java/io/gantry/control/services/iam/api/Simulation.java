package io.gantry.control.services.iam.api;

import static io.gantry.control.services.iam.api.IamResources.GROUP;
import static io.gantry.control.services.iam.api.IamResources.INVALID;
import static io.gantry.control.services.iam.api.IamResources.PAGING;
import static io.gantry.control.services.iam.api.IamResources.ROLE;
import static io.gantry.control.services.iam.api.IamResources.USER;

import io.gantry.control.aws.ForeignAccounts;
import io.gantry.control.aws.Pages;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.api.ApiResource;
import io.gantry.control.aws.policy.Decision;
import io.gantry.control.aws.policy.MalformedPolicyException;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.aws.policy.PolicyDocument;
import io.gantry.control.aws.policy.PolicyDocument.Kind;
import io.gantry.control.aws.policy.PolicyEvaluator;
import io.gantry.control.aws.policy.PolicySet;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.State;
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
import software.amazon.awssdk.services.iam.model.SimulatePrincipalPolicyRequest;
import software.amazon.awssdk.services.iam.model.Statement;

/** Serves the policy simulator, with the evaluator that decides real requests. */
final class Simulation {

    private static final int MAX_INPUT_CHARACTERS = 131_072;

    private final IamCall iam;
    private final PolicySet policies;
    private final Permission context;

    /** Adds the request's policies and context keys to those of a principal, if there is one. */
    private Simulation(IamCall iam, PolicySet own, @Nullable Resource<? extends Entity> principal) {
        this.iam = iam;
        validate(iam.request());
        String named = iam.optional("CallerArn");
        Resource<? extends Entity> caller =
                named == null ? principal : holder(iam.context().scope(), named);
        this.policies = withResourcePolicy(withInputs(own), caller);
        this.context = Permission.of("", "").with(principalKeys(caller)).with(requestedKeys());
    }

    static void declare(IamOperations api) {
        var stored = new IamPolicies();
        api.read(
                        SimulateCustomPolicyRequest.class,
                        (iam, _) -> new Simulation(iam, PolicySet.of(List.of(), null), null).results())
                .rejects("OrderedOrganizationPolicyInputList", "ResourceHandlingOption");
        var principal = api.read(SimulatePrincipalPolicyRequest.class, (iam, _) -> ofPrincipal(iam, stored))
                .rejects("PolicyExclusionList", "ResourceHandlingOption");
        for (ApiResource<?> each : List.of(USER, GROUP, ROLE)) {
            principal.on(
                    each,
                    (_, request) -> Stream.ofNullable(request.policySourceArn())
                            .filter(each::isArn)
                            .toList());
        }
    }

    private static SdkPojo ofPrincipal(IamCall iam, IamPolicies stored) {
        // One state, as a user's groups must be read with the user.
        Scope scope = iam.context().scope();
        var source = holder(scope, iam.text("PolicySourceArn"));
        PolicySet own = stored.of(scope.state(), iam.account(), source.model());
        return new Simulation(iam, own, source).results();
    }

    /** The user, group or role with an ARN. */
    private static Resource<? extends PolicyHolder<?>> holder(Scope scope, String arn) {
        for (PolicyHolders<?> holders : PolicyHolders.ALL) {
            Resource<? extends PolicyHolder<?>> row = holders.resource().find(scope, arn);
            if (row != null && holders.resource().isArn(arn)) {
                return row;
            }
        }
        throw IamErrors.noSuchEntity("The user, group or role %s cannot be found.".formatted(arn));
    }

    private static void validate(SdkPojo request) {

        if (RequestMembers.texts(request, "PolicyInputList").stream()
                        .mapToLong(String::length)
                        .sum()
                > MAX_INPUT_CHARACTERS) {
            throw INVALID.apply(
                    "PolicyInputList can have at most %d characters in all.".formatted(MAX_INPUT_CHARACTERS));
        }
        if (RequestMembers.texts(request, "PermissionsBoundaryPolicyInputList").size() > 1) {
            throw INVALID.apply("A simulation can have only one permissions boundary.");
        }
    }

    private PolicySet withInputs(PolicySet own) {
        List<PolicyDocument> boundary = inputs("PermissionsBoundaryPolicyInputList");
        return PolicySet.of(
                Stream.concat(own.identity().stream(), inputs("PolicyInputList").stream())
                        .toList(),
                boundary.isEmpty() ? own.boundary() : boundary.getFirst());
    }

    private List<PolicyDocument> inputs(String member) {
        var parsed = new ArrayList<PolicyDocument>();
        for (String json : texts(member)) {
            parsed.add(parse(member + '.' + (parsed.size() + 1), json, Kind.IDENTITY));
        }
        return parsed;
    }

    private PolicySet withResourcePolicy(PolicySet others, @Nullable Resource<? extends Entity> caller) {
        String json = iam.optional("ResourcePolicy");
        if (json == null) {
            return others;
        }
        if (caller == null) {
            throw INVALID.apply("A simulation with a ResourcePolicy needs a CallerArn.");
        }
        String owner = iam.optional("ResourceOwner");
        boolean sameAccount = owner == null || owner.equals(IamState.arn(iam.account(), "root"));
        return others.withResource(new PolicySet.ResourcePolicy(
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
            throw INVALID.apply("%s has invalid content: %s".formatted(name, malformed.getMessage()));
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
        for (SdkPojo each : RequestMembers.structures(iam.request(), "ContextEntries")) {
            var entry = (ContextEntry) each;
            if (entry.contextKeyName() == null) {
                throw INVALID.apply("Each context entry needs a ContextKeyName.");
            }
            keys.put(entry.contextKeyName(), entry.contextKeyValues());
        }
        return keys;
    }

    /** One result for each action and resource; only the requested page is evaluated. */
    private SdkPojo results() {
        List<String> actions = texts("ActionNames");
        List<String> resources =
                texts("ResourceArns").isEmpty() ? List.of(Permission.ANY_RESOURCE) : texts("ResourceArns");
        Pages pages = PAGING.of(iam.request());
        Integer last = pages.last(Integer::valueOf);
        long first = last == null ? 0 : Math.max(0, last + 1L);
        Pages.Page<Long> page = pages.cut(
                LongStream.range(first, (long) actions.size() * resources.size())
                        .boxed(),
                index -> index);
        List<String> missing = missingKeys();
        return iam.list(page, index -> {
            String action = actions.get((int) (index / resources.size()));
            String resource = resources.get((int) (index % resources.size()));
            return evaluate(action, resource).missingContextValues(missing).build();
        });
    }

    private EvaluationResult.Builder evaluate(String action, String resource) {
        State root = iam.context().node().replica().state();
        var request = new Permission(action, resource, context.context())
                .withForeignAccounts(account -> ForeignAccounts.isForeign(root, iam.account(), account));
        Decision decision = PolicyEvaluator.evaluate(policies, request);
        EvaluationResult.Builder result = EvaluationResult.builder()
                .evalActionName(action)
                .evalResourceName(resource)
                .evalDecision(
                        switch (decision.effect()) {
                            case ALLOWED -> PolicyEvaluationDecisionType.ALLOWED;
                            case EXPLICIT_DENY -> PolicyEvaluationDecisionType.EXPLICIT_DENY;
                            case IMPLICIT_DENY -> PolicyEvaluationDecisionType.IMPLICIT_DENY;
                        })
                .matchedStatements(Stream.ofNullable(decision.policy())
                        .map(name -> Statement.builder()
                                .sourcePolicyId(name.substring(name.lastIndexOf('/') + 1))
                                .build())
                        .toList());
        if (policies.boundary() != null) {
            boolean allowed = PolicyEvaluator.evaluate(PolicySet.of(List.of(policies.boundary()), null), request)
                    .allowed();
            result.permissionsBoundaryDecisionDetail(detail -> detail.allowedByPermissionsBoundary(allowed));
        }
        return result;
    }

    /** The keys that a condition of any of the policies tests and that the simulation lacks. */
    private List<String> missingKeys() {
        return Stream.of(
                        policies.identity().stream(),
                        Stream.ofNullable(policies.boundary()),
                        Stream.ofNullable(policies.resource()).map(PolicySet.ResourcePolicy::document))
                .flatMap(documents -> documents)
                .flatMap(document -> document.statements().stream())
                .flatMap(statement -> statement.conditionKeys().stream())
                .distinct()
                .filter(key -> context.valuesOf(key).isEmpty())
                .toList();
    }

    private List<String> texts(String member) {
        return RequestMembers.texts(iam.request(), member);
    }
}
