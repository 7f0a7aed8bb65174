package io.gantry.control.services.backup.api;

import io.gantry.common.model.Arn;
import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.Pages;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.services.backup.core.AwsBackupState;
import io.gantry.control.services.backup.core.ProtectableResource;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.backup.model.Lifecycle;

/** Validation and paging that the operations share. */
final class BackupRequests {
    private static final int MAX_RESULTS = 1_000;
    private static final long MAX_DAYS = 36_500;
    private static final long MAX_WINDOW_MINUTES = MAX_DAYS * 24 * 60;
    private static final long MIN_START_WINDOW_MINUTES = 60;
    private static final long MIN_COLD_DAYS = 90;
    private static final int MAX_TAG_KEY = 128;
    private static final int MAX_TAG_VALUE = 256;

    private BackupRequests() {}

    static RuntimeException invalid(String message) {
        return AwsErrors.of("InvalidParameterValueException", message);
    }

    static void require(boolean condition, String message) {
        if (!condition) {
            throw invalid(message);
        }
    }

    /** Cuts a page off rows in any order; the page is ordered by their keys. */
    static <T> Pages.Page<T> page(SdkPojo request, Stream<T> rows, Function<T, String> key) {
        List<?> filters =
                request.sdkFields().stream()
                        .filter(field -> !field.memberName().matches("(?i)NextToken|MaxResults"))
                        .map(field -> String.valueOf(field.getValueOrDefault(request)))
                        .toList();
        Pages pages =
                Pages.of(
                        BackupRequests::invalid,
                        MAX_RESULTS,
                        MAX_RESULTS,
                        (Integer) RequestMembers.valueOf(request, "MaxResults"),
                        RequestMembers.text(request, "NextToken"),
                        filters);
        String last = pages.last(Function.identity());
        return pages.cut(
                rows.map(row -> Map.entry(key.apply(row), row))
                        .filter(entry -> last == null || entry.getKey().compareTo(last) > 0)
                        .sorted(Map.Entry.comparingByKey())
                        .map(Map.Entry::getValue),
                key);
    }

    /** A key that orders the latest first. */
    static String latestFirst(Instant time, String id) {
        return (Long.MAX_VALUE - time.toEpochMilli()) + id;
    }

    /** Whether a value passes a filter that may be unset. */
    static boolean passes(@Nullable String filter, @Nullable String value) {
        return filter == null || filter.equals(value);
    }

    /** Whether a time is within bounds that may be unset. */
    static boolean between(
            @Nullable Instant after, @Nullable Instant time, @Nullable Instant before) {
        return (after == null || (time != null && !time.isBefore(after)))
                && (before == null || (time != null && !time.isAfter(before)));
    }

    /** A new id, or the same one again for a client's token with the same parameters. */
    static String id(RequestContext context, @Nullable String token, Object... parameters) {
        return token == null
                ? context.node().ids().uuid().toString()
                : AwsBackupState.derivedId(context.region(), token, Arrays.asList(parameters));
    }

    /** Stores a resource, unless an earlier request with the same {@link #id} has. */
    static <M> Resource<M> createOnce(
            RequestContext context, ResourceType<M> type, Resource<M> row) {
        Resource<M> earlier = context.resources(type).find(row.id());
        return earlier != null ? earlier : context.resources(type).create(row);
    }

    static Map<String, String> tags(Map<String, String> tags) {
        require(
                tags.size() <= ProtectableResource.MAX_TAGS,
                "A resource can have at most 50 tags.");
        tags.forEach(
                (key, value) -> {
                    require(
                            !key.isEmpty()
                                    && key.length() <= MAX_TAG_KEY
                                    && value != null
                                    && value.length() <= MAX_TAG_VALUE,
                            "A tag needs a key of 1 to 128 characters and a value of at most 256.");
                    require(
                            !key.regionMatches(true, 0, "aws:", 0, 4),
                            "The prefix 'aws:' of tag keys is reserved.");
                });
        return tags;
    }

    static void validateRole(@Nullable String roleArn) {
        Arn arn = roleArn == null ? null : Arn.parse(roleArn);
        require(
                arn != null && arn.service().equals("iam") && arn.resourceType().equals("role"),
                "IamRoleArn must be the ARN of an IAM role.");
    }

    static void validateWindows(@Nullable Long start, @Nullable Long completion) {
        require(
                start == null || (start >= MIN_START_WINDOW_MINUTES && start <= MAX_WINDOW_MINUTES),
                "The start window must be from 60 minutes to 100 years.");
        require(
                completion == null || (completion > 0 && completion <= MAX_WINDOW_MINUTES),
                "The completion window must be from 1 minute to 100 years.");
    }

    static void validateLifecycle(@Nullable Lifecycle lifecycle) {
        if (lifecycle == null) {
            return;
        }
        long delete = days("DeleteAfterDays", lifecycle.deleteAfterDays());
        long cold = days("MoveToColdStorageAfterDays", lifecycle.moveToColdStorageAfterDays());
        require(
                delete < 0 || cold < 0 || delete >= cold + MIN_COLD_DAYS,
                "DeleteAfterDays cannot be less than 90 days apart from MoveToColdStorageAfterDays.");
    }

    private static long days(String member, @Nullable Long given) {
        long days = given == null ? -1 : given;
        require(
                days == -1 || (days > 0 && days <= MAX_DAYS),
                member + " must be from 1 to 36500, or -1 for never.");
        return days;
    }
}
