package io.gantry.control.services.sts.api;

import io.gantry.common.acs.AcsTask.RoleCredentials;
import io.gantry.common.check.Check;
import io.gantry.common.model.Arn;
import io.gantry.common.time.Clock;
import io.gantry.common.wire.AssumedRole;
import io.gantry.common.wire.Caller;
import io.gantry.common.wire.RoleSession;
import io.gantry.control.aws.Authorizer;
import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.api.Operation;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.aws.auth.Principal;
import io.gantry.control.aws.auth.RequestKeys;
import io.gantry.control.aws.auth.RoleKeys;
import io.gantry.control.aws.policy.MalformedPolicyException;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.aws.policy.PolicyDocument;
import io.gantry.control.aws.policy.PolicyEvaluator;
import io.gantry.control.aws.policy.PolicySet;
import io.gantry.control.aws.policy.PolicySet.ResourcePolicy;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.iam.core.IamPolicies;
import io.gantry.control.services.iam.core.IamRole;
import io.gantry.control.services.iam.core.IamState;
import io.gantry.control.services.sts.oidc.WebTokens;
import io.gantry.control.services.sts.oidc.WebTokens.WebIdentity;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.sts.model.AssumeRoleRequest;
import software.amazon.awssdk.services.sts.model.AssumeRoleResponse;
import software.amazon.awssdk.services.sts.model.AssumeRoleWithWebIdentityRequest;
import software.amazon.awssdk.services.sts.model.AssumeRoleWithWebIdentityResponse;
import software.amazon.awssdk.services.sts.model.AssumedRoleUser;
import software.amazon.awssdk.services.sts.model.Credentials;
import software.amazon.awssdk.services.sts.model.PolicyDescriptorType;
import software.amazon.awssdk.services.sts.model.Tag;

/** Issues the keys of a role to the callers that its trust policy allows. Sessions are not stored. */
public final class RoleSessions {
    private static final int MAX_CHAINED_SECONDS = 3600;
    private static final int MAX_POLICY_LENGTH = 2048;
    private static final int MAX_POLICY_ARNS = 10;

    /** Leaves room for the other headers of a request. */
    private static final int MAX_TOKEN_LENGTH = 6000;

    private static final String PRINCIPAL_TAG = "aws:PrincipalTag/";

    /** Among a session's condition keys, the keys of the tags that it passes on to the roles that it assumes. */
    private static final String TRANSITIVE_KEYS = "gantry:TransitiveTagKeys";

    private final Authorizer authorizer;
    private final Clock clock;
    private final WebTokens tokens;
    private final IamPolicies policies = new IamPolicies();

    /**
     * The role that a request names.
     *
     * @param row null if it does not exist, which callers cannot tell from one that does not trust them
     */
    private record Target(
            State root,
            String arn,
            String account,
            @Nullable Resource<IamRole> row) {
        IamRole role() {
            return Check.present(row, arn).model();
        }

        Permission permission(String action, String sessionName) {
            return Permission.of(action, arn)
                    .with("sts:RoleSessionName", sessionName)
                    .with(Permission.prefixed("iam:ResourceTag/", tags()))
                    .withResourceTags(tags());
        }

        private Map<String, String> tags() {
            return row == null ? Map.of() : row.tags();
        }
    }

    private record Issued(Credentials credentials, AssumedRoleUser user) {}

    public RoleSessions(Authorizer authorizer, Clock clock, WebTokens tokens) {
        this.authorizer = authorizer;
        this.clock = clock;
        this.tokens = tokens;
    }

    /** The handlers authorize, because a role's trust policy takes part in the decision. */
    public void declare(ServiceApi service) {
        service.redacts(Credentials.class, "SessionToken")
                .rejectsWith(member -> AwsErrors.of("ValidationError", unsupported(member)));
        service.serve(AssumeRoleRequest.class, Operation.Level.WRITE, this::assume)
                .authorizedByHandler()
                .rejects("SerialNumber", "TokenCode", "SourceIdentity")
                .rejects("ProvidedContexts")
                .withoutEffect("MinimumSessionTokenSize");
        service.serveUnsigned(AssumeRoleWithWebIdentityRequest.class, this::assumeWithWebIdentity)
                .rejects("ProviderId")
                .withoutEffect("MinimumSessionTokenSize");
    }

