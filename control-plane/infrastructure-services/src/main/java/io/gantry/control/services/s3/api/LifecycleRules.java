package io.gantry.control.services.s3.api;

import io.gantry.common.wire.S3Binding;
import io.gantry.common.wire.S3Request;
import io.gantry.control.services.s3.core.Expiry;
import io.gantry.control.services.s3.core.ObjectRow;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.s3.model.DeleteBucketLifecycleRequest;
import software.amazon.awssdk.services.s3.model.GetBucketLifecycleConfigurationRequest;
import software.amazon.awssdk.services.s3.model.GetBucketLifecycleConfigurationResponse;
import software.amazon.awssdk.services.s3.model.LifecycleExpiration;
import software.amazon.awssdk.services.s3.model.LifecycleRule;
import software.amazon.awssdk.services.s3.model.LifecycleRuleFilter;
import software.amazon.awssdk.services.s3.model.PutBucketLifecycleConfigurationRequest;
import software.amazon.awssdk.services.s3.model.PutBucketLifecycleConfigurationResponse;

/** Validates and stores a bucket's lifecycle rules. */
final class LifecycleRules {
    private static final int MAX_RULES = 1_000;
    private static final int MAX_JSON_LENGTH = 256 << 10;

    private LifecycleRules() {}

    static void declare(S3Operations s3) {
        s3.read(GetBucketLifecycleConfigurationRequest.class, LifecycleRules::getLifecycle)
                .action("s3:GetLifecycleConfiguration");
        s3.write(PutBucketLifecycleConfigurationRequest.class, LifecycleRules::put)
                .action("s3:PutLifecycleConfiguration")
                .withoutEffect(
                        "TransitionDefaultMinimumObjectSize",
                        "LifecycleConfiguration.Rules.Transitions",
                        "LifecycleConfiguration.Rules.NoncurrentVersionTransitions");
        s3.writeVoid(DeleteBucketLifecycleRequest.class, (call, _) -> Setting.LIFECYCLE.put(call, null))
                .action("s3:PutLifecycleConfiguration");
    }

    /** Adds x-amz-expiration to the response, if a rule will expire this current version. */
    static void announceExpiration(BucketCall call, ObjectRow latest) {
        Setting.LIFECYCLE
                .of(call.bucket())
                .flatMap(it -> new Expiry(it.rules(), call.node().clock().nowMillis()).due(latest))
                .map(LifecycleRules::expirationHeader)
                .ifPresent(value -> Transfer.current().header("x-amz-expiration", value));
    }

    private static String expirationHeader(Expiry.Due due) {
        return "expiry-date=\"%s\", rule-id=\"%s\""
                .formatted(S3Binding.HTTP_DATE.format(due.time()), S3Request.encode(due.ruleId()));
    }

    private static SdkPojo getLifecycle(BucketCall call, GetBucketLifecycleConfigurationRequest request) {
        return Setting.LIFECYCLE
                .of(call.bucket())
                .orElseThrow(() -> BucketSettings.missing("NoSuchLifecycleConfiguration", "lifecycle configuration"));
    }

    private static PutBucketLifecycleConfigurationResponse put(
            BucketCall call, PutBucketLifecycleConfigurationRequest request) {
        List<LifecycleRule> rules = request.lifecycleConfiguration() == null
                ? List.of()
                : request.lifecycleConfiguration().rules().stream()
                        .map(rule -> rule.id() != null
                                ? rule
                                : rule.toBuilder().id(call.newId()).build())
                        .toList();
        requireWellFormed(
                !rules.isEmpty() && rules.size() <= MAX_RULES, "A lifecycle configuration has 1 to 1000 rules.");
        Errors.requireArgument(
                rules.stream().map(LifecycleRule::id).distinct().count() == rules.size(),
                "Rule ID must be unique. Found same ID for more than one rule");
        rules.forEach(LifecycleRules::validate);
        String minimumSize = Objects.requireNonNullElse(
                request.transitionDefaultMinimumObjectSizeAsString(), "all_storage_classes_128K");
        String json = Setting.LIFECYCLE.encode(GetBucketLifecycleConfigurationResponse.builder()
                .rules(rules)
                .transitionDefaultMinimumObjectSize(minimumSize)
                .build());
        Errors.requireArgument(json.length() <= MAX_JSON_LENGTH, "The lifecycle configuration is larger than 256 KiB.");
        call.configure(Setting.LIFECYCLE.name(), json);
        return PutBucketLifecycleConfigurationResponse.builder()
                .transitionDefaultMinimumObjectSize(minimumSize)
                .build();
    }

    private static void validate(LifecycleRule rule) {
        LifecycleExpiration expiration = rule.expiration();
        Errors.requireArgument(rule.id().length() <= 255, "ID length should not exceed allowed limit of 255");
        Errors.require(
                count(expiration, rule.noncurrentVersionExpiration(), rule.abortIncompleteMultipartUpload()) > 0
                        || rule.hasTransitions()
                        || rule.hasNoncurrentVersionTransitions(),
                "InvalidRequest",
                "At least one action needs to be specified in a rule");
        LifecycleRuleFilter filter = rule.filter();
        requireWellFormed(
                filter == null || countConditions(rule, filter) <= 1,
                "A rule has one Prefix or one condition in its Filter; combine several with And.");
        rule.transitions().forEach(transition -> requireMidnight(transition.date()));
        boolean byTags = !Expiry.filterOf(rule).tags().isEmpty();
        if (expiration != null) {
            boolean markers = Boolean.TRUE.equals(expiration.expiredObjectDeleteMarker());
            requireWellFormed(
                    count(expiration.days(), expiration.date()) + (markers ? 1 : 0) <= 1,
                    "An Expiration has one of Days, Date and ExpiredObjectDeleteMarker.");
            Errors.requireArgument(
                    expiration.days() == null || expiration.days() > 0,
                    "'Days' for Expiration action must be a positive integer");
            requireMidnight(expiration.date());
            Errors.require(
                    !markers || !byTags, "InvalidRequest", "ExpiredObjectDeleteMarker cannot be specified with Tags.");
        }
        if (rule.noncurrentVersionExpiration() != null) {
            requirePositive(rule.noncurrentVersionExpiration().noncurrentDays(), "NoncurrentDays");
        }
        if (rule.abortIncompleteMultipartUpload() != null) {
            requirePositive(rule.abortIncompleteMultipartUpload().daysAfterInitiation(), "DaysAfterInitiation");
            Errors.require(!byTags, "InvalidRequest", "AbortIncompleteMultipartUpload cannot be specified with Tags.");
        }
    }

    private static long countConditions(LifecycleRule rule, LifecycleRuleFilter filter) {
        return count(
                Members.text(rule, "Prefix"),
                filter.prefix(),
                filter.tag(),
                filter.objectSizeGreaterThan(),
                filter.objectSizeLessThan(),
                filter.and());
    }

    private static long count(@Nullable Object... members) {
        return Arrays.stream(members).filter(Objects::nonNull).count();
    }

    private static void requirePositive(@Nullable Integer days, String name) {
        Errors.requireArgument(days != null && days > 0, "'" + name + "' must be a positive integer");
    }

    private static void requireWellFormed(boolean condition, String message) {
        Errors.require(condition, "MalformedXML", message);
    }

    private static void requireMidnight(@Nullable Instant date) {
        Errors.requireArgument(
                date == null || date.equals(date.truncatedTo(ChronoUnit.DAYS)), "'Date' must be at midnight GMT");
    }
}
