package io.gantry.control.services.servicediscovery.api;

import static io.gantry.control.services.servicediscovery.core.CloudMapState.NAMESPACES;
import static io.gantry.control.services.servicediscovery.core.CloudMapState.SERVICES;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.Pages;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceCommands;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.services.servicediscovery.core.CloudMapIds;
import io.gantry.control.services.servicediscovery.core.CloudMapState.NamespaceRow;
import io.gantry.control.services.servicediscovery.core.CloudMapState.ServiceRow;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.servicediscovery.model.FilterCondition;

/** What the handlers of Cloud Map share. */
final class CloudMapRequests {
    private static final int MAX_PAGE_SIZE = 100;
    private static final int MAX_KEY_LENGTH = 255;
    private static final int MAX_VALUE_LENGTH = 1_024;
    private static final Pattern DOMAIN =
            Pattern.compile("(?=.{1,253}$)([\\w-]{1,63}\\.)*[\\w-]{1,63}\\.?");

    private CloudMapRequests() {}

    static AwsServiceException invalid(String message) {
        return AwsErrors.of("InvalidInput", message);
    }

    static void require(boolean condition, String message) {
        if (!condition) {
            throw invalid(message);
        }
    }

    static void validateAttributeLengths(Map<String, String> attributes) {
        attributes.forEach(
                (key, value) ->
                        require(
                                key.length() <= MAX_KEY_LENGTH
                                        && value != null
                                        && value.length() <= MAX_VALUE_LENGTH,
                                "An attribute needs a key of at most %d and a value of at most %d characters."
                                        .formatted(MAX_KEY_LENGTH, MAX_VALUE_LENGTH)));
    }

    static boolean isDomainName(String text) {
        return DOMAIN.matcher(text).matches();
    }

    static Resource<NamespaceRow> namespace(RequestContext context, String idOrArn) {
        return context.resources(NAMESPACES).get(CloudMapIds.idOf(idOrArn));
    }

    static Resource<ServiceRow> service(RequestContext context, String idOrArn) {
        return context.resources(SERVICES).get(CloudMapIds.idOf(idOrArn));
    }

    /** Commits a command and returns the id of its operation. */
    static String operation(RequestContext context, Command command) {
        return ((ResourceCommands.Stored) context.commit(command)).resource().id();
    }

    /** The page that a request asks for, of rows that are sorted by id. */
    static <T> Pages.Page<T> page(
            SdkPojo request, List<?> filters, Stream<T> rows, Function<T, String> id) {
        Pages pages =
                Pages.of(
                        CloudMapRequests::invalid,
                        MAX_PAGE_SIZE,
                        MAX_PAGE_SIZE,
                        (Integer) RequestMembers.valueOf(request, "maxResults"),
                        RequestMembers.text(request, "nextToken"),
                        filters);
        String last = pages.last(Function.identity());
        return pages.cut(rows.filter(row -> last == null || id.apply(row).compareTo(last) > 0), id);
    }

    /** Whether a value passes a filter. The values of a BETWEEN filter are numbers. */
    static boolean matches(
            @Nullable String value, @Nullable FilterCondition condition, List<String> values) {
        if (value == null) {
            return false;
        }
        if (condition == FilterCondition.BETWEEN) {
            require(
                    values.size() == 2
                            && Stream.concat(values.stream(), Stream.of(value))
                                    .allMatch(each -> each.matches("\\d{1,18}")),
                    "BETWEEN needs a date filter with two Unix times.");
            long number = Long.parseLong(value);
            return Long.parseLong(values.getFirst()) <= number
                    && number <= Long.parseLong(values.getLast());
        }
        return condition == FilterCondition.BEGINS_WITH
                ? values.stream().anyMatch(value::startsWith)
                : values.stream().map(CloudMapIds::idOf).anyMatch(value::equals);
    }
}
