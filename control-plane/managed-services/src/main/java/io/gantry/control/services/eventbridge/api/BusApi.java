package io.gantry.control.services.eventbridge.api;

import static io.gantry.control.aws.ErrorType.VALIDATION;
import static io.gantry.control.services.eventbridge.api.EventBridgeApi.PAGING;
import static io.gantry.control.services.eventbridge.core.EventBridgeState.BUSES;
import static io.gantry.control.services.eventbridge.core.EventBridgeState.DEFAULT_BUS;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.ModelCopy;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.api.ApiResource;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.AccountRegion;
import java.time.Instant;
import java.util.function.Consumer;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.eventbridge.model.CreateEventBusRequest;
import software.amazon.awssdk.services.eventbridge.model.CreateEventBusResponse;
import software.amazon.awssdk.services.eventbridge.model.DeleteEventBusRequest;
import software.amazon.awssdk.services.eventbridge.model.DescribeEventBusRequest;
import software.amazon.awssdk.services.eventbridge.model.DescribeEventBusResponse;
import software.amazon.awssdk.services.eventbridge.model.EventBus;
import software.amazon.awssdk.services.eventbridge.model.ListEventBusesRequest;
import software.amazon.awssdk.services.eventbridge.model.ListEventBusesResponse;
import software.amazon.awssdk.services.eventbridge.model.UpdateEventBusRequest;
import software.amazon.awssdk.services.eventbridge.model.UpdateEventBusResponse;

/** Serves event buses. */
final class BusApi {
    static final ApiResource<EventBus> BUS = ApiResource.of(BUSES, "events:event-bus", "event-bus/")
            .namedBy(request -> busIn(request, "Name"))
            .tags(EventBridgeApi.TAGS)
            .implicit(DEFAULT_BUS, region -> named(region, DEFAULT_BUS).build());

    private BusApi() {}

    static void declare(ServiceApi service) {
        service.write(CreateEventBusRequest.class, BusApi::create)
                .creates(BUS)
                .rejects("EventSourceName", "KmsKeyIdentifier")
                .withoutEffect("DeadLetterConfig", "LogConfig");
        service.write(UpdateEventBusRequest.class, BusApi::update)
                .on(BUS)
                .rejects("KmsKeyIdentifier")
                .withoutEffect("DeadLetterConfig", "LogConfig");
        service.writeVoid(DeleteEventBusRequest.class, BusApi::delete).on(BUS);
        service.read(DescribeEventBusRequest.class, BusApi::describe).on(BUS);
        service.read(ListEventBusesRequest.class, BusApi::list);
    }

    /** The name or ARN in a member; the default bus if it is not set. */
    static String busIn(SdkPojo request, String member) {
        String bus = RequestMembers.text(request, member);
        return bus.isEmpty() ? DEFAULT_BUS : bus;
    }

    /** The name of the existing bus that a request about rules refers to. */
    static String existingBus(RequestContext context, SdkPojo request) {
        return BUS.get(context.scope(), busIn(request, "EventBusName")).id();
    }

    private static SdkPojo describe(RequestContext context, DescribeEventBusRequest request) {
        EventBus bus = BUS.get(context, request).model();
        return ModelCopy.into(DescribeEventBusResponse.builder(), bus).build();
    }

    private static EventBus.Builder named(AccountRegion region, String name) {
        return EventBus.builder().name(name).arn(BUS.arn(region, name));
    }

    private static SdkPojo create(RequestContext context, CreateEventBusRequest request) {
        String name = request.name();
        if (name.equals(DEFAULT_BUS)) {
            throw AwsErrors.of("ResourceAlreadyExistsException", "Event bus default already exists.");
        }
        VALIDATION.unless(
                !name.contains("/"), "Partner event buses are not supported, and other names must not contain '/'.");
        Instant now = context.node().clock().now();
        EventBus bus = named(context.region(), name)
                .description(request.description())
                .creationTime(now)
                .lastModifiedTime(now)
                .build();
        context.resources(BUSES).create(Resource.of(name, bus).withTags(RequestMembers.tags(request)));
        return CreateEventBusResponse.builder()
                .eventBusArn(bus.arn())
                .description(bus.description())
                .build();
    }

    private static SdkPojo update(RequestContext context, UpdateEventBusRequest request) {
        Instant now = context.node().clock().now();
        Consumer<EventBus.Builder> change =
                bus -> bus.description(request.description()).lastModifiedTime(now);
        var stored =
                BUS.update(context, request, row -> row.withModel(row.model().copy(change)));
        return ModelCopy.into(UpdateEventBusResponse.builder(), stored.model()).build();
    }

    private static void delete(RequestContext context, DeleteEventBusRequest request) {
        Resource<EventBus> row = BUS.find(context.scope(), request.name());
        if (row != null) {
            VALIDATION.unless(!row.id().equals(DEFAULT_BUS), "Cannot delete event bus default.");
            context.resources(BUSES).delete(row.id());
        }
    }

    private static SdkPojo list(RequestContext context, ListEventBusesRequest request) {
        String prefix = RequestMembers.text(request, "NamePrefix");
        var buses = BUS.list(context.scope()).filter(row -> row.id().startsWith(prefix));
        var page = PAGING.page(request, buses);
        return ListEventBusesResponse.builder()
                .eventBuses(page.map(Resource::model))
                .nextToken(page.nextToken())
                .build();
    }
}
