package io.gantry.control.services.kms.api;

import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.api.Operation;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import software.amazon.awssdk.core.SdkPojo;

/** Declares the members that name a KMS key, so that none is accepted where it protects nothing. */
public final class KeyMembers {
    private static final Pattern MANAGED_ALIAS = Pattern.compile("(arn:.*:)?(alias/)?aws/\\w+");

    private KeyMembers() {}

    /** For a service that cannot encrypt under a customer's key. */
    public static <Q extends SdkPojo> Operation<Q> onlyManaged(Operation<Q> operation, String path) {
        return operation.rejectsIf(
                path,
                "a key that AWS manages",
                (scope, request) -> others(scope, request, path).findAny().isEmpty()
                        ? null
                        : "Gantry does not encrypt this under a key of your own. Remove %s.".formatted(path));
    }

    /** For a service that uses {@link CustomerKeys}. */
    public static <Q extends SdkPojo> Operation<Q> onlyExisting(Operation<Q> operation, String path) {
        return operation.rejectsIf(
                path,
                "a key that exists",
                (scope, request) -> others(scope, request, path)
                        .filter(name ->
                                CustomerKeys.find(scope, name) == null && !CustomerKeys.isElsewhere(scope, name))
                        .findAny()
                        .map(name -> "The KMS key %s does not exist. Create it, or remove %s.".formatted(name, path))
                        .orElse(null));
    }

    /** The names that do not stand for the default encryption. */
    private static Stream<String> others(Scope scope, SdkPojo request, String path) {
        return RequestMembers.texts(request, path).stream()
                .map(String::strip)
                .filter(name -> !name.isEmpty()
                        && !MANAGED_ALIAS.matcher(name).matches()
                        && ManagedKeys.find(scope.region(), name.substring(name.lastIndexOf('/') + 1)) == null);
    }
}
