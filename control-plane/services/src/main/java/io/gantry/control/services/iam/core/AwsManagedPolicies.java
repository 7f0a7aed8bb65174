package io.gantry.control.services.iam.core;

import io.gantry.control.kernel.resource.Resource;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The AWS managed policies. They are part of the program and take no state. Each has AWS's
 * permissions for the services that ECS stacks use, and one version.
 */
public final class AwsManagedPolicies {
    public static final String ARN_PREFIX = "arn:aws:iam::aws:policy/";

    private static final long CREATED_AT_MILLIS =
            Instant.parse("2015-02-06T00:00:00Z").toEpochMilli();
    private static final Map<String, Resource<ManagedPolicy>> BY_ARN =
            Stream.of(GeneralPolicyCatalog.all(), EcsPolicyCatalog.all(), BackupPolicyCatalog.all())
                    .flatMap(List::stream)
                    .collect(
                            Collectors.toUnmodifiableMap(
                                    policy -> policy.arn("aws"), AwsManagedPolicies::row));

    private AwsManagedPolicies() {}

    public static @Nullable Resource<ManagedPolicy> find(String arn) {
        return BY_ARN.get(arn);
    }

    /** In no particular order. The rows have version 0. */
    public static Collection<Resource<ManagedPolicy>> all() {
        return BY_ARN.values();
    }

    private static Resource<ManagedPolicy> row(ManagedPolicy policy) {
        var version = new ManagedPolicy.Version(1, policy.document(), CREATED_AT_MILLIS);
        var dated =
                new ManagedPolicy(
                        policy.name(),
                        policy.path(),
                        policy.uniqueId(),
                        null,
                        List.of(version),
                        1,
                        1);
        return new Resource<>(
                IamState.idOf(policy.name()), 0, CREATED_AT_MILLIS, 0, dated, Map.of(), List.of());
    }
}
