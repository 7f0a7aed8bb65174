package io.gantry.control.services.sqs.api;

import io.gantry.control.aws.Destinations;
import io.gantry.control.aws.ErrorType;
import io.gantry.control.aws.ResourcePolicies;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.policy.MalformedPolicyException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Validates the attributes of queues. An empty value restores the default. */
final class QueueAttributes {
    static final ErrorType INVALID_NAME = new ErrorType("InvalidAttributeName");
    private static final ErrorType INVALID_VALUE = new ErrorType("InvalidAttributeValue");
    private static final int MAX_LENGTH = 20_480;
    private static final Map<String, String> DEFAULTS = Map.of(
            "DelaySeconds",
            "0",
            "MaximumMessageSize",
            "1048576",
            "MessageRetentionPeriod",
            "345600",
            "ReceiveMessageWaitTimeSeconds",
            "0",
            "VisibilityTimeout",
            "30");
    private static final Map<String, String> FIFO_DEFAULTS = Map.of(
            "FifoQueue",
            "true",
            "ContentBasedDeduplication",
            "false",
            "DeduplicationScope",
            "queue",
            "FifoThroughputLimit",
            "perQueue");

    private QueueAttributes() {}

    /** With {@code encrypted}, that is the default. */
    static Map<String, String> merge(
            Map<String, String> old, Map<String, String> changes, boolean fifo, boolean encrypted) {
        var merged = new TreeMap<>(old);
        changes.forEach((name, value) -> {
            boolean inapplicable = !fifo && FIFO_DEFAULTS.containsKey(name);
            if (value == null || value.isEmpty() || (inapplicable && value.equalsIgnoreCase("false"))) {
                merged.remove(name);
                return;
            }
            INVALID_NAME.unless(!inapplicable, "Unknown Attribute " + name + '.');
            merged.put(
                    name,
                    INVALID_VALUE.parsing(
                            "Invalid value for the parameter " + name + ". Reason: ", () -> normalize(name, value)));
        });
        DEFAULTS.forEach(merged::putIfAbsent);
        if (fifo) {
            FIFO_DEFAULTS.forEach(merged::putIfAbsent);
        }
        if (merged.containsKey("KmsMasterKeyId")) {
            merged.put("SqsManagedSseEnabled", "false");
            merged.putIfAbsent("KmsDataKeyReusePeriodSeconds", "300");
        }
        merged.putIfAbsent("SqsManagedSseEnabled", Boolean.toString(encrypted));
        return merged;
    }

    private static String normalize(String name, String value) {
        require(value.length() <= MAX_LENGTH, "It is longer than " + MAX_LENGTH + " characters.");
        try {
            return switch (name) {
                case "DelaySeconds" -> range(value, 0, 900);
                case "MaximumMessageSize" -> range(value, 1_024, 1 << 20);
                case "MessageRetentionPeriod" -> range(value, 60, 1_209_600);
                case "ReceiveMessageWaitTimeSeconds" -> range(value, 0, 20);
                case "VisibilityTimeout" -> range(value, 0, 43_200);
                case "KmsDataKeyReusePeriodSeconds" -> range(value, 60, 86_400);
                case "FifoQueue" -> oneOf(value.toLowerCase(Locale.ROOT), "true");
                case "ContentBasedDeduplication", "SqsManagedSseEnabled" ->
                    oneOf(value.toLowerCase(Locale.ROOT), "true", "false");
                case "DeduplicationScope" -> oneOf(value, "queue", "messageGroup");
                case "FifoThroughputLimit" -> oneOf(value, "perQueue", "perMessageGroupId");
                case "KmsMasterKeyId" -> {
                    require(
                            value.endsWith("alias/aws/sqs"),
                            "Gantry encrypts no messages under a customer's key. Use alias/aws/sqs.");
                    yield value;
                }
                case "Policy" -> value;
                case "RedrivePolicy" -> redrivePolicy(JsonMapper.shared().readTree(value));
                case "RedriveAllowPolicy" -> {
                    var _ = oneOf(
                            JsonMapper.shared()
                                    .readTree(value)
                                    .path("redrivePermission")
                                    .asString(""),
                            "allowAll",
                            "denyAll",
                            "byQueue");
                    yield value;
                }
                default -> throw INVALID_NAME.apply("Unknown Attribute " + name + '.');
            };
        } catch (JacksonException malformed) {
            throw new IllegalArgumentException("It is not valid JSON.", malformed);
        }
    }

    static void validatePolicy(Scope scope, @Nullable String text) {
        if (text != null && !text.isEmpty()) {
            try {
                var _ = ResourcePolicies.validate(scope, text);
            } catch (MalformedPolicyException malformed) {
                throw INVALID_VALUE.apply("Invalid value for the parameter Policy. Reason: " + malformed.getMessage());
            }
        }
    }

    private static String redrivePolicy(JsonNode given) {
        String arn = given.path("deadLetterTargetArn").asString("");
        require(Destinations.isQueue(arn), "deadLetterTargetArn must be the ARN of a queue.");
        return JsonMapper.shared()
                .createObjectNode()
                .put("deadLetterTargetArn", arn)
                .put(
                        "maxReceiveCount",
                        Integer.parseInt(range(given.path("maxReceiveCount").asString("10"), 1, 1_000)))
                .toString();
    }

    private static String range(String value, int min, int max) {
        int number = value.matches("\\d{1,9}") ? Integer.parseInt(value) : -1;
        require(number >= min && number <= max, "Expected a number from %d to %d.".formatted(min, max));
        return Integer.toString(number);
    }

    private static String oneOf(String value, String... valid) {
        require(List.of(valid).contains(value), "Expected " + String.join(" or ", valid) + '.');
        return value;
    }

    private static void require(boolean condition, String reason) {
        if (!condition) {
            throw new IllegalArgumentException(reason);
        }
    }
}
