package io.gantry.control.services.servicediscovery.api;

import static io.gantry.control.services.servicediscovery.api.CloudMapRequests.invalid;
import static io.gantry.control.services.servicediscovery.api.CloudMapRequests.matches;
import static io.gantry.control.services.servicediscovery.api.CloudMapRequests.operation;
import static io.gantry.control.services.servicediscovery.api.CloudMapRequests.page;
import static io.gantry.control.services.servicediscovery.core.CloudMapState.OPERATIONS;

import io.gantry.control.aws.Operations;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.kernel.resource.Resource;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.servicediscovery.model.GetOperationRequest;
import software.amazon.awssdk.services.servicediscovery.model.GetOperationResponse;
import software.amazon.awssdk.services.servicediscovery.model.ListOperationsRequest;
import software.amazon.awssdk.services.servicediscovery.model.ListOperationsResponse;
import software.amazon.awssdk.services.servicediscovery.model.Operation;
import software.amazon.awssdk.services.servicediscovery.model.OperationFilterName;
import software.amazon.awssdk.services.servicediscovery.model.OperationSummary;

/** Serves the records of asynchronous operations. */
final class OperationApi {
    private OperationApi() {}

    static void serve(Operations operations) {
        operations
                .reads(GetOperationRequest.class, OperationApi::get)
                .reads(ListOperationsRequest.class, OperationApi::list);
    }

    private static SdkPojo get(RequestContext context, GetOperationRequest request) {
        Operation operation = context.resources(OPERATIONS).get(request.operationId()).model();
        return GetOperationResponse.builder()
                .operation(operation.toBuilder().ownerAccount(context.region().account()).build())
                .build();
    }

    private static SdkPojo list(RequestContext context, ListOperationsRequest request) {
        var page =
                page(
                        request,
                        request.filters(),
                        context.resources(OPERATIONS)
                                .list("")
                                .map(Resource::model)
                                .filter(
                                        each ->
                                                request.filters().stream()
                                                        .allMatch(
                                                                filter ->
                                                                        matches(
                                                                                valueOf(
                                                                                        each,
                                                                                        filter
                                                                                                .name()),
                                                                                filter.condition(),
                                                                                filter.values()))),
                        Operation::id);
        return ListOperationsResponse.builder()
                .operations(
                        page.rows().stream()
                                .map(
                                        each ->
                                                OperationSummary.builder()
                                                        .id(each.id())
                                                        .status(each.status())
                                                        .build())
                                .toList())
                .nextToken(page.nextToken())
                .build();
    }

    private static @Nullable String valueOf(Operation operation, OperationFilterName name) {
        return switch (name) {
            case NAMESPACE_ID -> operation.targetsAsStrings().get("NAMESPACE");
            case SERVICE_ID -> operation.targetsAsStrings().get("SERVICE");
            case STATUS -> operation.statusAsString();
            case TYPE -> operation.typeAsString();
            case UPDATE_DATE -> String.valueOf(operation.updateDate().getEpochSecond());
            case UNKNOWN_TO_SDK_VERSION -> throw invalid("The filter name is not valid.");
        };
    }
}
