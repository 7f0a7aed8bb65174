package io.gantry.control.services.logs.api;

import static io.gantry.control.services.logs.core.Deliveries.DELIVERIES;
import static io.gantry.control.services.logs.core.Deliveries.DESTINATIONS;
import static io.gantry.control.services.logs.core.Deliveries.SOURCES;

import io.gantry.common.check.Check;
import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.Operations;
import io.gantry.control.aws.Pages;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.services.logs.core.Deliveries;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.cloudwatchlogs.model.CreateDeliveryRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.CreateDeliveryResponse;
import software.amazon.awssdk.services.cloudwatchlogs.model.DeleteDeliveryDestinationRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.DeleteDeliveryDestinationResponse;
import software.amazon.awssdk.services.cloudwatchlogs.model.DeleteDeliveryRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.DeleteDeliveryResponse;
import software.amazon.awssdk.services.cloudwatchlogs.model.DeleteDeliverySourceRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.DeleteDeliverySourceResponse;
import software.amazon.awssdk.services.cloudwatchlogs.model.Delivery;
import software.amazon.awssdk.services.cloudwatchlogs.model.DeliveryDestination;
import software.amazon.awssdk.services.cloudwatchlogs.model.DeliveryDestinationConfiguration;
import software.amazon.awssdk.services.cloudwatchlogs.model.DeliveryDestinationType;
import software.amazon.awssdk.services.cloudwatchlogs.model.DeliverySource;
import software.amazon.awssdk.services.cloudwatchlogs.model.DescribeDeliveriesRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.DescribeDeliveriesResponse;
import software.amazon.awssdk.services.cloudwatchlogs.model.DescribeDeliveryDestinationsRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.DescribeDeliveryDestinationsResponse;
import software.amazon.awssdk.services.cloudwatchlogs.model.DescribeDeliverySourcesRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.DescribeDeliverySourcesResponse;
import software.amazon.awssdk.services.cloudwatchlogs.model.GetDeliveryDestinationRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.GetDeliveryDestinationResponse;
import software.amazon.awssdk.services.cloudwatchlogs.model.GetDeliveryRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.GetDeliveryResponse;
import software.amazon.awssdk.services.cloudwatchlogs.model.GetDeliverySourceRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.GetDeliverySourceResponse;
import software.amazon.awssdk.services.cloudwatchlogs.model.OutputFormat;
import software.amazon.awssdk.services.cloudwatchlogs.model.PutDeliveryDestinationRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.PutDeliveryDestinationResponse;
import software.amazon.awssdk.services.cloudwatchlogs.model.PutDeliverySourceRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.PutDeliverySourceResponse;

/** Serves deliveries, by which an application load balancer's access logs reach a log group. */
public final class LogDeliveries {
    static final String SOURCE = "delivery-source:";
    static final String DESTINATION = "delivery-destination:";
    static final String DELIVERY = "delivery:";

    /** The types by the beginning of their ARNs' resource part. */
    private static final Map<String, ResourceType<?>> TYPES =
            Map.of(SOURCE, SOURCES, DESTINATION, DESTINATIONS, DELIVERY, DELIVERIES);

    private static final String LOG_TYPE = "ALB_ACCESS_LOGS";

    private LogDeliveries() {}

