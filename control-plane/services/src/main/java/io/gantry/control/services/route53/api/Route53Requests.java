package io.gantry.control.services.route53.api;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.route53.core.Route53State;
import io.gantry.control.services.route53.core.ZoneRecords;
import io.gantry.control.services.route53.core.ZoneRow;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.services.route53.model.ChangeInfo;
import software.amazon.awssdk.services.route53.model.ChangeStatus;

/** Reads and writes what the operations of Route 53 have in common. */
final class Route53Requests {
    /** A change is not stored: its id holds its time, in base 36, and a random number. */
    private static final Pattern CHANGE_ID = Pattern.compile("C([0-9A-Z]{1,10})X[0-9A-F]{8}");

    private Route53Requests() {}

    static AwsServiceException invalid(String message) {
        return AwsErrors.of("InvalidInput", message);
    }

    /** An id without a prefix such as {@code /hostedzone/}. */
    static String bareId(String id) {
        return id.substring(id.lastIndexOf('/') + 1);
    }

    /** The installation's state, after a read barrier. */
    static State root(RequestContext context) {
        var _ = context.state();
        return context.node().replica().state();
    }

    static List<ZoneRecords> zones(RequestContext context) {
        return ZoneRecords.ofAccount(root(context), context.region().account());
    }

    static ZoneRecords zone(RequestContext context, String id) {
        State state = context.state();
        Resource<ZoneRow> own = Route53State.ZONES.find(state, bareId(id));
        return own != null
                ? new ZoneRecords(state, own)
                : zones(context).stream()
                        .filter(zone -> zone.id().equals(bareId(id)))
                        .findFirst()
                        .orElseThrow(() -> AwsErrors.of(Route53State.ZONES.notFound(bareId(id))));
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
            throw invalid("MaxItems must be a positive integer");
        }
        return text == null ? max : Math.min(max, Integer.parseInt(text));
    }

    /** Describes a change that has just been committed. */
    static ChangeInfo committed(RequestContext context, @Nullable String comment) {
        String id =
                "C%sX%08X"
                        .formatted(
                                Long.toString(context.node().clock().nowMillis(), 36)
                                        .toUpperCase(Locale.ROOT),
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
