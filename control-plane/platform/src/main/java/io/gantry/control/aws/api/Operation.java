package io.gantry.control.aws.api;

import io.gantry.common.wire.Api;
import io.gantry.common.wire.Caller;
import io.gantry.common.wire.Shape;
import io.gantry.control.aws.Authorizer;
import io.gantry.control.aws.CallTokens;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestContexts;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.auth.Delegation;
import io.gantry.control.aws.core.Waivers;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.kernel.state.Token;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;

/**
 * Declares one operation. By default it needs the action of its own name on {@code *}, and acts on all members. Members
 * are named by paths such as {@code Target.Input}. Permissions are derived before a request is validated, so there any
 * member can be null.
 */
public final class Operation<Q extends SdkPojo> {
    /** Other operations act on data or filter it, so ignoring a member would give a wrong result. */
    private static final Pattern CONFIGURES =
            Pattern.compile("(Create|Update|Modify|Put|Register|Restore).*|RunInstances");

    /** What an operation is to IAM and the audit log. */
    public enum Level {
        /** Allowed by {@code ReadOnlyAccess}, and not audited unless it {@link #readsSecretIf reads a secret}. */
        READ,
        /** A read that AWS leaves out of {@code ReadOnlyAccess}, such as that of a secret. */
        RESTRICTED_READ,
        WRITE,
        /** A write of log events or metrics, which is not audited. */
        DATA_WRITE,
        /** A report of an agent, which is audited only if it fails. */
        REPORT
    }

    private final ServiceApi service;
    private final Class<Q> type;
    private final String name;
    private final RequiredPermissions<Q> permissions = new RequiredPermissions<>();
    private final MemberRules members = new MemberRules();
    private final List<Consumer<Q>> validators = new ArrayList<>();
    private final List<Precondition> preconditions = new ArrayList<>();
    private @Nullable BiFunction<Scope, Q, List<Delegation>> delegations;
    private Function<Q, Collection<String>> webhooks = _ -> List.of();
    private @Nullable Function<String, RuntimeException> delegationError;
    private String action;
    private Level level;
    private Predicate<Q> readsSecret = _ -> false;
    private @Nullable String clientToken;
    private boolean hashed = true;
    private boolean authorizedByHandler;
    private boolean rootRestricted;
    private volatile @Nullable List<String> waivable;

    Operation(ServiceApi service, Class<Q> type, Level level) {
        String request = type.getSimpleName();
        this.service = service;
        this.type = type;
        this.level = level;
        this.name = Api.operationName(request);
        this.action = service.actionPrefix() + ':' + name;
        permissions.conditions.addAll(MemberConditions.of(service.actionPrefix(), name));
    }

    /** Sets an action that is not named after the operation, such as {@code s3:ListBucket}. */
    public Operation<Q> action(String other) {
        action = other;
        return this;
    }

    public String action() {
        return action;
    }

    /** Sets a level that does not follow from its use of the log. */
    public Operation<Q> level(Level other) {
        level = other;
        return this;
    }

    public Level level() {
        return level;
    }

    /** Audits the requests of a read that ask for a secret. Their records have no response. */
    public Operation<Q> readsSecretIf(Predicate<Q> condition) {
        readsSecret = condition;
        return this;
    }

    /** False for a request that could not be decoded. */
    public boolean readsSecret(@Nullable SdkPojo request) {
        return request != null && type.isInstance(request) && readsSecret.test(type.cast(request));
    }

    /**
     * Needs its action on each resource that the request names, or on all of the first type if it names none.
     *
     * @param paths none for the members that the resource declares
     */
    public Operation<Q> on(ApiResource<?> resource, String... paths) {
        return on(
                resource,
                (_, request) -> paths.length == 0 ? resource.namesIn(request) : RequestMembers.texts(request, paths));
    }

    /** The same with a function that returns the names or ARNs. */
    public Operation<Q> on(ApiResource<?> resource, BiFunction<Scope, Q, List<String>> names) {
        permissions.on(resource, names);
        return this;
    }

    /**
     * Needs its action on the new resource, whose name is {@code *} unless the request gives it. The member
     * {@code Tags} is validated, and needs the tag action.
     */
    public Operation<Q> creates(ApiResource<?> resource) {
        return creates(
                resource,
                request -> resource.namesIn(request).stream().findFirst().orElse("*"));
    }

    /** The same with a function that returns the name. */
    public Operation<Q> creates(ApiResource<?> resource, Function<Q, String> name) {
        permissions.creates(resource, name, true);
        return this;
    }

    /** As {@link #creates}, where AWS needs the operation's own action only {@link #on} others. */
    public Operation<Q> createsChild(ApiResource<?> resource, Function<Q, String> name) {
        permissions.creates(resource, name, false);
        return this;
    }

