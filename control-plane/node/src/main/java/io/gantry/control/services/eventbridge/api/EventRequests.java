package io.gantry.control.services.eventbridge.api;

import static io.gantry.control.services.eventbridge.core.EventBridgeState.BUSES;
import static io.gantry.control.services.eventbridge.core.EventBridgeState.DEFAULT_BUS;

import io.gantry.common.model.Arn;
import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.Pages;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;

/** What the operations of EventBridge and Scheduler share. */
public final class EventRequests {
    private EventRequests() {}

    public static RuntimeException invalid(String message) {
        return AwsErrors.of("ValidationException", message);
    }

    public static void require(boolean condition, String message) {
        if (!condition) {
            throw invalid(message);
        }
    }

    /** Turns a parser's {@link IllegalArgumentException} into a ValidationException. */
    public static <T> T validated(String prefix, Supplier<T> parse) {
        try {
            return parse.get();
        } catch (IllegalArgumentException e) {
            throw invalid(prefix + e.getMessage());
        }
    }

    /** Cuts a page off rows that are ordered by their keys. */
    public static <T> Pages.Page<T> page(
            Stream<T> rows,
            Function<T, String> key,
            @Nullable Integer limit,
            @Nullable String token,
            List<?> filters) {
        Pages pages = Pages.of(EventRequests::invalid, 100, 100, limit, token, filters);
        String last = pages.last(Function.identity());
        return pages.cut(
                rows.dropWhile(row -> last != null && key.apply(row).compareTo(last) <= 0), key);
    }

    public static String orEmpty(@Nullable String text) {
        return text == null ? "" : text;
    }

    static @Nullable String emptyToNull(@Nullable String text) {
        return text == null || text.isEmpty() ? null : text;
    }

    public static Map<String, String> tags(SdkPojo request) {
        Map<String, String> tags = RequestMembers.tags(request);
        require(
                tags.keySet().stream().noneMatch(key -> key.regionMatches(true, 0, "aws:", 0, 4)),
                "The prefix 'aws:' of tag keys is reserved.");
        return tags;
    }

    public static void rejectKmsKey(@Nullable String key) {
        require(orEmpty(key).isEmpty(), "Encryption with a KMS key is not supported.");
    }

    /** The name of a bus that is given by its name or ARN, or not at all. */
    static String busName(@Nullable String bus) {
        Arn arn = Arn.parse(orEmpty(bus));
        return arn != null
                ? arn.resourceName()
                : Objects.requireNonNullElse(emptyToNull(bus), DEFAULT_BUS);
    }

    /** The same for a bus that must exist. */
    static String existingBus(RequestContext context, @Nullable String bus) {
        String name = busName(bus);
        if (!name.equals(DEFAULT_BUS) && BUSES.find(context.state(), name) == null) {
            throw AwsErrors.of(BUSES.notFound(name));
        }
        return name;
    }

    /** The resource part of a rule's ARN. */
    static String rulePath(String bus, String name) {
        return "rule/" + (bus.equals(DEFAULT_BUS) ? name : bus + '/' + name);
    }
}
