package io.gantry.control.services.ecr.core;

import io.gantry.common.model.Wildcard;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecr.model.Repository;

/**
 * A repository.
 *
 * @param settings without the members that are derived from its name and place
 * @param host of its URI at creation; workers recognize it after the nodes have moved
 */
public record RepositoryRow(
        Repository settings,
        String host,
        @Nullable String lifecyclePolicy,
        @Nullable String policy) {
    public RepositoryRow withSettings(Repository changed) {
        return new RepositoryRow(changed, host, lifecyclePolicy, policy);
    }

    public RepositoryRow withLifecyclePolicy(@Nullable String changed) {
        return new RepositoryRow(settings, host, changed, policy);
    }

    public RepositoryRow withPolicy(@Nullable String changed) {
        return new RepositoryRow(settings, host, lifecyclePolicy, changed);
    }

    /** Whether a tag may be moved to another image. */
    boolean isMutable(String tag) {
        boolean excluded = settings.imageTagMutabilityExclusionFilters().stream()
                .anyMatch(each -> Wildcard.STAR.compile(each.filter()).test(tag));
        return settings.imageTagMutabilityAsString().startsWith("MUTABLE") != excluded;
    }
}
