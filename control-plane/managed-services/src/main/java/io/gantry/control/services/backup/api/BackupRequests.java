package io.gantry.control.services.backup.api;

import io.gantry.common.model.Arn;
import io.gantry.control.aws.ErrorType;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.api.Paging;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.services.backup.core.AwsBackupState;
import java.time.Instant;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.backup.model.Lifecycle;

/** Validation and paging that the operations share. */
final class BackupRequests {
    static final ErrorType INVALID = new ErrorType("InvalidParameterValueException");
    static final Paging PAGING = new Paging(1_000, INVALID);
    private static final long MAX_DAYS = 36_500;
    private static final long MAX_WINDOW_MINUTES = MAX_DAYS * 24 * 60;
    private static final long MIN_START_WINDOW_MINUTES = 60;
    private static final long MIN_COLD_DAYS = 90;

    private BackupRequests() {}

    /** A key that orders the latest first. */
    static String latestFirst(Instant time, String id) {
        return (Long.MAX_VALUE - time.toEpochMilli()) + id;
    }

    /** Whether a value passes a filter that may be unset. */
    static boolean passes(@Nullable String filter, @Nullable String value) {
        return filter == null || filter.equals(value);
    }

    /** Whether a time is within bounds that may be unset. */
    static boolean between(@Nullable Instant after, @Nullable Instant time, @Nullable Instant before) {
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
    static <M> Resource<M> createOnce(RequestContext context, ResourceType<M> type, Resource<M> row) {
        Resource<M> earlier = context.resources(type).find(row.id());
        return earlier != null ? earlier : context.resources(type).create(row);
    }

    static void validateRole(@Nullable String roleArn) {
        Arn arn = roleArn == null ? null : Arn.parse(roleArn);
        INVALID.unless(
                arn != null && arn.service().equals("iam") && arn.resourceType().equals("role"),
                "IamRoleArn must be the ARN of an IAM role.");
    }

    static void validateWindows(@Nullable Long start, @Nullable Long completion) {
        INVALID.unless(
                start == null || (start >= MIN_START_WINDOW_MINUTES && start <= MAX_WINDOW_MINUTES),
                "The start window must be from 60 minutes to 100 years.");
        INVALID.unless(
                completion == null || (completion > 0 && completion <= MAX_WINDOW_MINUTES),
                "The completion window must be from 1 minute to 100 years.");
    }

    static void validateLifecycle(@Nullable Lifecycle lifecycle) {
        if (lifecycle == null) {
            return;
        }
        long delete = days("DeleteAfterDays", lifecycle.deleteAfterDays());
        long cold = days("MoveToColdStorageAfterDays", lifecycle.moveToColdStorageAfterDays());
        INVALID.unless(
                delete < 0 || cold < 0 || delete >= cold + MIN_COLD_DAYS,
                "DeleteAfterDays cannot be less than 90 days apart from MoveToColdStorageAfterDays.");
    }

    private static long days(String member, @Nullable Long given) {
        long days = given == null ? -1 : given;
        INVALID.unless(
                days == -1 || (days > 0 && days <= MAX_DAYS), member + " must be from 1 to 36500, or -1 for never.");
        return days;
    }
}
