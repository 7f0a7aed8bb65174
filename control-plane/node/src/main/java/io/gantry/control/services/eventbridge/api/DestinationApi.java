package io.gantry.control.services.eventbridge.api;

import static io.gantry.control.services.eventbridge.core.EventBridgeState.CONNECTIONS;
import static io.gantry.control.services.eventbridge.core.EventBridgeState.DESTINATIONS;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.ModelCopy;
import io.gantry.control.aws.Operations;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.eventbridge.core.EventBridgeState;
import io.gantry.control.services.eventbridge.core.EventBridgeState.DestinationRow;
import io.gantry.control.services.eventbridge.invoke.SdkJson;
import java.net.URI;
import java.util.List;
import java.util.stream.Stream;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.eventbridge.model.ApiDestination;
import software.amazon.awssdk.services.eventbridge.model.ApiDestinationState;
import software.amazon.awssdk.services.eventbridge.model.CreateApiDestinationRequest;
import software.amazon.awssdk.services.eventbridge.model.CreateApiDestinationResponse;
import software.amazon.awssdk.services.eventbridge.model.DeleteApiDestinationRequest;
import software.amazon.awssdk.services.eventbridge.model.DeleteApiDestinationResponse;
import software.amazon.awssdk.services.eventbridge.model.DescribeApiDestinationRequest;
import software.amazon.awssdk.services.eventbridge.model.DescribeApiDestinationResponse;
import software.amazon.awssdk.services.eventbridge.model.ListApiDestinationsRequest;
import software.amazon.awssdk.services.eventbridge.model.ListApiDestinationsResponse;
import software.amazon.awssdk.services.eventbridge.model.UpdateApiDestinationRequest;
import software.amazon.awssdk.services.eventbridge.model.UpdateApiDestinationResponse;

/** Serves API destinations. */
final class DestinationApi {
    private static final int DEFAULT_RATE = 300;

    private DestinationApi() {}

    static void serve(Operations operations) {
        operations
                .writes(CreateApiDestinationRequest.class, DestinationApi::create)
                .writes(UpdateApiDestinationRequest.class, DestinationApi::update)
                .writes(
                        DeleteApiDestinationRequest.class,
                        (context, request) -> {
                            context.resources(DESTINATIONS).delete(request.name());
                            return DeleteApiDestinationResponse.builder().build();
                        })
                .reads(
                        DescribeApiDestinationRequest.class,
                        (context, request) -> {
                            DestinationRow row =
                                    context.resources(DESTINATIONS).get(request.name()).model();
                            return ModelCopy.into(
                                            DescribeApiDestinationResponse.builder(),
                                            withState(context, row))
                                    .description(row.description())
                                    .build();
                        })
                .reads(ListApiDestinationsRequest.class, DestinationApi::list);
    }

    static void validateEndpoint(String endpoint, String method) {
        URI uri =
                EventRequests.validated("The endpoint is not valid. ", () -> URI.create(endpoint));
        EventRequests.require(
                uri.getHost() != null && endpoint.matches("https?://.*"),
                "The endpoint must be an http or https URL.");
        EventRequests.require(
                "POST".equals(method), "HttpMethod must be POST; other methods are not supported.");
    }

    private static ApiDestination withState(RequestContext context, DestinationRow row) {
        boolean connected =
                EventBridgeState.connection(context.state(), row.destination().connectionArn())
                        != null;
        return row.destination().toBuilder()
                .apiDestinationState(
                        connected ? ApiDestinationState.ACTIVE : ApiDestinationState.INACTIVE)
                .build();
    }

    /** The row with the members that a request sets. */
    private static DestinationRow changed(
            RequestContext context, DestinationRow old, SdkPojo request) {
        ApiDestination next =
                SdkJson.read(
                        SdkJson.of(old.destination()).setAll(SdkJson.of(request)),
                        ApiDestination.class);
        validateEndpoint(next.invocationEndpoint(), next.httpMethodAsString());
        if (EventBridgeState.connection(context.state(), next.connectionArn()) == null) {
            throw AwsErrors.of(CONNECTIONS.notFound(next.connectionArn()));
        }
        return new DestinationRow(
                next.toBuilder().lastModifiedTime(context.node().clock().now()).build(),
                RequestMembers.valueOf(request, "Description") instanceof String text
                        ? text
                        : old.description());
    }

    private static SdkPojo create(RequestContext context, CreateApiDestinationRequest request) {
        ApiDestination defaults =
                ApiDestination.builder()
                        .apiDestinationArn(
                                context.arn(
                                        "events",
                                        "api-destination/"
                                                + request.name()
                                                + '/'
                                                + context.node().ids().uuid()))
                        .invocationRateLimitPerSecond(DEFAULT_RATE)
                        .creationTime(context.node().clock().now())
                        .build();
        var stored =
                context.resources(DESTINATIONS)
                        .create(
                                Resource.of(
                                        request.name(),
                                        changed(
                                                context,
                                                new DestinationRow(defaults, null),
                                                request)));
        return ModelCopy.into(
                        CreateApiDestinationResponse.builder(), withState(context, stored.model()))
                .build();
    }

    private static SdkPojo update(RequestContext context, UpdateApiDestinationRequest request) {
        var stored =
                context.resources(DESTINATIONS)
                        .update(
                                request.name(),
                                row -> row.withModel(changed(context, row.model(), request)));
        return ModelCopy.into(
                        UpdateApiDestinationResponse.builder(), withState(context, stored.model()))
                .build();
    }

    private static SdkPojo list(RequestContext context, ListApiDestinationsRequest request) {
        String prefix = EventRequests.orEmpty(request.namePrefix());
        Stream<ApiDestination> rows =
                context.resources(DESTINATIONS)
                        .list(prefix)
                        .map(row -> withState(context, row.model()))
                        .filter(
                                each ->
                                        request.connectionArn() == null
                                                || request.connectionArn()
                                                        .equals(each.connectionArn()));
        var page =
                EventRequests.page(
                        rows,
                        ApiDestination::name,
                        request.limit(),
                        request.nextToken(),
                        List.of(prefix));
        return ListApiDestinationsResponse.builder()
                .apiDestinations(page.rows())
                .nextToken(page.nextToken())
                .build();
    }
}
