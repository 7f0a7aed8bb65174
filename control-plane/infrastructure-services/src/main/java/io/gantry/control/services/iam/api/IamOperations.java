package io.gantry.control.services.iam.api;

import static io.gantry.control.services.iam.api.IamResources.INVALID;

import io.gantry.common.wire.Api;
import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.api.ApiResource;
import io.gantry.control.aws.api.Operation;
import io.gantry.control.aws.api.SdkModels;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.aws.api.TagHandlers;
import io.gantry.control.services.iam.core.IamState;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.SdkPojo;

/** Registers the handlers of IAM, and gives their errors IAM's HTTP statuses. */
public final class IamOperations {
    private static final Map<String, Integer> STATUSES = Map.of(
            IamState.NO_SUCH_ENTITY,
            404,
            IamState.ALREADY_EXISTS,
            409,
            IamState.DELETE_CONFLICT,
            409,
            IamState.LIMIT_EXCEEDED,
            409);

    private final ServiceApi service;

    private IamOperations(ServiceApi service) {
        this.service = service;
    }

    public static ServiceApi declare(NodeContext node) {
        Api api = Api.query("iam", "2010-05-08", "https://iam.amazonaws.com/doc/2010-05-08/");
        var operations = new IamOperations(ServiceApi.global(node, api).rejectsWith(INVALID));
        Users.declare(operations);
        UserCredentials.declare(operations);
        Groups.declare(operations);
        Roles.declare(operations);
        ServiceLinkedRoles.declare(operations);
        Policies.declare(operations);
        PolicyVersions.declare(operations);
        InstanceProfiles.declare(operations);
        OidcProviders.declare(operations);
        Simulation.declare(operations);
        return operations.service;
    }

    <Q extends SdkPojo> Operation<Q> read(Class<Q> type, BiFunction<IamCall, Q, ? extends SdkPojo> handler) {
        return common(service.read(type, (context, request) -> run(context, request, handler)));
    }

    <Q extends SdkPojo> Operation<Q> write(Class<Q> type, BiFunction<IamCall, Q, ? extends SdkPojo> handler) {
        return common(service.write(type, (context, request) -> run(context, request, handler)));
    }

    <Q extends SdkPojo> Operation<Q> writeVoid(Class<Q> type, BiConsumer<IamCall, Q> handler) {
        return write(type, (iam, request) -> {
            handler.accept(iam, request);
            return SdkModels.response(type, Map.of());
        });
    }

    /** Declares the operations on a resource's tags, and returns the two writes. */
    List<Operation<?>> tags(
            Class<? extends SdkPojo> tag,
            Class<? extends SdkPojo> untag,
            Class<? extends SdkPojo> list,
            ApiResource<?> resource) {
        var tags = new TagHandlers(List.of(resource));
        service.taggedWith(tag, untag, resource);
        tags.on(read(list, (iam, request) -> tags.list(iam.context(), request)));
        return List.of(
                tags.on(writeVoid(tag, (iam, request) -> tags.tag(iam.context(), request))),
                tags.on(writeVoid(untag, (iam, request) -> tags.untag(iam.context(), request))));
    }

    /** Adds IAM's condition keys. Its actions have {@code ID} where the SDK has {@code Id}. */
    private static <Q extends SdkPojo> Operation<Q> common(Operation<Q> operation) {
        return operation
                .action(operation.action().replaceAll("Id(?=[A-Z])", "ID"))
                .condition(IamResources.BOUNDARY_KEY, request -> RequestMembers.valueOf(request, "PermissionsBoundary"))
                .condition("iam:PolicyARN", request -> RequestMembers.valueOf(request, "PolicyArn"));
    }

    private static <Q extends SdkPojo> SdkPojo run(
            RequestContext context, Q request, BiFunction<IamCall, Q, ? extends SdkPojo> handler) {
        try {
            return handler.apply(new IamCall(context, request), request);
        } catch (AwsServiceException error) {
            Integer status = STATUSES.get(error.awsErrorDetails().errorCode());
            throw status == null
                    ? error
                    : AwsErrors.of(
                            status,
                            error.awsErrorDetails().errorCode(),
                            error.awsErrorDetails().errorMessage());
        }
    }
}
