package io.gantry.control.services.lambda.controller;

import io.gantry.common.wire.Json;
import io.gantry.control.aws.Destinations;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.services.lambda.core.LambdaState;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.eventbridge.model.PutEventsRequest;
import software.amazon.awssdk.services.eventbridge.model.PutEventsRequestEntry;
import software.amazon.awssdk.services.lambda.model.FunctionConfiguration;
import software.amazon.awssdk.services.lambda.model.FunctionEventInvokeConfig;
import software.amazon.awssdk.services.lambda.model.InvokeResponse;
import software.amazon.awssdk.services.sns.model.PublishRequest;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;
import tools.jackson.databind.util.RawValue;

/**
 * Builds what a function's destinations and dead-letter queue get when an event is finished; pure.
 *
 * @param result null if the event has expired
 */
record EventOutcome(
        String requestId,
        LambdaState.StoredEvent event,
        String payload,
        @Nullable InvokeResponse result) {
    private static final int MAX_ERROR_LENGTH = 1_024;
    private static final int MAX_RESULT_BYTES = 1 << 20;

    private boolean succeeded() {
        return result != null && result.functionError() == null;
    }

    List<SdkPojo> deliveries(FunctionEventInvokeConfig config, FunctionConfiguration function, Instant now) {
        var requests = new ArrayList<SdkPojo>();
        String destination = RequestMembers.text(
                config,
                succeeded() ? "DestinationConfig.OnSuccess.Destination" : "DestinationConfig.OnFailure.Destination");
        if (!destination.isEmpty()) {
            requests.add(request(destination, record(now), Map.of()));
        }
        if (!succeeded() && function.deadLetterConfig() != null) {
            String error = response()
                    .path("errorMessage")
                    .asString("")
                    .replaceAll("[^ -~]", " ")
                    .strip();
            requests.add(request(
                    function.deadLetterConfig().targetArn(),
                    payload,
                    Map.of(
                            "RequestID",
                            requestId,
                            "ErrorCode",
                            result == null ? "429" : "200",
                            "ErrorMessage",
                            error.isEmpty()
                                    ? "None"
                                    : error.substring(0, Math.min(error.length(), MAX_ERROR_LENGTH)))));
        }
        return requests;
    }

    private JsonNode response() {
        byte[] bytes = result == null || result.payload().asByteArrayUnsafe().length > MAX_RESULT_BYTES
                ? new byte[0]
                : result.payload().asByteArrayUnsafe();
        String text = new String(bytes, StandardCharsets.UTF_8);
        JsonNode json = BoundedJson.parse(text);
        return json.isMissingNode() ? StringNode.valueOf(text) : json;
    }

    private String record(Instant now) {
        ObjectNode json = JsonMapper.shared()
                .createObjectNode()
                .put("version", "1.0")
                .put("timestamp", Json.isoTime(now))
                .putRawValue("requestPayload", new RawValue(payload));
        json.putObject("requestContext")
                .put("requestId", requestId)
                .put("functionArn", event.invokedArn())
                .put("condition", succeeded() ? "Success" : result == null ? "EventAgeExceeded" : "RetriesExhausted")
                .put("approximateInvokeCount", event.failures() + (result == null ? 0 : 1));
        if (result != null) {
            json.set("responsePayload", response())
                    .putObject("responseContext")
                    .put("statusCode", 200)
                    .put("executedVersion", result.executedVersion())
                    .put("functionError", result.functionError())
                    .removeNulls();
        }
        return json.toString();
    }

    private SdkPojo request(String arn, String body, Map<String, String> attributes) {
        return switch (arn.split(":", -1)[2]) {
            case "sqs" -> Destinations.message(arn, body, attributes).build();
            case "sns" -> PublishRequest.builder().topicArn(arn).message(body).build();
            case "lambda" -> Destinations.event(arn, body);
            default -> PutEventsRequest.builder().entries(busEntry(arn, body)).build();
        };
    }

    private PutEventsRequestEntry busEntry(String arn, String body) {
        return PutEventsRequestEntry.builder()
                .eventBusName(arn)
                .source("lambda")
                .detailType("Lambda Function Invocation Result - " + (succeeded() ? "Success" : "Failure"))
                .resources(arn, event.invokedArn())
                .detail(body)
                .build();
    }
}