    /** Names the member with the request's tags, if it is not {@code Tags}. */
    public Operation<Q> tagsIn(String path) {
        permissions.tagsPath = path;
        return this;
    }

    /** Adds a condition key. The function returns one value, a list, or null for none. */
    public Operation<Q> condition(String key, Function<Q, @Nullable Object> value) {
        return conditions((_, request) -> Map.of(key, Permission.texts(value.apply(request))));
    }

    /** Adds condition keys whose names or values depend on more than one member. A key without values is absent. */
    public Operation<Q> conditions(BiFunction<Scope, Q, Map<String, List<String>>> keys) {
        permissions.conditions.add(keys);
        return this;
    }

    /** Also needs {@code iam:PassRole} for each role that the request names. */
    public Operation<Q> passesRoles(String toService) {
        return alsoNeeds((_, request) -> RequestMembers.roles(request).stream()
                .map(role -> Permission.of("iam:PassRole", role).with("iam:PassedToService", toService))
                .toList());
    }

    /** Stores the URLs of webhooks that are at some paths. One of the loopback needs an operator. */
    public Operation<Q> storesWebhooks(String... paths) {
        return storesWebhooks(request -> RequestMembers.texts(request, paths));
    }

    /** The same with a function. Texts that are no URLs do not count. */
    public Operation<Q> storesWebhooks(Function<Q, Collection<String>> urls) {
        webhooks = urls;
        return this;
    }

    Collection<String> webhooksOf(SdkPojo request) {
        return webhooks.apply(type.cast(request));
    }

    /** Needs further actions. */
    public Operation<Q> alsoNeeds(BiFunction<Scope, Q, List<Permission>> others) {
        permissions.others.add(others);
        return this;
    }

    /** Has a service do work under roles, which must allow it. */
    public Operation<Q> delegates(BiFunction<Scope, Q, List<Delegation>> work) {
        delegations = work;
        return this;
    }

    /** The same, with the service's own error for the message of a denial. */
    public Operation<Q> delegates(
            BiFunction<Scope, Q, List<Delegation>> work, Function<String, RuntimeException> error) {
        delegationError = error;
        return delegates(work);
    }

    /** For an irregular operation: a function derives the permissions for its own action. */
    public Operation<Q> permissions(BiFunction<Scope, Q, List<Permission>> own) {
        permissions.own.add(own);
        return this;
    }

    /** Also authorizes an account's own keys, which a {@link ApiResource#requiredPolicy} binds. */
    public Operation<Q> restrictsRoot() {
        rootRestricted = true;
        return this;
    }

    boolean isRootRestricted() {
        return rootRestricted;
    }

    /** Needs no permission, or its handler calls the authorizer. */
    public Operation<Q> authorizedByHandler() {
        authorizedByHandler = true;
        return this;
    }

    /**
     * Holds secrets or bulk data, so its call token has no hash of the request.
     *
     * @param hidden members that the audit log hides, besides those that the model marks
     */
    public Operation<Q> sensitive(String... hidden) {
        return sensitive(type, hidden);
    }

    /** The same for members of a structure within the request. */
    public Operation<Q> sensitive(Class<? extends SdkPojo> structure, String... hidden) {
        hashed = false;
        service.redacts(structure, hidden);
        return this;
    }

    /** Derives the {@linkplain MemberRules rule} of each member that has no other from its name. */
    public Operation<Q> otherMembers(UnaryOperator<String> rule) {
        members.deriveOthers(rule);
        return this;
    }

    /** Equal requests that set this member take effect once, for as long as retries do. */
    public Operation<Q> idempotentBy(String member) {
        clientToken = member;
        return this;
    }

    /** Rejects members that would promise what does not happen, unless they are empty or false. */
    public Operation<Q> rejects(String... paths) {
        members.add(MemberRules.REJECTED, paths);
        return this;
    }

    /** Lists members that the handler rejects, with an error of its own. */
    public Operation<Q> rejectsInHandler(String... paths) {
        members.addRejectedByHandler(paths);
        return this;
    }

    /** Lists members that have no meaning on one's own machines. */
    public Operation<Q> withoutEffect(String... paths) {
        members.add(MemberRules.WITHOUT_EFFECT, paths);
        return this;
    }

    /** The same with a reason for the manual and {@code gantry check}. */
    public Operation<Q> withoutEffectBecause(String reason, String... paths) {
        members.addReason(reason, paths);
        return withoutEffect(paths);
    }

    /** Lists a member of which the handler rejects some values, with the accepted ones in words. */
    public Operation<Q> restricts(String path, String acceptedValues) {
        members.add(MemberRules.ONLY + acceptedValues, path);
        return this;
    }

    /**
     * Rejects the requests for which a function gives a reason, unless the member is waived. The handler then sees it.
     *
     * @param accepted in words, for the manual
     */
    public Operation<Q> rejectsIf(String path, String accepted, BiFunction<Scope, Q, @Nullable String> violation) {
        return rejectsIf(path, accepted, waiverOf(path), violation);
    }