    public static void serve(Operations operations) {
        operations
                .writes(PutDeliverySourceRequest.class, LogDeliveries::putSource)
                .writes(PutDeliveryDestinationRequest.class, LogDeliveries::putDestination)
                .writes(CreateDeliveryRequest.class, LogDeliveries::create)
                .reads(
                        GetDeliverySourceRequest.class,
                        (context, request) ->
                                GetDeliverySourceResponse.builder()
                                        .deliverySource(
                                                source(
                                                        context.resources(SOURCES)
                                                                .get(request.name())))
                                        .build())
                .reads(
                        GetDeliveryDestinationRequest.class,
                        (context, request) ->
                                GetDeliveryDestinationResponse.builder()
                                        .deliveryDestination(
                                                destination(
                                                        context.resources(DESTINATIONS)
                                                                .get(request.name())))
                                        .build())
                .reads(
                        GetDeliveryRequest.class,
                        (context, request) ->
                                GetDeliveryResponse.builder()
                                        .delivery(
                                                delivery(
                                                        context.resources(DELIVERIES)
                                                                .get(request.id())))
                                        .build())
                .reads(
                        DescribeDeliverySourcesRequest.class,
                        (context, request) -> {
                            var page = page(context, SOURCES, request.limit(), request.nextToken());
                            return DescribeDeliverySourcesResponse.builder()
                                    .deliverySources(
                                            page.rows().stream()
                                                    .map(LogDeliveries::source)
                                                    .toList())
                                    .nextToken(page.nextToken())
                                    .build();
                        })
                .reads(
                        DescribeDeliveryDestinationsRequest.class,
                        (context, request) -> {
                            var page =
                                    page(
                                            context,
                                            DESTINATIONS,
                                            request.limit(),
                                            request.nextToken());
                            return DescribeDeliveryDestinationsResponse.builder()
                                    .deliveryDestinations(
                                            page.rows().stream()
                                                    .map(LogDeliveries::destination)
                                                    .toList())
                                    .nextToken(page.nextToken())
                                    .build();
                        })
                .reads(
                        DescribeDeliveriesRequest.class,
                        (context, request) -> {
                            var page =
                                    page(context, DELIVERIES, request.limit(), request.nextToken());
                            return DescribeDeliveriesResponse.builder()
                                    .deliveries(
                                            page.rows().stream()
                                                    .map(LogDeliveries::delivery)
                                                    .toList())
                                    .nextToken(page.nextToken())
                                    .build();
                        })
                .writes(
                        DeleteDeliverySourceRequest.class,
                        (context, request) -> {
                            context.resources(SOURCES).delete(request.name());
                            return DeleteDeliverySourceResponse.builder().build();
                        })
                .writes(
                        DeleteDeliveryDestinationRequest.class,
                        (context, request) -> {
                            context.resources(DESTINATIONS).delete(request.name());
                            return DeleteDeliveryDestinationResponse.builder().build();
                        })
                .writes(
                        DeleteDeliveryRequest.class,
                        (context, request) -> {
                            context.resources(DELIVERIES).delete(request.id());
                            return DeleteDeliveryResponse.builder().build();
                        });
    }

    /** The type that an ARN with this prefix of service, region and account names; else null. */
    static @Nullable ResourceType<?> typeOf(String prefix, String arn) {
        return arn.startsWith(prefix)
                ? TYPES.get(arn.substring(prefix.length(), arn.lastIndexOf(':') + 1))
                : null;
    }

    private static PutDeliverySourceResponse putSource(
            RequestContext context, PutDeliverySourceRequest request) {
        require(
                request.resourceArn()
                                .startsWith(
                                        context.arn("elasticloadbalancing", "loadbalancer/app/"))
                        && request.logType().equals(LOG_TYPE),
                "The source must be an application load balancer of this account and region, with the logType "
                        + LOG_TYPE
                        + '.');
        // Workers write the logs with their own keys.
        require(
                context.region()
                        .account()
                        .equals(
                                Check.present(context.node().replica().state().realm(), "realm")
                                        .account()),
                "Only the installation's home account can have access logs.");
        require(
                request.deliverySourceConfiguration().isEmpty(),
                "deliverySourceConfiguration is not supported.");
        var source =
                DeliverySource.builder()
                        .name(request.name())
                        .arn(context.arn("logs", SOURCE + request.name()))
                        .resourceArns(request.resourceArn())
                        .service("elasticloadbalancing")
                        .logType(LOG_TYPE)
                        .build();
        return PutDeliverySourceResponse.builder()
                .deliverySource(
                        source(put(context, SOURCES, request.name(), source, request.tags())))
                .build();
    }

