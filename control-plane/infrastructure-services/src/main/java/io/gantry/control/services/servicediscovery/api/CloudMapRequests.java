package io.gantry.control.services.servicediscovery.api;

import static io.gantry.control.services.servicediscovery.core.CloudMapState.NAMESPACES;
import static io.gantry.control.services.servicediscovery.core.CloudMapState.SERVICES;

import io.gantry.control.aws.ErrorType;
import io.gantry.control.aws.Pages;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.api.ApiResource;
import io.gantry.control.aws.api.Paging;
import io.gantry.control.aws.api.SdkModels;
import io.gantry.control.aws.api.TagRules;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceCommands;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.services.servicediscovery.core.CloudMapIds;
import io.gantry.control.services.servicediscovery.core.CloudMapState.NamespaceRow;
import io.gantry.control.services.servicediscovery.core.CloudMapState.ServiceRow;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.servicediscovery.model.FilterCondition;

/** What the handlers of Cloud Map share. */
final class CloudMapRequests {
    private static final int MAX_KEY_LENGTH = 255;
    private static final int MAX_VALUE_LENGTH = 1_024;
    private static final Pattern DOMAIN = Pattern.compile("(?=.{1,253}$)([\\w-]{1,63}\\.)*[\\w-]{1,63}\\.?");

    static final ErrorType INVALID = new ErrorType("InvalidInput");
    static final Paging PAGING = new Paging(100, INVALID);
    private static final TagRules TAGS = new TagRules("servicediscovery:TagResource", INVALID)
            .tooMany(new ErrorType("TooManyTagsException"))
            .notFound(new ErrorType("ResourceNotFoundException"));
    static final ApiResource<NamespaceRow> NAMESPACE = ApiResource.of(
                    NAMESPACES, "servicediscovery:namespace", "namespace/")
            .namedBy("Id", "NamespaceId", "DnsConfig.NamespaceId")
            .arnKey("servicediscovery:NamespaceArn")
            .tags(TAGS);
    static final ApiResource<ServiceRow> SERVICE = ApiResource.of(SERVICES, "servicediscovery:service", "service/")
            .namedBy("Id", "ServiceId")
            .arnKey("servicediscovery:ServiceArn")
            .tags(TAGS);

    private CloudMapRequests() {}

    static void validateAttributeLengths(Map<String, String> attributes) {
        attributes.forEach((key, value) -> INVALID.unless(
                key.length() <= MAX_KEY_LENGTH && value != null && value.length() <= MAX_VALUE_LENGTH,
                "An attribute needs a key of at most %d and a value of at most %d characters."
                        .formatted(MAX_KEY_LENGTH, MAX_VALUE_LENGTH)));
    }

    static boolean isDomainName(String text) {
        return DOMAIN.matcher(text).matches();
    }

    /** Commits a command, and returns the request's response with the id of its operation. */
    static SdkPojo operation(RequestContext context, SdkPojo request, Command command) {
        String id =
                ((ResourceCommands.Stored) context.commit(command)).resource().id();
        return SdkModels.response(request.getClass(), Map.of("OperationId", id));
    }

    /** The requested page of the rows that pass all filters; {@code valueOf} takes a filter's name. */
    static <M> Pages.Page<Resource<M>> filteredPage(
            SdkPojo request, Stream<Resource<M>> rows, BiFunction<M, String, @Nullable String> valueOf) {
        List<SdkPojo> filters = RequestMembers.structures(request, "Filters");
        BiPredicate<M, SdkPojo> passes =
                (model, filter) -> matches(valueOf.apply(model, RequestMembers.text(filter, "Name")), filter);
        return PAGING.page(request, rows.filter(row -> filters.stream().allMatch(f -> passes.test(row.model(), f))));
    }

    /** Whether a value passes a filter. The values of a BETWEEN filter are numbers. */
    private static boolean matches(@Nullable String value, SdkPojo filter) {
        var condition = FilterCondition.fromValue(RequestMembers.text(filter, "Condition"));
        List<String> values = RequestMembers.texts(filter, "Values");
        if (value == null) {
            return false;
        }
        if (condition == FilterCondition.BETWEEN) {
            INVALID.unless(
                    values.size() == 2
                            && Stream.concat(values.stream(), Stream.of(value))
                                    .allMatch(each -> each.matches("\\d{1,18}")),
                    "BETWEEN needs a date filter with two Unix times.");
            long number = Long.parseLong(value);
            return Long.parseLong(values.getFirst()) <= number && number <= Long.parseLong(values.getLast());
        }
        return condition == FilterCondition.BEGINS_WITH
                ? values.stream().anyMatch(value::startsWith)
                : values.stream().map(CloudMapIds::idOf).anyMatch(value::equals);
    }
}
