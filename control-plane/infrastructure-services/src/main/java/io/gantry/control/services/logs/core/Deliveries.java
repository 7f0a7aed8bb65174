package io.gantry.control.services.logs.core;

import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.kernel.state.Reply.Rejected;
import io.gantry.control.kernel.state.Schema;
import io.gantry.control.kernel.state.View;
import java.util.List;
import java.util.stream.Stream;
import software.amazon.awssdk.services.cloudwatchlogs.model.Delivery;
import software.amazon.awssdk.services.cloudwatchlogs.model.DeliveryDestination;
import software.amazon.awssdk.services.cloudwatchlogs.model.DeliverySource;

/** The deliveries of other services' logs to log groups. */
public final class Deliveries {
    /** By name; a resource has at most one. */
    public static final ResourceType<DeliverySource> SOURCES = type(
                    "logs.deliverySources", DeliverySource.class, "delivery source")
            .uniqueName(source -> String.join(",", source.resourceArns()))
            .build();

    /** By name. */
    public static final ResourceType<DeliveryDestination> DESTINATIONS = type(
                    "logs.deliveryDestinations", DeliveryDestination.class, "delivery destination")
            .build();

    /** By id; a source and a destination have at most one. */
    public static final ResourceType<Delivery> DELIVERIES = type("logs.deliveries", Delivery.class, "delivery")
            .uniqueName(delivery -> delivery.deliverySourceName() + ' ' + delivery.deliveryDestinationArn())
            .build();

    private static final int MAX_RESOURCES = 1_000;

    private Deliveries() {}

    private static <M> ResourceType.Builder<M> type(String name, Class<M> model, String kind) {
        return ResourceType.of(name, model, _ -> LogsState.notFound(kind))
                .duplicate(_ -> new Rejected("ConflictException", "Such a " + kind + " already exists."))
                .inUse(_ -> new Rejected("ConflictException", "A delivery uses the " + kind + '.'))
                .quota(MAX_RESOURCES, "ServiceQuotaExceededException");
    }

    static void declare(Schema.Builder schema) {
        SOURCES.declare(schema);
        DESTINATIONS.declare(schema);
        DELIVERIES.declare(schema);
    }

    /** The names of the log groups that get a resource's logs. */
    public static List<String> logGroups(View view, String resourceArn) {
        Resource<DeliverySource> source = SOURCES.findByName(view, resourceArn);
        if (source == null) {
            return List.of();
        }
        return DELIVERIES
                .list(view, "")
                .map(Resource::model)
                .filter(delivery -> delivery.deliverySourceName().equals(source.id()))
                .flatMap(delivery ->
                        Stream.ofNullable(DESTINATIONS.find(view, nameIn(delivery.deliveryDestinationArn()))))
                .map(destination -> nameIn(
                        destination.model().deliveryDestinationConfiguration().destinationResourceArn()))
                .distinct()
                .toList();
    }

    /** The name in the ARN of a log group or of a resource of deliveries. */
    public static String nameIn(String arn) {
        String plain = arn.endsWith(":*") ? arn.substring(0, arn.length() - 2) : arn;
        return plain.substring(plain.lastIndexOf(':') + 1);
    }
}