    private static String unsupported(String member) {
        return switch (member) {
            case "SerialNumber", "TokenCode" -> "MFA is not supported.";
            case "ProviderId" -> "ProviderId is not supported: use an OpenID Connect token.";
            default -> member + " is not supported.";
        };
    }

    private AssumeRoleResponse assume(Caller caller, AssumeRoleRequest request) {

        Map<String, String> requested = tags(request.tags());
        rejectIf(
                !requested.keySet().containsAll(request.transitiveTagKeys()),
                "Each transitive tag key must be the key of a session tag.");
        Map<String, String> tags = inheritedTags(caller);
        rejectIf(
                requested.keySet().stream().anyMatch(tags::containsKey),
                "One of the specified session tags would override a transitive tag of an earlier session.");
        List<String> transitive = Stream.concat(
                        tags.keySet().stream(),
                        requested.keySet().stream()
                                .filter(key ->
                                        request.transitiveTagKeys().stream().anyMatch(key::equalsIgnoreCase)))
                .toList();
        tags.putAll(requested);
        Target target = target(request.roleArn());
        Principal principal = authorizer.principal(target.root(), caller.identity());
        var trust = new ResourcePolicy(
                trustPolicy(target),
                principal.names(),
                principal.account(),
                principal.account().equals(target.account()),
                true);
        var needed = new ArrayList<Permission>();
        for (String action : tags.isEmpty() ? List.of("sts:AssumeRole") : List.of("sts:AssumeRole", "sts:TagSession")) {
            needed.add(target.permission(action, request.roleSessionName())
                    .with("sts:ExternalId", request.externalId())
                    .with(
                            request.transitiveTagKeys().isEmpty()
                                    ? Map.of()
                                    : Map.of("sts:TransitiveTagKeys", request.transitiveTagKeys()))
                    .withRequestTags(tags));
        }
        authorizer.require(caller, principal.withPolicies(principal.policies().withResource(trust)), needed);
        rejectIf(
                caller.identity().role() != null
                        && request.durationSeconds() != null
                        && request.durationSeconds() > MAX_CHAINED_SECONDS,
                "The requested DurationSeconds exceeds the 1 hour session limit for roles assumed by role chaining.");
        var keys = new HashMap<>(Permission.prefixed(PRINCIPAL_TAG, tags));
        if (!transitive.isEmpty()) {
            keys.put(TRANSITIVE_KEYS, transitive);
        }
        RoleSession session = session(target, request.roleSessionName(), request.policy(), request.policyArns(), keys);
        Issued issued = issue(target, session, request.durationSeconds());
        return AssumeRoleResponse.builder()
                .credentials(issued.credentials())
                .assumedRoleUser(issued.user())
                .build();
    }

    private AssumeRoleWithWebIdentityResponse assumeWithWebIdentity(
            Caller caller, AssumeRoleWithWebIdentityRequest request) {

        Target target = target(request.roleArn());
        WebIdentity identity = tokens.verify(IamState.of(target.root(), target.account()), request.webIdentityToken());
        String provider = identity.provider().arn(target.account());
        var trust = new ResourcePolicy(trustPolicy(target), Set.of("Federated:" + provider), null, true, true);
        Permission assume = target.permission("sts:AssumeRoleWithWebIdentity", request.roleSessionName())
                .with(identity.claimKeys())
                .with(RequestKeys.of(caller, clock.nowMillis()));
        if (!PolicyEvaluator.evaluate(PolicySet.of(List.of(), null).withResource(trust), assume)
                .allowed()) {
            throw AwsErrors.of(403, "AccessDenied", "Not authorized to perform sts:AssumeRoleWithWebIdentity");
        }
        String url = identity.provider().url();
        var keys = Map.of(
                "aws:FederatedProvider",
                List.of(provider),
                url + ":sub",
                List.of(identity.subject()),
                url + ":aud",
                List.of(identity.audience()));
        Issued issued = issue(
                target,
                session(target, request.roleSessionName(), request.policy(), request.policyArns(), keys),
                request.durationSeconds());
        return AssumeRoleWithWebIdentityResponse.builder()
                .credentials(issued.credentials())
                .assumedRoleUser(issued.user())
                .provider(provider)
                .subjectFromWebIdentityToken(identity.subject())
                .audience(identity.audience())
                .build();
    }

