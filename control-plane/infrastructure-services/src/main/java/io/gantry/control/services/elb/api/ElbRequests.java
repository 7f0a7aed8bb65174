package io.gantry.control.services.elb.api;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.ErrorType;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.api.ApiResource;
import io.gantry.control.aws.api.Paging;
import io.gantry.control.kernel.resource.Managed;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceCommands;
import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.services.elb.core.ElbCommands;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;

/** The errors, ARNs, paging and writes that all operations share. */
final class ElbRequests {
    static final String SERVICE = "elasticloadbalancing";
    static final ErrorType INVALID = new ErrorType("ValidationError");
    static final Paging PAGING = new Paging(400, INVALID);

    private static final int MAX_ATTEMPTS = 50;
    private static final Pattern NAME = Pattern.compile("(?!-)[A-Za-z0-9-]{1,32}(?<!-)");

    private ElbRequests() {}

    static RuntimeException unsupported(String feature) {
        return INVALID.apply("Gantry does not support " + feature);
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
        INVALID.unless(
                NAME.matcher(name).matches(),
                "The %s name '%s' must have 1 to 32 letters, digits or hyphens, and cannot begin or end with a hyphen"
                        .formatted(noun, name));
    }

    /** The last part of a new ARN. */
    static String newId(RequestContext context) {
        return HexFormat.of().toHexDigits(context.node().random().nextLong());
    }

    /** Returns an ARN that has the form of a type. */
    static String validArn(ApiResource<?> type, String arn) {
        INVALID.unless(type.isArn(arn), "'%s' is not a valid ARN of this type of resource".formatted(arn));
        return arn;
    }

    /** The resources with these ARNs or names; all resources if both lists are empty. */
    static <M> Stream<Resource<M>> select(
            RequestContext context,
            ApiResource<M> resource,
            ResourceType<M> type,
            List<String> arns,
            List<String> names) {
        INVALID.unless(arns.isEmpty() || names.isEmpty(), "Names and ARNs cannot be specified at the same time");
        if (arns.isEmpty() && names.isEmpty()) {
            return context.resources(type).list("").filter(Managed::isVisible);
        }
        return Stream.concat(
                arns.stream().distinct().map(arn -> resource.get(context.scope(), arn)),
                names.stream().distinct().map(name -> byName(context, type, name)))
                .toList()
                .stream();
    }

    private static <M> Resource<M> byName(RequestContext context, ResourceType<M> type, String name) {
        Resource<M> row = type.findByName(context.state(), name);
        if (row == null) {
            throw AwsErrors.of(type.notFound(name));
        }
        return row;
    }

    /**
     * Creates or changes a resource.
     *
     * @param next reads the current resource and derives the new one; runs again after a conflict
     */
    @SuppressWarnings("unchecked") // The reply holds the resource of the command.
    static <M> Resource<M> put(RequestContext context, Supplier<Resource<M>> next) {
        Reply reply = context.earlierReply();
        for (int attempt = 0; attempt < MAX_ATTEMPTS && (reply == null || isConflict(reply)); attempt++) {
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
        return reply instanceof Reply.Rejected rejected && rejected.code().equals(ResourceType.VERSION_CONFLICT);
    }
}