    /** The same with a waiver that a {@linkplain ServiceModule#canWaive module} defines. */
    public Operation<Q> rejectsIf(
            String path, String accepted, String waiver, BiFunction<Scope, Q, @Nullable String> violation) {
        preconditions.add(
                new Precondition(path, waiver, (scope, request) -> violation.apply(scope, type.cast(request))));
        return restricts(path, "%s, unless `%s` is waived".formatted(accepted, waiver));
    }

    /** Runs a further check before the handler. */
    public Operation<Q> validates(Consumer<Q> validator) {
        validators.add(validator);
        return this;
    }

    /** Leaves the constraints of the model to the handler. */
    public Operation<Q> unvalidated() {
        service.protocol().unvalidated(type);
        return this;
    }

    public Class<Q> type() {
        return type;
    }

    public String name() {
        return name;
    }

    public MemberRules members() {
        return members;
    }

    /** The types of resource that it is declared on, or creates. */
    public List<ApiResource<?>> resources() {
        return permissions.resources();
    }

    public boolean isAuthorizedByHandler() {
        return authorizedByHandler;
    }

    /** What a request needs; never empty. */
    public List<Permission> permissionsOf(Scope scope, SdkPojo request) {
        return permissions.of(scope.withAction(action), type.cast(request));
    }

    /** Whether it is declared on a type of resource that can have a policy. */
    boolean hasResourcePolicy() {
        return permissions.hasResourcePolicy();
    }

    /** The rejected members that the operator can {@linkplain Waivers waive}. */
    public List<String> waivable() {
        List<String> paths = waivable;
        if (paths == null) {
            boolean configures = service.hasWaivers()
                    && level == Level.WRITE
                    && CONFIGURES.matcher(name).matches()
                    && !Waivers.isProtected(name);
            paths = configures
                    ? members.rejected(Shape.Structure.of(type).newBuilder())
                            .filter(path -> !Waivers.isProtected(path))
                            .toList()
                    : List.of();
            waivable = paths;
        }
        return paths;
    }

    /** The name of the waiver of a member, which covers all operations of the service. */
    public String waiverOf(String path) {
        return service.actionPrefix() + ':' + path;
    }

    /** The names of all waivers that its requests can need. */
    public Stream<String> waivers() {
        return Stream.concat(
                waivable().stream().map(this::waiverOf), preconditions.stream().map(Precondition::waiver));
    }

    /** The waivers that a request lacks, each with the reason. Does not validate or run it. */
    public Map<String, String> missingWaivers(Scope scope, SdkPojo request) {
        var reasons = new LinkedHashMap<String, String>();
        for (Precondition each : preconditions) {
            String violation = each.violation().apply(scope, request);
            if (violation != null) {
                reasons.putIfAbsent(each.waiver(), violation);
            }
        }
        waivable().stream()
                .filter(path -> RequestMembers.isSet(request, path))
                .forEach(path -> reasons.put(waiverOf(path), "Gantry does not support %s.".formatted(path)));
        reasons.keySet().removeIf(name -> Waivers.has(scope.root(), name));
        return reasons;
    }

    List<Precondition> preconditions() {
        return preconditions;
    }

    boolean creates() {
        return name.startsWith("Create") && permissions.createsResource();
    }

    /** Whether it deletes the resource of an ARN, as DeleteTable does, rather than a part of it. */
    boolean deletes(String arn) {
        String noun = arn.replaceFirst("^(?:[^:]*:){5}([^:/]*).*", "$1").replace("-", "");
        return name.matches("(?i)(Delete|Terminate).*" + Pattern.quote(noun) + "(s|Instance)?");
    }

    void authorizeDelegations(Authorizer authorizer, Caller caller, SdkPojo request) {
        var work = delegations;
        if (work != null) {
            authorizer.requireDelegated(
                    caller, scope -> work.apply(scope.withAction(action), type.cast(request)), delegationError);
        }
    }

    void validate(Q request) {
        members.validate(request, service.unsupported());
        permissions.validateTags(request);
        validators.forEach(validator -> validator.accept(request));
    }

    /** Tokens are stored, so their text must not change. */
    RequestContext open(RequestContexts contexts, Caller caller, Q request) {
        return contexts.writing(caller, contexts.regionOf(caller), callToken(caller, request));
    }

    private @Nullable Token callToken(Caller caller, Q request) {
        String scope = service.protocol().signingName() + ':' + type.getSimpleName();
        if (clientToken != null && !RequestMembers.text(request, clientToken).isEmpty()) {
            return CallTokens.ofContent(
                    scope, caller, service.redaction().of(request).toString());
        }
        return hashed ? CallTokens.of(scope, caller, request) : CallTokens.ofSensitive(scope, caller);
    }
}
