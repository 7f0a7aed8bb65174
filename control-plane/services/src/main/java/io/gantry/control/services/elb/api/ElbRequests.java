package io.gantry.control.services.elb.api;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.Pages;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceCommands;
import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.services.elb.core.ElbCommands;
import io.gantry.control.services.elb.core.ElbState;
import java.util.Collection;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;

/** The errors, ARNs, paging and writes that all operations share. */
final class ElbRequests {
    static final String SERVICE = "elasticloadbalancing";

    private static final int MAX_ATTEMPTS = 50;
    private static final int MAX_PAGE_SIZE = 400;
    private static final Pattern NAME = Pattern.compile("(?!-)[A-Za-z0-9-]{1,32}(?<!-)");
    private static final Pattern ARN =
            Pattern.compile("arn:[a-z-]+:" + SERVICE + ":[^:]*:[^:]*:([a-z-]+)/.+");
    private static final Map<String, ResourceType<?>> TYPES =
            Map.of(
                    "loadbalancer",
                    ElbState.BALANCERS,
                    "targetgroup",
                    ElbState.GROUPS,
                    "listener",
                    ElbState.LISTENERS,
                    "listener-rule",
                    ElbState.RULES);

    private ElbRequests() {}

    static RuntimeException invalid(String message) {
        return AwsErrors.of("ValidationError", message);
    }

    static void require(boolean valid, String message) {
        if (!valid) {
            throw invalid(message);
        }
    }

    static RuntimeException unsupported(String feature) {
        return invalid("Gantry does not support " + feature);
    }

    /** Rejects a request that sets any of these members. */
    static void rejectMembers(SdkPojo request, String... members) {
        for (String member : members) {
            Object value = RequestMembers.valueOf(request, member);
            if (value != null && !(value instanceof Collection<?> list && list.isEmpty())) {
                throw unsupported(member);
            }
        }
    }

    /** Rejects a member that is set to another value than the supported one. */
    static void requireDefault(String member, @Nullable String value, String supported) {
        if (value != null && !value.equals(supported)) {
            throw unsupported("%s '%s'; it must be '%s'".formatted(member, value, supported));
        }
    }

    static void validateName(String noun, String name) {
        require(
                NAME.matcher(name).matches(),
                "The %s name '%s' must have 1 to 32 letters, digits or hyphens, and cannot begin or end with a hyphen"
                        .formatted(noun, name));
    }

    /** The last part of a new ARN. */
    static String newId(RequestContext context) {
        return HexFormat.of().toHexDigits(context.node().random().nextLong());
    }

    /** The type of the resource that an ARN names; null if it is no ARN of this service. */
    static @Nullable ResourceType<?> typeOf(String arn) {
        var match = ARN.matcher(arn);
        return match.matches() ? TYPES.get(match.group(1)) : null;
    }

    /** Returns an ARN that has the form of a type. */
    static String validArn(ResourceType<?> type, String arn) {
        require(
                type.equals(typeOf(arn)),
                "'%s' is not a valid ARN of this type of resource".formatted(arn));
        return arn;
    }

    static <M> Resource<M> get(RequestContext context, ResourceType<M> type, String arn) {
        return context.resources(type).get(validArn(type, arn));
    }

    /** The resources with these ARNs or names; all resources if both lists are empty. */
    static <M> Stream<Resource<M>> select(
            RequestContext context, ResourceType<M> type, List<String> arns, List<String> names) {
        require(
                arns.isEmpty() || names.isEmpty(),
                "Names and ARNs cannot be specified at the same time");
        if (arns.isEmpty() && names.isEmpty()) {
            return context.resources(type).list("");
        }
        return Stream.concat(
                arns.stream().distinct().map(arn -> get(context, type, arn)),
                names.stream().distinct().map(name -> byName(context, type, name)))
                .toList()
                .stream();
    }

    private static <M> Resource<M> byName(
            RequestContext context, ResourceType<M> type, String name) {
        Resource<M> row = type.findByName(context.state(), name);
        if (row == null) {
            throw AwsErrors.of(type.notFound(name));
        }
        return row;
    }

    /**
     * The page that a request's {@code Marker} and {@code PageSize} select, in the order of the
     * keys.
     */
    static <T> Pages.Page<T> page(SdkPojo request, Stream<T> rows, Function<T, String> key) {
        Pages pages =
                Pages.of(
                        ElbRequests::invalid,
                        MAX_PAGE_SIZE,
                        MAX_PAGE_SIZE,
                        (Integer) RequestMembers.valueOf(request, "pageSize"),
                        RequestMembers.text(request, "marker"),
                        RequestMembers.texts(request, "loadBalancerArn", "listenerArn", "names"));
        String last = pages.last(Function.identity());
        return pages.cut(
                rows.filter(row -> last == null || key.apply(row).compareTo(last) > 0)
                        .sorted(Comparator.comparing(key)),
                key);
    }

    /**
     * Creates or changes a resource.
     *
     * @param next reads the current resource and derives the new one; runs again after a conflict
     */
    @SuppressWarnings("unchecked") // The reply holds the resource of the command.
    static <M> Resource<M> put(RequestContext context, Supplier<Resource<M>> next) {
        require(
                context.state().level() >= 2,
                "Load balancers are available once all nodes have been upgraded");
        Reply reply = context.earlierReply();
        for (int attempt = 0;
                attempt < MAX_ATTEMPTS && (reply == null || isConflict(reply));
                attempt++) {
            reply = context.log().commit(new ElbCommands.Put(next.get()));
        }
        if (reply instanceof ResourceCommands.Stored(var stored)) {
            return (Resource<M>) stored;
        }
        throw reply instanceof Reply.Rejected rejected && !isConflict(rejected)
                ? AwsErrors.of(rejected)
                : AwsErrors.unavailable("The resource could not be written. Please try again.");
    }

    private static boolean isConflict(Reply reply) {
        return reply instanceof Reply.Rejected rejected
                && rejected.code().equals(ResourceType.VERSION_CONFLICT);
    }
}
