package io.gantry.control.services.eventbridge.api;

import static io.gantry.control.services.eventbridge.core.EventBridgeState.BUSES;
import static io.gantry.control.services.eventbridge.core.EventBridgeState.DEFAULT_BUS;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.ModelCopy;
import io.gantry.control.aws.Operations;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.kernel.resource.Resource;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.eventbridge.model.CreateEventBusRequest;
import software.amazon.awssdk.services.eventbridge.model.CreateEventBusResponse;
import software.amazon.awssdk.services.eventbridge.model.DeleteEventBusRequest;
import software.amazon.awssdk.services.eventbridge.model.DeleteEventBusResponse;
import software.amazon.awssdk.services.eventbridge.model.DescribeEventBusRequest;
import software.amazon.awssdk.services.eventbridge.model.DescribeEventBusResponse;
import software.amazon.awssdk.services.eventbridge.model.EventBus;
import software.amazon.awssdk.services.eventbridge.model.ListEventBusesRequest;
import software.amazon.awssdk.services.eventbridge.model.ListEventBusesResponse;
import software.amazon.awssdk.services.eventbridge.model.UpdateEventBusRequest;
import software.amazon.awssdk.services.eventbridge.model.UpdateEventBusResponse;

/** Serves event buses. */
final class BusApi {
    private BusApi() {}

    static void serve(Operations operations) {
        operations
                .writes(CreateEventBusRequest.class, BusApi::create)
                .writes(UpdateEventBusRequest.class, BusApi::update)
                .writes(DeleteEventBusRequest.class, BusApi::delete)
                .reads(
                        DescribeEventBusRequest.class,
                        (context, request) ->
                                ModelCopy.into(
                                                DescribeEventBusResponse.builder(),
                                                get(context, request.name()).model())
                                        .build())
                .reads(ListEventBusesRequest.class, BusApi::list);
    }

    /** The default bus need not be stored. */
    static Resource<EventBus> get(RequestContext context, @Nullable String bus) {
        String name = EventRequests.existingBus(context, bus);
        return Objects.requireNonNullElseGet(
                context.resources(BUSES).find(name),
                () -> Resource.of(name, named(context, name).build()));
    }

    private static EventBus.Builder named(RequestContext context, String name) {
        return EventBus.builder().name(name).arn(context.arn("events", "event-bus/" + name));
    }

    private static SdkPojo create(RequestContext context, CreateEventBusRequest request) {
        String name = request.name();
        if (name.equals(DEFAULT_BUS)) {
            throw AwsErrors.of(
                    "ResourceAlreadyExistsException", "Event bus default already exists.");
        }
        EventRequests.require(
                !name.contains("/") && request.eventSourceName() == null,
                "Partner event buses are not supported, and other names must not contain '/'.");
        EventRequests.rejectKmsKey(request.kmsKeyIdentifier());
        Instant now = context.node().clock().now();
        EventBus bus =
                named(context, name)
                        .description(request.description())
                        .creationTime(now)
                        .lastModifiedTime(now)
                        .build();
        context.resources(BUSES)
                .create(Resource.of(name, bus).withTags(EventRequests.tags(request)));
        return CreateEventBusResponse.builder()
                .eventBusArn(bus.arn())
                .description(bus.description())
                .build();
    }

    private static SdkPojo update(RequestContext context, UpdateEventBusRequest request) {
        EventRequests.rejectKmsKey(request.kmsKeyIdentifier());
        Resource<EventBus> stored =
                context.resources(BUSES)
                        .put(
                                () -> {
                                    Resource<EventBus> row = get(context, request.name());
                                    return row.withModel(
                                            row.model().toBuilder()
                                                    .description(request.description())
                                                    .lastModifiedTime(context.node().clock().now())
                                                    .build());
                                });
        return ModelCopy.into(UpdateEventBusResponse.builder(), stored.model()).build();
    }

    private static SdkPojo delete(RequestContext context, DeleteEventBusRequest request) {
        EventRequests.require(
                !request.name().equals(DEFAULT_BUS), "Cannot delete event bus default.");
        if (context.resources(BUSES).find(request.name()) != null) {
            context.resources(BUSES).delete(request.name());
        }
        return DeleteEventBusResponse.builder().build();
    }

    private static SdkPojo list(RequestContext context, ListEventBusesRequest request) {
        String prefix = EventRequests.orEmpty(request.namePrefix());
        Stream<EventBus> buses =
                Stream.concat(
                                Stream.of(DEFAULT_BUS),
                                context.resources(BUSES).list(prefix).map(Resource::id))
                        .filter(name -> name.startsWith(prefix))
                        .distinct()
                        .sorted()
                        .map(name -> get(context, name).model());
        var page =
                EventRequests.page(
                        buses,
                        EventBus::name,
                        request.limit(),
                        request.nextToken(),
                        List.of(prefix));
        return ListEventBusesResponse.builder()
                .eventBuses(page.rows())
                .nextToken(page.nextToken())
                .build();
    }
}
