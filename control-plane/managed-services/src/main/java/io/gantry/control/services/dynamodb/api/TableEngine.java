package io.gantry.control.services.dynamodb.api;

import io.gantry.common.wire.Api;
import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.ErrorType;
import io.gantry.control.aws.JsonForm;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.api.SdkModels;
import io.gantry.control.services.engines.client.EngineClient;
import io.gantry.control.services.engines.client.EngineReply;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.dynamodb.model.ConditionalCheckFailedException;
import software.amazon.awssdk.services.dynamodb.model.TransactionCanceledException;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Forwards requests to the engine, under its names for their tables. */
public record TableEngine(@Nullable EngineClient client) {
    private static final Pattern AUTHENTICATION =
            Pattern.compile(".*(Signature|AccessDenied|UnrecognizedClient|Authentication).*");

    /** Takes the caller's tables. */
    SdkPojo forward(RequestContext context, SdkPojo request) {
        return call(
                request,
                name -> TableApi.TABLE.get(context.scope(), name).model().engineName());
    }

    /** Takes the engine's name for each name of a table in the request. */
    public SdkPojo call(SdkPojo request, UnaryOperator<String> engineName) {
        if (client == null) {
            throw ErrorType.VALIDATION.apply(
                    "DynamoDB needs an engine, such as ExtendDB or ScyllaDB's Alternator. Run one, and name its URL in the setting dynamodb-engine of each node.");
        }
        String operation = Api.operationName(request.getClass().getSimpleName());
        boolean several = operation.startsWith("Batch") || operation.startsWith("Transact");
        var given = new HashMap<String, String>();
        var json = (ObjectNode) JsonMapper.shared().readTree(JsonForm.of(request));
        EngineReply reply;
        try {
            TableNames.replace(json, several, name -> {
                String inEngine = engineName.apply(name);
                given.put(inEngine, name);
                return inEngine;
            });
            reply = client.post(
                    "DynamoDB_20120810." + operation, JsonMapper.shared().writeValueAsBytes(json));
        } catch (IllegalArgumentException invalid) {
            throw ErrorType.VALIDATION.apply(String.valueOf(invalid.getMessage()));
        } catch (IOException failure) {
            throw AwsErrors.unavailable(String.valueOf(failure.getMessage()));
        }
        if (reply.status() != 200) {
            throw error(reply, operation, given);
        }
        TableNames.replace(reply.json(), several, name -> given.getOrDefault(name, name));
        return reply.as(SdkModels.response(request.getClass(), Map.of()).getClass());
    }

    private static AwsServiceException error(EngineReply reply, String operation, Map<String, String> names) {
        String code = reply.errorCode();
        if (AUTHENTICATION.matcher(code).matches()) {
            return AwsErrors.of(
                    500,
                    "InternalServerError",
                    "The engine answered "
                            + code
                            + ". Check the settings dynamodb-access-key-id, dynamodb-secret-access-key and dynamodb-region.");
        }
        String message = reply.message();
        for (var name : names.entrySet()) {
            message = message.replace(name.getKey(), name.getValue());
        }
        return switch (code) {
            case "UnknownOperationException" ->
                AwsErrors.of(code, "The engine of this installation does not support " + operation + '.');
            case "ConditionalCheckFailedException" ->
                reply.as(ConditionalCheckFailedException.class).toBuilder()
                        .message(message)
                        .build();
            case "TransactionCanceledException" ->
                reply.as(TransactionCanceledException.class).toBuilder()
                        .message(message)
                        .build();
            default -> AwsErrors.of(reply.status() < 500 ? 400 : 500, code, message);
        };
    }
}