    private static PutDeliveryDestinationResponse putDestination(
            RequestContext context, PutDeliveryDestinationRequest request) {
        DeliveryDestinationConfiguration target = request.deliveryDestinationConfiguration();
        require(
                target != null
                        && (request.deliveryDestinationType() == null
                                || request.deliveryDestinationType()
                                        == DeliveryDestinationType.CWL),
                "The destination must be a log group.");
        String arn = Objects.requireNonNull(target).destinationResourceArn();
        require(
                arn.startsWith(context.arn("logs", "log-group:")),
                "The destination must be a log group of this account and region.");
        LogRequests.group(context, null, arn);
        require(
                request.outputFormat() == null || request.outputFormat() == OutputFormat.PLAIN,
                "outputFormat must be plain.");
        var destination =
                DeliveryDestination.builder()
                        .name(request.name())
                        .arn(context.arn("logs", DESTINATION + request.name()))
                        .deliveryDestinationType(DeliveryDestinationType.CWL)
                        .outputFormat(request.outputFormat())
                        .deliveryDestinationConfiguration(target)
                        .build();
        return PutDeliveryDestinationResponse.builder()
                .deliveryDestination(
                        destination(
                                put(
                                        context,
                                        DESTINATIONS,
                                        request.name(),
                                        destination,
                                        request.tags())))
                .build();
    }

    private static CreateDeliveryResponse create(
            RequestContext context, CreateDeliveryRequest request) {
        require(
                request.recordFields().isEmpty()
                        && request.s3DeliveryConfiguration() == null
                        && (request.fieldDelimiter() == null
                                || request.fieldDelimiter().equals(" ")),
                "Lines have all fields, delimited by spaces: recordFields, s3DeliveryConfiguration and other delimiters are not supported.");
        String destination = Deliveries.nameIn(request.deliveryDestinationArn());
        require(
                request.deliveryDestinationArn()
                        .equals(context.arn("logs", DESTINATION + destination)),
                "deliveryDestinationArn must name a delivery destination of this account and region.");
        context.resources(SOURCES).get(request.deliverySourceName());
        context.resources(DESTINATIONS).get(destination);
        String id = HexFormat.of().toHexDigits(context.node().random().nextLong());
        var delivery =
                Delivery.builder()
                        .id(id)
                        .arn(context.arn("logs", DELIVERY + id))
                        .deliverySourceName(request.deliverySourceName())
                        .deliveryDestinationArn(request.deliveryDestinationArn())
                        .deliveryDestinationType(DeliveryDestinationType.CWL)
                        .fieldDelimiter(request.fieldDelimiter())
                        .build();
        var stored =
                context.resources(DELIVERIES)
                        .create(
                                Resource.of(id, delivery)
                                        .withTags(LogTags.validate(request.tags()))
                                        .withReferences(
                                                List.of(
                                                        SOURCES.reference(
                                                                request.deliverySourceName()),
                                                        DESTINATIONS.reference(destination))));
        return CreateDeliveryResponse.builder().delivery(delivery(stored)).build();
    }

    private static <M> Resource<M> put(
            RequestContext context,
            ResourceType<M> type,
            String name,
            M model,
            Map<String, String> tags) {
        var resources = context.resources(type);
        return resources.put(
                () -> {
                    Resource<M> old = resources.find(name);
                    return (old == null ? Resource.of(name, model) : old.withModel(model))
                            .plusTags(LogTags.validate(tags));
                });
    }

    private static <M> Pages.Page<Resource<M>> page(
            RequestContext context,
            ResourceType<M> type,
            @Nullable Integer limit,
            @Nullable String token) {
        var pages = LogRequests.pages(limit, token);
        String last = pages.last(id -> id);
        return pages.cut(
                context.resources(type)
                        .list("")
                        .filter(row -> last == null || row.id().compareTo(last) > 0),
                Resource::id);
    }

    private static DeliverySource source(Resource<DeliverySource> row) {
        return row.model().copy(model -> model.tags(row.tags()));
    }

    private static DeliveryDestination destination(Resource<DeliveryDestination> row) {
        return row.model().copy(model -> model.tags(row.tags()));
    }

    private static Delivery delivery(Resource<Delivery> row) {
        return row.model().copy(model -> model.tags(row.tags()));
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw AwsErrors.of("ValidationException", message);
        }
    }
}
