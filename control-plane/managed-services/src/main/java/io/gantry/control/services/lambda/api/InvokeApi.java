package io.gantry.control.services.lambda.api;

import static io.gantry.control.services.lambda.api.LambdaResources.QUALIFIED;
import static io.gantry.control.services.lambda.core.LambdaState.EVENTS;

import io.gantry.common.stream.FunctionCalls;
import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.ErrorType;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.api.Operation;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.lambda.core.FunctionName;
import io.gantry.control.services.lambda.core.FunctionRevision;
import io.gantry.control.services.lambda.core.FunctionRow;
import io.gantry.control.services.lambda.core.LambdaState;
import io.gantry.control.services.lambda.runtime.Invoker;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.Base64;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.lambda.model.InvocationType;
import software.amazon.awssdk.services.lambda.model.InvokeRequest;
import software.amazon.awssdk.services.lambda.model.InvokeResponse;
import software.amazon.awssdk.services.lambda.model.LogType;
import tools.jackson.core.JacksonException;
import tools.jackson.core.json.JsonWriteFeature;
import tools.jackson.databind.json.JsonMapper;

/** Serves Invoke. */
public record InvokeApi(Invoker invoker) {
    private static final int MAX_EVENT_BYTES = 1 << 20;
    private static final int MAX_EVENTS_PER_FUNCTION = 2_000;
    private static final int MAX_CONTEXT_LENGTH = 3_583;
    private static final ErrorType INVALID_CONTENT = new ErrorType("InvalidRequestContentException");

    public void declare(ServiceApi service) {
        service.write(InvokeRequest.class, this::invoke)
                .action("lambda:InvokeFunction")
                .on(QUALIFIED)
                .level(Operation.Level.DATA_WRITE)
                .sensitive("ClientContext")
                .rejects("DurableExecutionName", "TenantId");
    }

    private SdkPojo invoke(RequestContext context, InvokeRequest request) {
        Resource<FunctionRow> function = QUALIFIED.get(context, request);
        var name = FunctionName.parse(function.id());
        boolean stored = request.invocationType() == InvocationType.EVENT;
        byte[] payload = request.payload() == null || request.payload().asByteArrayUnsafe().length == 0
                ? new byte[] {'{', '}'}
                : request.payload().asByteArrayUnsafe();
        int max = stored ? MAX_EVENT_BYTES : FunctionCalls.MAX_PAYLOAD_BYTES;
        new ErrorType(413, "RequestEntityTooLargeException")
                .unless(
                        payload.length <= max,
                        "Request must be smaller than " + max + " bytes for this invocation type.");
        requireJson(payload, "request body");
        if (request.invocationType() == InvocationType.DRY_RUN) {
            return InvokeResponse.builder().statusCode(204).build();
        }
        if (stored) {
            store(context, name, payload);
            return InvokeResponse.builder().statusCode(202).build();
        }
        FunctionRevision revision =
                LambdaResources.revision(context, name, context.node().random().nextDouble());
        return invoker.invoke(
                context,
                function.model(),
                revision,
                new FunctionCalls.Invocation(
                        requestId(context),
                        LambdaResources.arn(context, name),
                        revision.config().timeout(),
                        clientContext(request.clientContext())),
                payload,
                request.logType() == LogType.TAIL);
    }

    /** All attempts of a stored event have its id. */
    private static String requestId(RequestContext context) {
        String ofEvent = context.caller().identity().accessKey().equals(LambdaState.PRINCIPAL)
                ? context.caller().header("amz-sdk-invocation-id")
                : null;
        return ofEvent != null ? ofEvent : context.node().ids().uuid().toString();
    }

    private static void requireJson(byte[] text, String what) {
        try (var in = JsonMapper.shared().createParser(text)) {
            in.nextToken();
            in.skipChildren();
            INVALID_CONTENT.unless(in.nextToken() == null, "The " + what + " has text after its JSON value.");
        } catch (JacksonException malformed) {
            throw INVALID_CONTENT.apply("Could not parse " + what + " into json.");
        }
    }

    /** As the value of a header. */
    private static @Nullable String clientContext(@Nullable String encoded) {
        if (encoded == null || encoded.isEmpty()) {
            return null;
        }
        INVALID_CONTENT.unless(encoded.length() <= MAX_CONTEXT_LENGTH, "The client context is too long.");
        byte[] json = INVALID_CONTENT.parsing(
                "The client context is not Base64: ", () -> Base64.getDecoder().decode(encoded));
        requireJson(json, "client context");
        return JsonMapper.shared()
                .writer()
                .with(JsonWriteFeature.ESCAPE_NON_ASCII)
                .writeValueAsString(JsonMapper.shared().readTree(json));
    }

    private static void store(RequestContext context, FunctionName name, byte[] payload) {
        context.resources(EVENTS).put(() -> {
            String account = context.region().account();
            new ErrorType(429, "TooManyRequestsException")
                    .unless(
                            EVENTS.list(context.state(), name.name() + ':').count() < MAX_EVENTS_PER_FUNCTION,
                            "2000 events are waiting for this function.");
            try {
                return Resource.of(
                        name.name() + ':' + context.node().ids().uuid(), storedEvent(context, name, payload, account));
            } catch (IOException failure) {
                throw AwsErrors.unavailable("The event was not stored: " + failure.getMessage());
            } finally {
                context.log().restartTimeout();
            }
        });
    }

    private static LambdaState.StoredEvent storedEvent(
            RequestContext context, FunctionName name, byte[] payload, String account) throws IOException {
        return new LambdaState.StoredEvent(
                LambdaResources.arn(context, name),
                context.node().contents(account, account).write(new ByteArrayInputStream(payload)),
                0,
                context.node().clock().nowMillis(),
                null);
    }
}
