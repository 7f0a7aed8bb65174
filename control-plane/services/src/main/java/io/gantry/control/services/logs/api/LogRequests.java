package io.gantry.control.services.logs.api;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.Pages;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.kernel.state.View;
import io.gantry.control.services.logs.core.LogStream;
import io.gantry.control.services.logs.core.LogTransitions;
import io.gantry.control.services.logs.core.LogsState;
import io.gantry.control.services.logs.pattern.FilterPattern;
import java.io.IOException;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsServiceException;

/** Validates the members that several operations share. */
final class LogRequests {
    private static final int MAX_PAGE = 50;

    private LogRequests() {}

    static AwsServiceException invalid(String message) {
        return AwsErrors.of("InvalidParameterException", message);
    }

    static AwsServiceException unavailable(IOException failure) {
        return AwsErrors.of(
                503,
                LogTransitions.UNAVAILABLE,
                "The object store failed: " + failure.getMessage());
    }

    static void rejectIfSet(@Nullable Object value, String member) {
        if (value != null) {
            throw invalid(member + " is not supported by this version of Gantry.");
        }
    }

    /** The name of the existing group that a request gives by name or by identifier. */
    static String group(
            RequestContext context, @Nullable String name, @Nullable String identifier) {
        if ((name == null) == (identifier == null)) {
            throw invalid("Specify exactly one of logGroupName and logGroupIdentifier.");
        }
        return context.resources(LogsState.GROUPS)
                .get(groupName(context, Objects.requireNonNullElse(name, identifier)))
                .id();
    }

    /** The name in a group's name or ARN. An ARN of another account or region finds nothing. */
    static String groupName(RequestContext context, String identifier) {
        return groupName(context.arn("logs", "log-group:"), identifier);
    }

    static String groupName(String prefix, String identifier) {
        return identifier.startsWith(prefix)
                ? identifier.substring(prefix.length()).replaceFirst(":\\*$", "")
                : identifier;
    }

    static LogStream stream(View view, String group, String name) {
        LogStream stream = view.get(LogsState.STREAMS, LogStream.key(group, name));
        if (stream == null) {
            throw AwsErrors.of(LogsState.streamNotFound(view, group));
        }
        return stream;
    }

    static Predicate<String> pattern(@Nullable String pattern) {
        try {
            return FilterPattern.parse(orEmpty(pattern));
        } catch (IllegalArgumentException malformed) {
            throw invalid(String.valueOf(malformed.getMessage()));
        }
    }

    static Pages pages(
            @Nullable Integer limit, @Nullable String token, @Nullable Object... filters) {
        return Pages.of(
                LogRequests::invalid, MAX_PAGE, MAX_PAGE, limit, token, Arrays.asList(filters));
    }

    static String orEmpty(@Nullable String text) {
        return text == null ? "" : text;
    }
}
