package io.gantry.control.services.iam.api;

import io.gantry.common.wire.Api;
import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.Operations;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.services.iam.core.IamState;
import java.util.Map;
import java.util.function.BiFunction;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.SdkPojo;

/** Registers the handlers of IAM, and gives their errors IAM's HTTP statuses. */
public final class IamOperations {
    private static final Map<String, Integer> STATUSES =
            Map.of(
                    IamState.NO_SUCH_ENTITY,
                    404,
                    IamState.ALREADY_EXISTS,
                    409,
                    IamState.DELETE_CONFLICT,
                    409,
                    IamState.LIMIT_EXCEEDED,
                    409);

    private final Operations operations;

    private IamOperations(Operations operations) {
        this.operations = operations;
    }

    public static Api api(NodeContext node) {
        Api api = Api.query("iam", "2010-05-08", "https://iam.amazonaws.com/doc/2010-05-08/");
        var operations = new IamOperations(Operations.global(node, api));
        Users.serve(operations);
        UserCredentials.serve(operations);
        Groups.serve(operations);
        Roles.serve(operations);
        ServiceLinkedRoles.serve(operations);
        InlinePolicies.serve(operations);
        Attachments.serve(operations);
        Policies.serve(operations);
        PolicyVersions.serve(operations);
        InstanceProfiles.serve(operations);
        OidcProviders.serve(operations);
        IamTags.serve(operations);
        Simulation.serve(operations);
        return api;
    }

    <Q extends SdkPojo> IamOperations reads(
            Class<Q> type, BiFunction<IamCall, Q, ? extends SdkPojo> handler) {
        operations.reads(type, (context, request) -> run(context, request, handler));
        return this;
    }

    <Q extends SdkPojo> IamOperations writes(
            Class<Q> type, BiFunction<IamCall, Q, ? extends SdkPojo> handler) {
        operations.writes(
                type,
                (context, request) -> {
                    if (context.state().level() < 2) {
                        throw IamErrors.invalid(
                                "IAM is available once all nodes have been upgraded.");
                    }
                    return run(context, request, handler);
                });
        return this;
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
