package io.gantry.control.aws;

import io.gantry.common.check.Check;
import io.gantry.common.model.Arn;
import io.gantry.common.time.Clock;
import io.gantry.common.wire.Caller;
import io.gantry.common.wire.Identity;
import io.gantry.common.wire.KeyOwner;
import io.gantry.common.wire.WireException;
import io.gantry.control.aws.auth.Callers;
import io.gantry.control.aws.auth.Delegation;
import io.gantry.control.aws.auth.Principal;
import io.gantry.control.aws.auth.PrincipalSource;
import io.gantry.control.aws.auth.RequestKeys;
import io.gantry.control.aws.policy.Decision;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.aws.policy.PolicyEvaluator;
import io.gantry.control.kernel.log.Replica;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.State;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsServiceException;

/**
 * Decides every call by the policies of its caller. It decides from this node's state, and before a denial again after
 * a read barrier: a grant is effective at once, a revocation once this node has applied it. Thread-safe; a denial
 * blocks.
 */
public final class Authorizer {
    private static final String OPERATE = "gantry:Operate";

    private final Replica replica;
    private final Clock clock;
    private final List<PrincipalSource> sources;
    private final boolean strictRoles;

    /** The reason for a denial. */
    private record Denial(String message, boolean explicit) {}

    public Authorizer(NodeContext node, List<PrincipalSource> sources) {
        this(node.replica(), node.clock(), sources, node.strictRoles());
    }

    /** Delegated work goes on under a role that never existed. */
    public Authorizer(Replica replica, Clock clock, List<PrincipalSource> sources) {
        this(replica, clock, sources, false);
    }

    private Authorizer(Replica replica, Clock clock, List<PrincipalSource> sources, boolean strictRoles) {
        this.strictRoles = strictRoles;
        this.replica = replica;
        this.clock = clock;
        this.sources = sources;
    }

    /** As {@link #require}, but the policies of resources also bind an account's own keys. */
    public void requireWithPolicies(Caller caller, Function<Scope, List<Permission>> needs) {
        if (!isRoot(caller.identity())) {
            require(caller, needs);
        } else if (replica.state().realm() != null) {
            enforce(root -> evaluate(
                    root,
                    caller,
                    needs.apply(scope(root, caller)).stream()
                            .filter(each -> each.policy() != null)
                            .toList()));
        }
    }

    /**
     * Authorizes something that is not an API operation, such as opening a socket.
     *
     * @throws WireException unless the caller has all the permissions
     */
    public void require(Caller caller, Function<Scope, List<Permission>> needs) {
        if (!isRoot(caller.identity())) {
            enforce(root -> evaluate(root, caller, needs.apply(scope(root, caller))));
        }
    }

    /**
     * Authorizes an operator call: its own action or {@code gantry:Operate} must be allowed, and neither denied.
     *
     * @param call such as {@code list-keys}, whose action is {@code gantry:ListKeys}
     * @param alternative permissions that suffice in place of an allowed action; null if none do
     * @throws WireException if it is denied
     */
    public void requireOperator(Caller caller, String call, @Nullable Function<Scope, List<Permission>> alternative) {
        if (isRoot(caller.identity())) {
            return;
        }
        enforce(root -> {
            Denial own = evaluate(root, caller, List.of(Permission.of(actionOf(call), Permission.ANY_RESOURCE)));
            Denial any = evaluate(root, caller, List.of(Permission.of(OPERATE, Permission.ANY_RESOURCE)));
            if (any != null && any.explicit()) {
                return any;
            }
            if (own == null || own.explicit()) {
                return own;
            }
            boolean allowed = any == null
                    || (alternative != null && evaluate(root, caller, alternative.apply(scope(root, caller))) == null);
            return allowed ? null : own;
        });
    }

    /** The same for a role that a service acts with. */
    public void requireOperator(Identity actor, String call) {
        try {
            requireOperator(internal(actor), call);
        } catch (WireException denied) {
            throw AwsErrors.of(403, "AccessDenied", String.valueOf(denied.getMessage()));
        }
    }

