package io.gantry.control.aws;

import io.gantry.common.check.Check;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.aws.policy.PolicyDocument;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;

/**
 * Declares which permissions each operation of a service needs. An undeclared operation is denied.
 */
public final class Permissions {

    private static final BiFunction<Scope, SdkPojo, List<Permission>> BY_HANDLER =
            (_, _) -> List.of();

    private final Map<Class<?>, BiFunction<Scope, SdkPojo, List<Permission>>> byRequest =
            new HashMap<>();

    private final Map<Class<?>, BiFunction<Scope, SdkPojo, @Nullable PolicyDocument>> policies =
            new HashMap<>();

    /**
     * Declares that an operation is also decided by the policy of its resource, which is in the
     * caller's account. The function returns null if the resource has none.
     */
    public Permissions withResourcePolicy(
            Class<? extends SdkPojo> type,
            BiFunction<Scope, SdkPojo, @Nullable PolicyDocument> policy) {
        policies.put(type, policy);
        return this;
    }

    @Nullable PolicyDocument resourcePolicy(Scope scope, SdkPojo request) {
        var declared = policies.get(request.getClass());
        return declared == null ? null : declared.apply(scope, request);
    }

    /** Declares an operation that needs all the permissions that a function returns. */
    public <Q extends SdkPojo> Permissions all(
            Class<Q> type, BiFunction<Scope, Q, List<Permission>> needs) {
        Check.that(
                byRequest.put(type, (scope, request) -> needs.apply(scope, type.cast(request)))
                        == null,
                type);
        return this;
    }

    /** Declares an operation that needs one permission. */
    public <Q extends SdkPojo> Permissions one(
            Class<Q> type, BiFunction<Scope, Q, Permission> needs) {
        return all(type, (scope, request) -> List.of(needs.apply(scope, request)));
    }

    /** Declares operations whose actions have no resource. */
    @SafeVarargs
    public final Permissions withoutResource(Class<? extends SdkPojo>... types) {
        for (Class<? extends SdkPojo> type : types) {
            one(type, (scope, _) -> scope.on(Permission.ANY_RESOURCE));
        }
        return this;
    }

    /**
     * Declares operations that need no permission, or whose handlers ask the authorizer themselves.
     */
    @SafeVarargs
    public final Permissions authorizedByHandler(Class<? extends SdkPojo>... types) {
        for (Class<? extends SdkPojo> type : types) {
            Check.that(byRequest.put(type, BY_HANDLER) == null, type);
        }
        return this;
    }

    /** Adds the declarations of another module. */
    public Permissions include(Permissions other) {
        policies.putAll(other.policies);
        other.byRequest.forEach(
                (type, needs) -> Check.that(byRequest.put(type, needs) == null, type));
        return this;
    }

    public boolean declares(Class<?> type) {
        return byRequest.containsKey(type);
    }

    public boolean isAuthorizedByHandler(Class<?> type) {
        return BY_HANDLER.equals(byRequest.get(type));
    }

    /** What a request needs; null if its operation is undeclared. Never empty. */
    public @Nullable List<Permission> of(Scope scope, SdkPojo request) {
        var declared = byRequest.get(request.getClass());
        if (declared == null) {
            return null;
        }
        List<Permission> needed = declared.apply(scope, request);
        return needed.isEmpty() ? List.of(scope.on(Permission.ANY_RESOURCE)) : needed;
    }
}
