package io.gantry.control.services.logs.api;

import static io.gantry.control.aws.ErrorType.VALIDATION;
import static io.gantry.control.services.logs.api.LogRequests.GROUP;
import static io.gantry.control.services.logs.api.LogRequests.PAGING;
import static io.gantry.control.services.logs.api.LogRequests.TAGS;
import static io.gantry.control.services.logs.core.Deliveries.DELIVERIES;
import static io.gantry.control.services.logs.core.Deliveries.DESTINATIONS;
import static io.gantry.control.services.logs.core.Deliveries.SOURCES;

import io.gantry.common.check.Check;
import io.gantry.control.aws.Pages;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.api.ApiResource;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.aws.policy.ServicePrincipal;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.services.logs.core.Deliveries;
import io.gantry.control.services.logs.core.LogsState;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.cloudwatchlogs.model.CreateDeliveryRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.CreateDeliveryResponse;
import software.amazon.awssdk.services.cloudwatchlogs.model.DeleteDeliveryDestinationRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.DeleteDeliveryRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.DeleteDeliverySourceRequest;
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
    static final ApiResource<DeliverySource> SOURCE = ApiResource.of(
                    SOURCES, "logs:delivery-source", "delivery-source:")
            .namedBy("name")
            .tags(TAGS);
    static final ApiResource<DeliveryDestination> DESTINATION = ApiResource.of(
                    DESTINATIONS, "logs:delivery-destination", "delivery-destination:")
            .namedBy("name")
            .tags(TAGS);
    static final ApiResource<Delivery> DELIVERY = ApiResource.of(DELIVERIES, "logs:delivery", "delivery:")
            .namedBy("id")
            .tags(TAGS);

    private static final String LOG_TYPE = "ALB_ACCESS_LOGS";

    private LogDeliveries() {}

    public static void declare(ServiceApi service) {
        service.write(PutDeliverySourceRequest.class, LogDeliveries::putSource)
                .creates(SOURCE)
                .alsoNeeds((_, request) -> List.of(vendedDelivery(request)))
                .restricts("resourceArn", "an application load balancer")
                .restricts("logType", LOG_TYPE)
                .rejectsInHandler("deliverySourceConfiguration");
        service.write(PutDeliveryDestinationRequest.class, LogDeliveries::putDestination)
                .creates(DESTINATION)
                .alsoNeeds(LogDeliveries::redirection)
                .restricts("deliveryDestinationConfiguration", "a log group")
                .restricts("deliveryDestinationType", "CWL")
                .restricts("outputFormat", "plain")
                .withoutEffect("roleArn");
        service.write(CreateDeliveryRequest.class, LogDeliveries::create)
                .creates(DELIVERY)
                .on(SOURCE, "deliverySourceName")
                .on(DESTINATION, "deliveryDestinationArn")
                .alsoNeeds(LogDeliveries::newDelivery)
                .restricts("fieldDelimiter", "a space")
                .rejectsInHandler("recordFields", "s3DeliveryConfiguration");
        service.read(GetDeliverySourceRequest.class, LogDeliveries::getSource).on(SOURCE);
        service.writeVoid(DeleteDeliverySourceRequest.class, SOURCE::delete).on(SOURCE);
        service.read(DescribeDeliverySourcesRequest.class, LogDeliveries::listSources);
        service.read(GetDeliveryDestinationRequest.class, LogDeliveries::getDestination)
                .on(DESTINATION);
        service.writeVoid(DeleteDeliveryDestinationRequest.class, DESTINATION::delete)
                .on(DESTINATION);
        service.read(DescribeDeliveryDestinationsRequest.class, LogDeliveries::listDestinations);
        service.read(GetDeliveryRequest.class, LogDeliveries::getDelivery).on(DELIVERY);
        service.writeVoid(DeleteDeliveryRequest.class, DELIVERY::delete).on(DELIVERY);
        service.read(DescribeDeliveriesRequest.class, LogDeliveries::listDeliveries);
    }

    private static Permission vendedDelivery(SdkPojo request) {
        return Permission.of(
                "elasticloadbalancing:AllowVendedLogDeliveryForResource", RequestMembers.text(request, "resourceArn"));
    }

    private static List<Permission> newDelivery(Scope scope, SdkPojo request) {
        var row = DESTINATION.find(scope, RequestMembers.text(request, "deliveryDestinationArn"));
        return row == null ? List.of() : writingTo(scope, groupOf(row.model()));
    }

    /** Changing the log group of a destination redirects its deliveries. */
    private static List<Permission> redirection(Scope scope, SdkPojo request) {
        var row = DESTINATION.find(scope, RequestMembers.text(request, "name"));
        return row == null || groupOf(row.model()).equals(groupOf(request))
                ? List.of()
                : writingTo(scope, groupOf(request));
    }

    private static String groupOf(SdkPojo destination) {
        return RequestMembers.text(destination, "deliveryDestinationConfiguration.destinationResourceArn");
    }

    /** A resource policy must allow the delivery, or the caller be allowed to write one. */
    private static List<Permission> writingTo(Scope scope, String groupArn) {
        Permission putPolicy = GROUP.permission(scope.withAction("logs:PutResourcePolicy"), groupArn);
        var service = new ServicePrincipal(
                "delivery.logs.amazonaws.com",
                scope.arn("logs", "*"),
                scope.region().account());
        String streams = putPolicy.resource().replaceFirst(":\\*$", "") + ":log-stream:*";
        return service.isAllowed(LogsState.policies(scope.state()), Permission.of("logs:PutLogEvents", streams))
                ? List.of()
                : List.of(putPolicy);
    }

    private static SdkPojo getSource(RequestContext context, SdkPojo request) {
        return GetDeliverySourceResponse.builder()
                .deliverySource(source(SOURCE.get(context, request)))
                .build();
    }

    /** The rows whose value is in a member of the request; all if that is empty. */
    private static <M> Pages.Page<Resource<M>> page(
            SdkPojo request, Stream<Resource<M>> rows, String member, Function<M, String> value) {
        Set<String> wanted = Set.copyOf(RequestMembers.texts(request, member));
        return PAGING.page(request, rows.filter(row -> wanted.isEmpty() || wanted.contains(value.apply(row.model()))));
    }

    private static SdkPojo listSources(RequestContext context, SdkPojo request) {
        var page = page(
                request,
                SOURCE.list(context.scope()),
                "resourceArns",
                it -> it.resourceArns().getFirst());
        return DescribeDeliverySourcesResponse.builder()
                .deliverySources(page.map(LogDeliveries::source))
                .nextToken(page.nextToken())
                .build();
    }

    private static SdkPojo getDestination(RequestContext context, SdkPojo request) {
        return GetDeliveryDestinationResponse.builder()
                .deliveryDestination(destination(DESTINATION.get(context, request)))
                .build();
    }

    private static SdkPojo listDestinations(RequestContext context, SdkPojo request) {
        var page = page(request, DESTINATION.list(context.scope()), "names", DeliveryDestination::name);
        return DescribeDeliveryDestinationsResponse.builder()
                .deliveryDestinations(page.map(LogDeliveries::destination))
                .nextToken(page.nextToken())
                .build();
    }

    private static SdkPojo getDelivery(RequestContext context, SdkPojo request) {
        return GetDeliveryResponse.builder()
                .delivery(delivery(DELIVERY.get(context, request)))
                .build();
    }

    private static SdkPojo listDeliveries(RequestContext context, SdkPojo request) {
        var page = page(request, DELIVERY.list(context.scope()), "deliverySourceNames", Delivery::deliverySourceName);
        return DescribeDeliveriesResponse.builder()
                .deliveries(page.map(LogDeliveries::delivery))
                .nextToken(page.nextToken())
                .build();
    }

    private static SdkPojo putSource(RequestContext context, PutDeliverySourceRequest request) {
        VALIDATION.unless(
                request.resourceArn().startsWith(context.arn("elasticloadbalancing", "loadbalancer/app/"))
                        && request.logType().equals(LOG_TYPE),
                "The source must be an application load balancer of this account and region, with the logType "
                        + LOG_TYPE
                        + '.');
        // Workers write the logs with their own keys.
        VALIDATION.unless(
                context.region()
                        .account()
                        .equals(Check.present(context.node().replica().state().realm(), "realm")
                                .account()),
                "Only the installation's home account can have access logs.");

        VALIDATION.unless(
                request.deliverySourceConfiguration().isEmpty(), "deliverySourceConfiguration is not supported.");
        var source = DeliverySource.builder()
                .name(request.name())
                .arn(SOURCE.arn(context.region(), request.name()))
                .resourceArns(request.resourceArn())
                .service("elasticloadbalancing")
                .logType(LOG_TYPE)
                .build();
        var row = put(context, SOURCES, request.name(), source, RequestMembers.tags(request));
        return PutDeliverySourceResponse.builder().deliverySource(source(row)).build();
    }

    private static SdkPojo putDestination(RequestContext context, PutDeliveryDestinationRequest request) {
        DeliveryDestinationConfiguration target = request.deliveryDestinationConfiguration();
        VALIDATION.unless(
                target != null
                        && (request.deliveryDestinationType() == null
                                || request.deliveryDestinationType() == DeliveryDestinationType.CWL),
                "The destination must be a log group.");
        String arn = Objects.requireNonNull(target).destinationResourceArn();
        VALIDATION.unless(
                arn.startsWith(context.arn("logs", "log-group:")),
                "The destination must be a log group of this account and region.");
        GROUP.get(context.scope(), arn);
        VALIDATION.unless(
                request.outputFormat() == null || request.outputFormat() == OutputFormat.PLAIN,
                "outputFormat must be plain.");
        var destination = DeliveryDestination.builder()
                .name(request.name())
                .arn(DESTINATION.arn(context.region(), request.name()))
                .deliveryDestinationType(DeliveryDestinationType.CWL)
                .outputFormat(request.outputFormat())
                .deliveryDestinationConfiguration(target)
                .build();
        var row = put(context, DESTINATIONS, request.name(), destination, RequestMembers.tags(request));
        return PutDeliveryDestinationResponse.builder()
                .deliveryDestination(destination(row))
                .build();
    }

    private static SdkPojo create(RequestContext context, CreateDeliveryRequest request) {
        VALIDATION.unless(
                request.recordFields().isEmpty()
                        && request.s3DeliveryConfiguration() == null
                        && (request.fieldDelimiter() == null
                                || request.fieldDelimiter().equals(" ")),
                "Lines have all fields, delimited by spaces: recordFields, s3DeliveryConfiguration and other delimiters are not supported.");
        String destination = Deliveries.nameIn(request.deliveryDestinationArn());
        VALIDATION.unless(
                request.deliveryDestinationArn().equals(DESTINATION.arn(context.region(), destination)),
                "deliveryDestinationArn must name a delivery destination of this account and region.");
        context.resources(SOURCES).get(request.deliverySourceName());
        context.resources(DESTINATIONS).get(destination);
        String id = HexFormat.of().toHexDigits(context.node().random().nextLong());
        var delivery = Delivery.builder()
                .id(id)
                .arn(DELIVERY.arn(context.region(), id))
                .deliverySourceName(request.deliverySourceName())
                .deliveryDestinationArn(request.deliveryDestinationArn())
                .deliveryDestinationType(DeliveryDestinationType.CWL)
                .fieldDelimiter(request.fieldDelimiter())
                .build();
        var stored = context.resources(DELIVERIES)
                .create(Resource.of(id, delivery)
                        .withTags(RequestMembers.tags(request))
                        .withReferences(List.of(
                                SOURCES.reference(request.deliverySourceName()), DESTINATIONS.reference(destination))));
        return CreateDeliveryResponse.builder().delivery(delivery(stored)).build();
    }

    private static <M> Resource<M> put(
            RequestContext context, ResourceType<M> type, String name, M model, Map<String, String> tags) {
        var resources = context.resources(type);
        return resources.put(() -> {
            Resource<M> old = resources.find(name);
            return (old == null ? Resource.of(name, model) : old.withModel(model)).plusTags(tags);
        });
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
}