    /** The same without an alternative. */
    public void requireOperator(Caller caller, String call) {
        requireOperator(caller, call, null);
    }

    private static String actionOf(String call) {
        var action = new StringBuilder("gantry:");
        for (String word : call.split("-", -1)) {
            if (!word.isEmpty()) {
                action.append(Character.toUpperCase(word.charAt(0))).append(word, 1, word.length());
            }
        }
        return action.toString();
    }

    /**
     * Authorizes a caller whose policies were extended by that of a resource.
     *
     * @throws WireException unless the principal has all the permissions
     */
    public void require(Caller caller, Principal principal, List<Permission> needed) {
        Denial denial = evaluate(caller, principal, needed);
        if (denial != null) {
            throw denied(denial);
        }
    }

    /**
     * Authorizes a controller's call from the leader's state, without a read barrier.
     *
     * @throws AwsServiceException if it is denied
     */
    public void requireWithoutWaiting(Identity caller, Permission needed) {
        Denial denial = evaluate(replica.state(), internal(caller), List.of(needed));
        if (denial != null) {
            throw AwsErrors.of(403, "AccessDenied", denial.message());
        }
    }

    /** Whether a caller has a permission, by this node's state. Does not block. */
    public boolean allows(Caller caller, Permission permission) {
        return isRoot(caller.identity()) || evaluate(replica.state(), caller, List.of(permission)) == null;
    }

    /** As {@link #require}, but always after a read barrier, and also for an account's own keys. */
    public void requireIncludingRoot(Caller caller, Function<Scope, List<Permission>> needs) {
        Scope scope = scope(initializedState(), caller);
        requireIn(scope, caller, needs.apply(scope));
    }

    /** The same in the state that a handler has read. */
    public void requireIn(Scope scope, Caller caller, List<Permission> needed) {
        require(caller, principal(scope.root(), caller.identity()), needed);
    }

    /**
     * Authorizes the work that a request gives to services, also if the caller is an account.
     *
     * @param error makes the error from a denial's message; null for the protocol's access error
     */
    public void requireDelegated(
            Caller caller,
            Function<Scope, List<Delegation>> delegations,
            @Nullable Function<String, RuntimeException> error) {
        if (!isRoot(caller.identity()) || replica.state().realm() == null) {
            // The work derives from stored resources, so a stale state could omit some.
            var _ = initializedState();
        }
        enforce(
                root -> delegations.apply(scope(root, caller)).stream()
                        .flatMap(work -> Stream.ofNullable(evaluateDelegated(root, caller, work)))
                        .findFirst()
                        .orElse(null),
                denial -> error == null ? denied(denial) : error.apply(denial.message()));
    }

    /**
     * Why a controller may not do some work, from the leader's state; null if it may.
     *
     * @param configuredBy as {@link LaunchingPrincipals#encode} gives it
     */
    public @Nullable String denialOf(AccountRegion region, @Nullable String configuredBy, Delegation work) {
        Identity identity = configuredBy == null
                ? new Identity("", region.region(), "", null, KeyOwner.root(region.account()))
                : LaunchingPrincipals.decode(configuredBy, region.region());
        Denial denial = evaluateDelegated(replica.state(), internal(identity), work);
        return denial == null ? null : denial.message();
    }

    private @Nullable Denial evaluateDelegated(State root, Caller caller, Delegation work) {

        AccountRegion region = Callers.namespace(root, caller.identity());
        Caller actor;
        try {
            actor = sources.stream()
                    .flatMap(source -> Stream.ofNullable(source.assume(root, region, work, strictRoles)))
                    .findFirst()
                    .map(Authorizer::internal)
                    .orElse(caller);
        } catch (AwsServiceException untrusted) {
            return new Denial(untrusted.awsErrorDetails().errorMessage(), false);
        }
        return evaluate(root, actor, work.needed());
    }

    private State initializedState() {
        State root = currentState();
        if (root.realm() == null) {
            throw AwsErrors.unavailable("The installation is not initialized yet.");
        }
        return root;
    }

