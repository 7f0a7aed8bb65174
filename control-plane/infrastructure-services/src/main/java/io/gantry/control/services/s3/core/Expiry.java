package io.gantry.control.services.s3.core;

import io.gantry.control.kernel.state.View;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.s3.model.AbortIncompleteMultipartUpload;
import software.amazon.awssdk.services.s3.model.ExpirationStatus;
import software.amazon.awssdk.services.s3.model.LifecycleExpiration;
import software.amazon.awssdk.services.s3.model.LifecycleRule;
import software.amazon.awssdk.services.s3.model.LifecycleRuleAndOperator;
import software.amazon.awssdk.services.s3.model.LifecycleRuleFilter;
import software.amazon.awssdk.services.s3.model.NoncurrentVersionExpiration;

/** Finds what a bucket's lifecycle rules have expired. */
public final class Expiry {
    private static final long DAY_MILLIS = Duration.ofDays(1).toMillis();

    private final List<Rule> rules;
    private final long nowMillis;

    /** An enabled rule with its filter in one form. */
    private record Rule(LifecycleRule actions, LifecycleRuleAndOperator filter) {
        boolean matches(String key, Map<String, String> tags, long size) {
            return key.startsWith(Objects.requireNonNullElse(filter.prefix(), ""))
                    && filter.tags().stream().allMatch(tag -> tag.value().equals(tags.get(tag.key())))
                    && (filter.objectSizeGreaterThan() == null || size > filter.objectSizeGreaterThan())
                    && (filter.objectSizeLessThan() == null || size < filter.objectSizeLessThan());
        }

        boolean matches(ObjectRow version) {
            return matches(
                    version.key(),
                    version.attributes().tags(),
                    version.data() == null ? 0 : version.data().size());
        }
    }

    /** When an object expires, and by which rule. */
    public record Due(Instant time, String ruleId) {}

    public Expiry(List<LifecycleRule> rules, long nowMillis) {
        this.rules = rules.stream()
                .filter(rule -> rule.status() == ExpirationStatus.ENABLED)
                .map(rule -> new Rule(rule, filterOf(rule)))
                .toList();
        this.nowMillis = nowMillis;
    }

    /** A rule's filter as a conjunction, in whichever form it was given. */
    @SuppressWarnings("deprecation") // Clients still send a rule's own Prefix.
    public static LifecycleRuleAndOperator filterOf(LifecycleRule rule) {
        LifecycleRuleFilter filter = rule.filter();
        if (filter == null) {
            return LifecycleRuleAndOperator.builder().prefix(rule.prefix()).build();
        }
        return filter.and() != null
                ? filter.and()
                : LifecycleRuleAndOperator.builder()
                        .prefix(filter.prefix())
                        .tags(Stream.ofNullable(filter.tag()).toList())
                        .objectSizeGreaterThan(filter.objectSizeGreaterThan())
                        .objectSizeLessThan(filter.objectSizeLessThan())
                        .build();
    }

    /** The objects, noncurrent versions and delete markers to delete. */
    public List<ObjectCommands.Deletion> deletions(View view, String bucket) {
        var deletions = new ArrayList<ObjectCommands.Deletion>();
        List<ObjectRow> versions = S3State.rows(view, S3State.OBJECTS, bucket).toList();
        int latest = 0;
        for (int i = 0; i < versions.size(); i++) {
            ObjectRow version = versions.get(i);
            latest = version.key().equals(versions.get(latest).key()) ? latest : i;
            boolean only =
                    i + 1 == versions.size() || !versions.get(i + 1).key().equals(version.key());
            boolean expired = i == latest
                    ? isExpired(version, only)
                    : isExpiredNoncurrent(version, versions.get(i - 1).modifiedMillis(), i - latest - 1);
            if (expired) {
                String id = i == latest && version.data() != null ? null : version.versionId();
                deletions.add(new ObjectCommands.Deletion(
                        version.key(),
                        id,
                        ObjectCommands.Precondition.NONE,
                        version.position().sequence()));
            }
        }
        return deletions;
    }

    /** The earliest expiration of an object's current version. */
    public Optional<Due> due(ObjectRow latest) {
        return rules.stream()
                .filter(rule -> rule.matches(latest))
                .flatMap(rule ->
                        dueTime(rule.actions.expiration(), latest)
                                .map(time -> new Due(time, rule.actions.id()))
                                .stream())
                .min(Comparator.comparing(Due::time));
    }

    private static Optional<Instant> dueTime(@Nullable LifecycleExpiration expiration, ObjectRow latest) {
        return Optional.ofNullable(expiration)
                .map(it -> it.days() == null
                        ? it.date()
                        : Instant.ofEpochMilli(dueMillis(latest.modifiedMillis(), it.days())));
    }

    private boolean isExpired(ObjectRow latest, boolean only) {
        boolean marker = latest.data() == null;
        return (!marker || only)
                && rules.stream().anyMatch(rule -> {
                    LifecycleExpiration expiration = rule.actions.expiration();
                    return expiration != null
                            && rule.matches(latest)
                            && (dueTime(expiration, latest)
                                            .filter(time -> time.toEpochMilli() <= nowMillis)
                                            .isPresent()
                                    || (marker && Boolean.TRUE.equals(expiration.expiredObjectDeleteMarker())));
                });
    }

    private boolean isExpiredNoncurrent(ObjectRow version, long sinceMillis, int newerNoncurrent) {
        return rules.stream().anyMatch(rule -> {
            NoncurrentVersionExpiration expiration = rule.actions.noncurrentVersionExpiration();
            return expiration != null
                    && rule.matches(version)
                    && hasPassed(sinceMillis, expiration.noncurrentDays())
                    && newerNoncurrent >= Objects.requireNonNullElse(expiration.newerNoncurrentVersions(), 0);
        });
    }

    /** The incomplete uploads to abort. */
    public List<ObjectKey> uploads(View view, String bucket) {
        return S3State.rows(view, S3State.UPLOADS, bucket)
                .filter(upload -> rules.stream().anyMatch(rule -> {
                    AbortIncompleteMultipartUpload abort = rule.actions.abortIncompleteMultipartUpload();
                    return abort != null
                            && rule.matches(upload.position().key(), Map.of(), 0)
                            && hasPassed(upload.initiatedMillis(), abort.daysAfterInitiation());
                }))
                .map(Upload::position)
                .toList();
    }

    private boolean hasPassed(long sinceMillis, @Nullable Integer days) {
        return days != null && nowMillis >= dueMillis(sinceMillis, days);
    }

    /** S3 rounds up to the next midnight in UTC. */
    private static long dueMillis(long sinceMillis, int days) {
        return (sinceMillis / DAY_MILLIS + days + 1) * DAY_MILLIS;
    }
}
