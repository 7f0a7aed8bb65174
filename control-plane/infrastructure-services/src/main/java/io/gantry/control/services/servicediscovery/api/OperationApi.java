package io.gantry.control.services.servicediscovery.api;

import static io.gantry.control.services.servicediscovery.api.CloudMapRequests.INVALID;
import static io.gantry.control.services.servicediscovery.api.CloudMapRequests.filteredPage;
import static io.gantry.control.services.servicediscovery.core.CloudMapState.OPERATIONS;

import io.gantry.control.aws.ModelCopy;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.api.ServiceApi;
import java.util.List;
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

    static void declare(ServiceApi service) {
        service.read(GetOperationRequest.class, OperationApi::get)
                .on(CloudMapRequests.NAMESPACE, (scope, get) -> target(scope, get, "NAMESPACE"))
                .on(CloudMapRequests.SERVICE, (scope, get) -> target(scope, get, "SERVICE"))
                .withoutEffect("OwnerAccount");
        service.read(ListOperationsRequest.class, OperationApi::list);
    }

    private static List<String> target(Scope scope, SdkPojo request, String type) {
        var row = OPERATIONS.find(scope.state(), RequestMembers.text(request, "OperationId"));
        String id = row == null ? null : row.model().targetsAsStrings().get(type);
        return id == null ? List.of() : List.of(id);
    }

    private static SdkPojo get(RequestContext context, GetOperationRequest request) {
        Operation operation =
                context.resources(OPERATIONS).get(request.operationId()).model();
        return GetOperationResponse.builder()
                .operation(operation.toBuilder()
                        .ownerAccount(context.region().account())
                        .build())
                .build();
    }

    private static SdkPojo list(RequestContext context, ListOperationsRequest request) {
        var page = filteredPage(request, OPERATIONS.list(context.state(), ""), OperationApi::valueOf);
        var summaries = page.map(
                row -> ModelCopy.into(OperationSummary.builder(), row.model()).build());
        return ListOperationsResponse.builder()
                .operations(summaries)
                .nextToken(page.nextToken())
                .build();
    }

    private static @Nullable String valueOf(Operation operation, String name) {
        return switch (OperationFilterName.fromValue(name)) {
            case NAMESPACE_ID -> operation.targetsAsStrings().get("NAMESPACE");
            case SERVICE_ID -> operation.targetsAsStrings().get("SERVICE");
            case STATUS -> operation.statusAsString();
            case TYPE -> operation.typeAsString();
            case UPDATE_DATE -> String.valueOf(operation.updateDate().getEpochSecond());
            case UNKNOWN_TO_SDK_VERSION -> throw INVALID.apply("The filter name is not valid.");
        };
    }
}
