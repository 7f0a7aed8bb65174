package io.gantry.control.services.route53.api;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.ErrorType;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.api.ApiResource;
import io.gantry.control.aws.api.TagRules;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.route53.core.Route53State;
import io.gantry.control.services.route53.core.ZoneRecords;
import io.gantry.control.services.route53.core.ZoneRow;
import java.time.Instant;
import java.util.Locale;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.route53.model.ChangeInfo;
import software.amazon.awssdk.services.route53.model.ChangeStatus;

/** Reads and writes what the operations of Route 53 have in common. */
final class Route53Requests {
    /** A change is not stored: its id holds its time, in base 36, and a random number. */
    private static final Pattern CHANGE_ID = Pattern.compile("C([0-9A-Z]{1,10})X[0-9A-F]{8}");

    static final ErrorType INVALID = new ErrorType("InvalidInput");
    static final TagRules TAGS = new TagRules("route53:ChangeTagsForResource", INVALID);

    /** Includes the zones of Cloud Map namespaces, which are stored in their own regions. */
    static final ApiResource<ZoneRow> ZONE = new ApiResource<>(
                    "route53:hostedzone",
                    "hostedzone/",
                    (scope, id) ->
                            withId(scope, id).map(ZoneRecords::zone).findFirst().orElse(null),
                    scope -> zones(scope).map(ZoneRecords::zone),
                    id -> AwsErrors.of(Route53State.ZONES.notFound(bareId(id))))
            .namedBy("HostedZoneId", "Id", "ResourceId", "ResourceIds")
            .normalizedBy(Route53Requests::bareId)
            .tags(TAGS)
            .withoutTagConditions()
            .global()
            .arnWithoutAccount();

    private Route53Requests() {}

    /** An id without a prefix such as {@code /hostedzone/}. */
    static String bareId(String id) {
        return id.substring(id.lastIndexOf('/') + 1);
    }

    static Stream<ZoneRecords> zones(Scope scope) {
        return ZoneRecords.ofAccount(scope.root(), scope.region().account()).stream();
    }

    private static Stream<ZoneRecords> withId(Scope scope, String id) {
        Resource<ZoneRow> own = Route53State.ZONES.find(scope.state(), id);
        return own != null
                ? Stream.of(new ZoneRecords(scope.state(), own))
                : zones(scope).filter(zone -> zone.id().equals(id));
    }

    static ZoneRecords zone(RequestContext context, String id) {
        Scope scope = context.scope();
        return withId(scope, ZONE.get(scope, id).id()).findFirst().orElseThrow();
    }

    /** Rejects a change of the zone of a Cloud Map namespace. */
    static void requireUnmanaged(ZoneRecords zone) {
        if (zone.model().namespaceArn() != null) {
            throw AwsErrors.of(
                    403,
                    "AccessDenied",
                    "The resource hostedzone/%s can only be managed through AWS Cloud Map (%s)"
                            .formatted(zone.id(), zone.model().namespaceArn()));
        }
    }

    /** Changes a zone's own row, which must be in the home region. */
    static void update(RequestContext context, String id, UnaryOperator<Resource<ZoneRow>> change) {
        ZoneRecords zone = zone(context, id);
        if (Route53State.ZONES.find(context.state(), zone.id()) == null) {
            requireUnmanaged(zone);
        }
        context.resources(Route53State.ZONES).update(zone.id(), change);
    }

    /** A larger number than the maximum is lowered to it. */
    static int maxItems(@Nullable String text, int max) {
        if (text != null && !text.matches("[1-9][0-9]{0,8}")) {
            throw INVALID.apply("MaxItems must be a positive integer");
        }
        return text == null ? max : Math.min(max, Integer.parseInt(text));
    }

    /** Describes a change that has just been committed. */
    static ChangeInfo committed(RequestContext context, @Nullable String comment) {
        String id = "C%sX%08X"
                .formatted(
                        Long.toString(context.node().clock().nowMillis(), 36).toUpperCase(Locale.ROOT),
                        context.node().random().nextInt());
        return change(id).toBuilder().comment(comment).build();
    }

    static ChangeInfo change(String id) {
        Matcher parts = CHANGE_ID.matcher(bareId(id));
        if (!parts.matches()) {
            throw AwsErrors.of("NoSuchChange", "Could not find resource with ID: " + id);
        }
        return ChangeInfo.builder()
                .id("/change/" + parts.group())
                .status(ChangeStatus.INSYNC)
                .submittedAt(Instant.ofEpochMilli(Long.parseLong(parts.group(1), 36)))
                .build();
    }
}
