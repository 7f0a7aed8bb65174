package io.gantry.control.services.route53.core;

import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.kernel.state.FeatureLevel;
import io.gantry.control.kernel.state.Reply.Rejected;
import io.gantry.control.kernel.state.Schema;
import java.util.Locale;

/**
 * Declares the state of Route 53. It is a global service, so an account's rows are in the home region. Only the zone of
 * a Cloud Map namespace is stored in the region of the namespace.
 */
public final class Route53State {
    /** Hosted zones by id, such as {@code Z0123456789ABCDEFGHIJ}. */
    public static final ResourceType<ZoneRow> ZONES = ResourceType.of(
                    "route53.zones",
                    ZoneRow.class,
                    id -> new Rejected("NoSuchHostedZone", "No hosted zone found with ID: " + id))
            .uniqueName(ZoneRow::callerReference)
            .duplicate(_ -> new Rejected(
                    "HostedZoneAlreadyExists",
                    "A hosted zone has already been created with the specified caller reference."))
            .quota(500, "TooManyHostedZones")
            .tooManyTags("InvalidInput")
            .build();

    private Route53State() {}

    public static void declare(Schema.Builder schema) {
        ZONES.declare(schema);
        ServiceName.TYPE.declare(schema);
        schema.tables(Records.TABLE, Records.USAGE)
                .command("route53.changeRecords", FeatureLevel.V2, ChangeRecords.class, ChangeRecords::apply)
                .command("route53.deleteZone", FeatureLevel.V2, DeleteZone.class, DeleteZone::apply);
    }

    /** The id of a zone, from at least 20 random letters or digits. */
    public static String zoneId(String random) {
        return 'Z' + random.substring(0, 20).toUpperCase(Locale.ROOT);
    }
}