    private Target target(String roleArn) {
        Arn arn = Arn.parse(roleArn);
        if (arn == null || !arn.service().equals("iam") || !AccountRegion.isAccount(arn.account())) {
            throw AwsErrors.of("ValidationError", roleArn + " is invalid");
        }
        State root = authorizer.currentState();
        if (root.realm() == null) {
            throw AwsErrors.unavailable("The installation has not been founded yet.");
        }
        return new Target(
                root,
                roleArn,
                arn.account(),
                IamState.findByArn(IamState.of(root, arn.account()), IamState.ROLES, arn.account(), roleArn));
    }

    private PolicyDocument trustPolicy(Target target) {
        return target.row() == null ? new PolicyDocument(target.arn(), List.of()) : policies.trustPolicy(target.role());
    }

    private static Map<String, String> inheritedTags(Caller caller) {
        var keys = new TreeMap<String, List<String>>(String.CASE_INSENSITIVE_ORDER);
        AssumedRole role = caller.identity().role();
        if (role != null && role.session() != null) {
            keys.putAll(role.session().conditionKeys());
        }
        var tags = new TreeMap<String, String>(String.CASE_INSENSITIVE_ORDER);
        keys.getOrDefault(TRANSITIVE_KEYS, List.of())
                .forEach(key ->
                        keys.getOrDefault(PRINCIPAL_TAG + key, List.of()).forEach(value -> tags.put(key, value)));
        return tags;
    }

    private static Map<String, String> tags(List<Tag> given) {
        var tags = new TreeMap<String, String>(String.CASE_INSENSITIVE_ORDER);
        for (Tag tag : given) {
            rejectIf(
                    tags.put(tag.key(), tag.value()) != null,
                    "Duplicate tag keys found. Please note that Tag keys are case insensitive.");
        }
        return tags;
    }

    private RoleSession session(
            Target target,
            String name,
            @Nullable String policy,
            List<PolicyDescriptorType> managed,
            Map<String, List<String>> keys) {
        rejectIf(managed.size() > MAX_POLICY_ARNS, "A session can have at most 10 managed policies.");
        if (policy != null) {
            rejectIf(policy.length() > MAX_POLICY_LENGTH, "A session policy can have at most 2048 characters.");
            try {
                PolicyDocument.validate(policy, PolicyDocument.Kind.IDENTITY);
            } catch (MalformedPolicyException malformed) {
                throw AwsErrors.of("MalformedPolicyDocument", String.valueOf(malformed.getMessage()));
            }
        }
        List<String> arns =
                managed.stream().map(each -> String.valueOf(each.arn())).toList();
        for (String arn : arns) {
            if (IamState.findPolicy(IamState.of(target.root(), target.account()), target.account(), arn) == null) {
                throw AwsErrors.of("MalformedPolicyDocument", "The policy %s does not exist.".formatted(arn));
            }
        }
        var all = new HashMap<>(keys);
        all.put(
                "aws:TokenIssueTime",
                List.of(Instant.ofEpochSecond(clock.nowMillis() / 1000).toString()));
        return new RoleSession(name, target.role().uniqueId(), policy, arns, all);
    }

    private Issued issue(Target target, RoleSession session, @Nullable Integer requestedSeconds) {
        int seconds = requestedSeconds == null ? IamRole.DEFAULT_SESSION_SECONDS : requestedSeconds;
        rejectIf(
                seconds > target.role().maxSessionSeconds(),
                "The requested DurationSeconds exceeds the MaxSessionDuration set for this role.");
        var role = new AssumedRole(target.arn(), session);
        RoleCredentials keys = RoleKeys.of(Check.present(target.root().realm(), "realm"))
                .issue(role, clock.now(), Duration.ofSeconds(seconds));
        if (Check.present(keys.sessionToken(), role).length() > MAX_TOKEN_LENGTH) {
            throw AwsErrors.of(
                    "PackedPolicyTooLarge", "The session's policies and tags exceed the size of a session token.");
        }
        return new Issued(
                Credentials.builder()
                        .accessKeyId(keys.accessKeyId())
                        .secretAccessKey(keys.secretAccessKey())
                        .sessionToken(keys.sessionToken())
                        .expiration(Instant.parse(keys.expiration()))
                        .build(),
                AssumedRoleUser.builder()
                        .arn(role.arn())
                        .assumedRoleId(session.roleId() + ':' + session.name())
                        .build());
    }

    private static void rejectIf(boolean invalid, String message) {
        if (invalid) {
            throw AwsErrors.of("ValidationError", message);
        }
    }
}