    private static Caller internal(Identity identity) {
        return new Caller(identity, _ -> null, "", true);
    }

    /** The caller's principal. One that was deleted has no rights. */
    public Principal principal(State root, Identity caller) {
        if (isRoot(caller)) {
            return Principal.root(Callers.namespace(root, caller).account());
        }
        for (PrincipalSource source : sources) {
            Principal found = source.findPrincipal(root, caller);
            if (found != null) {
                return found;
            }
        }
        return caller.role() != null
                ? Principal.of(caller.role(), "", Principal.NO_RIGHTS)
                : Principal.of(Check.present(caller.owner(), caller), "User", Principal.NO_RIGHTS);
    }

    /** The time with which conditions are evaluated. */
    public long nowMillis() {
        return clock.nowMillis();
    }

    /** The installation's state after a read barrier. */
    public State currentState() {
        return Callers.currentState(replica, "this node may not know all policies");
    }

    /** Whether a caller signs with the root key or a key of an account. */
    public static boolean isRoot(Identity caller) {
        return caller.role() == null
                && (caller.owner() == null || caller.owner().isRoot());
    }

    private void enforce(Function<State, @Nullable Denial> decision) {
        enforce(decision, Authorizer::denied);
    }

    private void enforce(Function<State, @Nullable Denial> decision, Function<Denial, RuntimeException> error) {
        Denial denial = decision.apply(replica.state()) == null ? null : decision.apply(currentState());
        if (denial != null) {
            throw error.apply(denial);
        }
    }

    private static Scope scope(State root, Caller caller) {
        AccountRegion region = Callers.namespace(root, caller.identity());
        return new Scope(root, root.in(region), region, "", caller.identity().accessKey());
    }

    private @Nullable Denial evaluate(State root, Caller caller, List<Permission> needed) {
        if (needed.isEmpty()) {
            return null;
        }
        Principal principal = principal(root, caller.identity());
        for (Permission each : needed) {
            // Any ARN with a function's name reaches it, so a Deny of the local ARN applies.
            if (each.action().equals(FunctionArns.INVOKE)) {
                Permission own = FunctionArns.invocation(Callers.namespace(root, caller.identity()), each.resource());
                Denial denial = evaluate(caller, principal, List.of(own));
                if (denial != null && denial.explicit()) {
                    return denial;
                }
            }
        }
        List<Permission> resolved = needed;
        for (PrincipalSource source : sources) {
            resolved = resolved.stream()
                    .flatMap(each -> source.resolve(root, principal.account(), each).stream())
                    .toList();
        }
        return evaluate(caller, principal, resolved);
    }

    private @Nullable Denial evaluate(Caller caller, Principal principal, List<Permission> needed) {
        Map<String, List<String>> keys = RequestKeys.of(caller, clock.nowMillis());
        keys.putAll(principal.conditionKeys());
        Predicate<String> isForeign =
                account -> ForeignAccounts.isForeign(replica.state(), principal.account(), account);
        for (Permission permission : needed) {
            Arn resource = Arn.parse(permission.resource());
            // The ARN of a bucket has no account, so S3 tells it.
            List<String> told = permission.valuesOf("aws:resourceaccount");
            keys.put(
                    "aws:resourceaccount",
                    !told.isEmpty()
                            ? told
                            : List.of(
                                    resource != null && !resource.account().isEmpty()
                                            ? resource.account()
                                            : principal.account()));
            Decision decision = PolicyEvaluator.evaluate(
                    principal.policiesFor(permission), permission.with(keys).withForeignAccounts(isForeign));
            if (!decision.allowed()) {
                return new Denial(
                        decision.denial(principal.arn(), permission),
                        decision.effect() == Decision.Effect.EXPLICIT_DENY);
            }
        }
        return principal.limit() == null ? null : evaluate(caller, principal.limit(), needed);
    }

    private static WireException denied(Denial denial) {
        return new WireException(WireException.Kind.DENIED, denial.message());
    }
}
