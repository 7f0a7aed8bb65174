package io.gantry.control.aws;

import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.services.lambda.model.InvokeRequest;
import software.amazon.awssdk.services.sqs.model.MessageAttributeValue;
import software.amazon.awssdk.services.sqs.model.SendMessageRequest;

/** Builds the requests with which services deliver to queues and functions, which they name by ARN. */
public final class Destinations {
    private Destinations() {}

    public static boolean isQueue(@Nullable String arn) {
        return arn != null && arn.matches("arn:aws:sqs:[^:]+:\\d{12}:[\\w.-]+");
    }

    /** A message with attributes of the type String. */
    public static SendMessageRequest.Builder message(String queueArn, String body, Map<String, String> attributes) {
        var values = new TreeMap<String, MessageAttributeValue>();
        attributes.forEach((name, value) -> values.put(
                name,
                MessageAttributeValue.builder()
                        .dataType("String")
                        .stringValue(value)
                        .build()));
        return SendMessageRequest.builder().queueUrl(queueArn).messageBody(body).messageAttributes(values);
    }

    /** Waits for the function's result. */
    public static InvokeRequest invocation(String function, String payload) {
        return InvokeRequest.builder()
                .functionName(function)
                .payload(SdkBytes.fromUtf8String(payload))
                .build();
    }

    /** Lambda stores the event, and retries the function. */
    public static InvokeRequest event(String function, String payload) {
        return invocation(function, payload).copy(request -> request.invocationType("Event"));
    }

    /** Only checks that the function exists and may be invoked. */
    public static InvokeRequest dryRun(String function) {
        return InvokeRequest.builder()
                .functionName(function)
                .invocationType("DryRun")
                .build();
    }
}
