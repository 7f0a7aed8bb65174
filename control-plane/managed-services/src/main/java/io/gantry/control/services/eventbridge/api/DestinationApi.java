package io.gantry.control.services.eventbridge.api;

import static io.gantry.control.aws.ErrorType.VALIDATION;
import static io.gantry.control.services.eventbridge.api.EventBridgeApi.PAGING;
import static io.gantry.control.services.eventbridge.core.EventBridgeState.CONNECTIONS;
import static io.gantry.control.services.eventbridge.core.EventBridgeState.DESTINATIONS;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.FieldCipher;
import io.gantry.control.aws.ModelCopy;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.api.ApiResource;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.eventbridge.core.EventBridgeState;
import io.gantry.control.services.eventbridge.core.EventBridgeState.DestinationRow;
import io.gantry.control.services.eventbridge.invoke.SdkJson;
import io.gantry.control.services.eventbridge.invoke.TargetEncryption;
import java.net.URI;
import java.util.stream.Stream;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.eventbridge.model.ApiDestination;
import software.amazon.awssdk.services.eventbridge.model.ApiDestinationState;
import software.amazon.awssdk.services.eventbridge.model.CreateApiDestinationRequest;
import software.amazon.awssdk.services.eventbridge.model.CreateApiDestinationResponse;
import software.amazon.awssdk.services.eventbridge.model.DeleteApiDestinationRequest;
import software.amazon.awssdk.services.eventbridge.model.DescribeApiDestinationRequest;
import software.amazon.awssdk.services.eventbridge.model.DescribeApiDestinationResponse;
import software.amazon.awssdk.services.eventbridge.model.ListApiDestinationsRequest;
import software.amazon.awssdk.services.eventbridge.model.ListApiDestinationsResponse;
import software.amazon.awssdk.services.eventbridge.model.UpdateApiDestinationRequest;
import software.amazon.awssdk.services.eventbridge.model.UpdateApiDestinationResponse;

/** Serves API destinations. */
final class DestinationApi {
    private static final int DEFAULT_RATE = 300;
    private static final ApiResource<DestinationRow> DESTINATION = ApiResource.of(
                    DESTINATIONS, "events:api-destination", "api-destination/")
            .namedBy("Name");

    private DestinationApi() {}

    static void declare(ServiceApi service) {
        service.write(CreateApiDestinationRequest.class, DestinationApi::create)
                .creates(DESTINATION)
                .on(ConnectionApi.CONNECTION, "ConnectionArn")
                .sensitive("InvocationEndpoint")
                .storesWebhooks("InvocationEndpoint")
                .restricts("HttpMethod", "`POST`");
        service.write(UpdateApiDestinationRequest.class, DestinationApi::update)
                .on(DESTINATION)
                .on(ConnectionApi.CONNECTION, "ConnectionArn")
                .sensitive("InvocationEndpoint")
                .storesWebhooks("InvocationEndpoint")
                .restricts("HttpMethod", "`POST`");
        service.writeVoid(DeleteApiDestinationRequest.class, DESTINATION::delete)
                .on(DESTINATION);
        service.read(DescribeApiDestinationRequest.class, DestinationApi::describe)
                .on(DESTINATION);
        service.read(ListApiDestinationsRequest.class, DestinationApi::list);
    }

    static void validateEndpoint(String endpoint, String method) {
        URI uri = VALIDATION.parsing("The endpoint is not valid. ", () -> URI.create(endpoint));
        VALIDATION.unless(
                uri.getHost() != null && endpoint.matches("https?://.*"), "The endpoint must be an http or https URL.");
        VALIDATION.unless("POST".equals(method), "HttpMethod must be POST; other methods are not supported.");
    }

    private static TargetEncryption encryption(RequestContext context) {
        return new TargetEncryption(new FieldCipher(context));
    }

    private static ApiDestination withState(RequestContext context, DestinationRow row) {
        boolean connected =
                EventBridgeState.connection(context.state(), row.destination().connectionArn()) != null;
        return encryption(context).decrypt(row).toBuilder()
                .apiDestinationState(connected ? ApiDestinationState.ACTIVE : ApiDestinationState.INACTIVE)
                .build();
    }

    /** The row with the members that a request sets. */
    private static DestinationRow changed(RequestContext context, DestinationRow old, SdkPojo request) {
        ApiDestination next = SdkJson.read(
                SdkJson.of(encryption(context).decrypt(old)).setAll(SdkJson.of(request)), ApiDestination.class);
        validateEndpoint(next.invocationEndpoint(), next.httpMethodAsString());
        if (EventBridgeState.connection(context.state(), next.connectionArn()) == null) {
            throw AwsErrors.of(CONNECTIONS.notFound(next.connectionArn()));
        }
        return encryption(context)
                .encrypt(
                        next.toBuilder()
                                .lastModifiedTime(context.node().clock().now())
                                .build(),
                        RequestMembers.valueOf(request, "Description") instanceof String text
                                ? text
                                : old.description());
    }

    private static SdkPojo create(RequestContext context, CreateApiDestinationRequest request) {
        String path = request.name() + '/' + context.node().ids().uuid();
        ApiDestination defaults = ApiDestination.builder()
                .apiDestinationArn(DESTINATION.arn(context.region(), path))
                .invocationRateLimitPerSecond(DEFAULT_RATE)
                .creationTime(context.node().clock().now())
                .build();
        DestinationRow row = changed(context, new DestinationRow(defaults, null, null), request);
        var stored = context.resources(DESTINATIONS).create(Resource.of(request.name(), row));
        return ModelCopy.into(CreateApiDestinationResponse.builder(), withState(context, stored.model()))
                .build();
    }

    private static SdkPojo update(RequestContext context, UpdateApiDestinationRequest request) {
        var stored = DESTINATION.update(context, request, row -> row.withModel(changed(context, row.model(), request)));
        return ModelCopy.into(UpdateApiDestinationResponse.builder(), withState(context, stored.model()))
                .build();
    }

    private static SdkPojo describe(RequestContext context, DescribeApiDestinationRequest request) {
        DestinationRow row = DESTINATION.get(context, request).model();
        return ModelCopy.into(DescribeApiDestinationResponse.builder(), withState(context, row))
                .description(row.description())
                .build();
    }

    private static SdkPojo list(RequestContext context, ListApiDestinationsRequest request) {
        String arn = request.connectionArn();
        Stream<ApiDestination> rows = context.resources(DESTINATIONS)
                .list(RequestMembers.text(request, "NamePrefix"))
                .map(row -> withState(context, row.model()))
                .filter(each -> arn == null || arn.equals(each.connectionArn()));
        var page = PAGING.page(request, rows, ApiDestination::name);
        return ListApiDestinationsResponse.builder()
                .apiDestinations(page.rows())
                .nextToken(page.nextToken())
                .build();
    }
}
