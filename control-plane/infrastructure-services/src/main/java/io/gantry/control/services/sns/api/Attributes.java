package io.gantry.control.services.sns.api;

import static io.gantry.control.services.sns.api.SnsRequests.require;

import io.gantry.control.aws.Destinations;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.ResourcePolicies;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.policy.MalformedPolicyException;
import io.gantry.control.services.sns.controller.SnsSettings;
import io.gantry.control.services.sns.core.DeliveryPolicy;
import io.gantry.control.services.sns.core.SnsJson;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Validates and changes the attributes of topics and subscriptions. An empty value removes one. */
final class Attributes {
    private static final int MAX_LENGTH = 30_720;

    private Attributes() {}

    static Map<String, String> ofTopic(Scope scope, Map<String, String> old, Map<String, String> changes) {
        return merge(old, changes, (name, value) -> {
            switch (name) {
                case "Policy" -> ResourcePolicies.validate(scope, value);
                case "DeliveryPolicy" -> DeliveryPolicy.of(Map.of(name, value), Map.of());
                case "SignatureVersion" -> require(value.matches("[12]"), "SignatureVersion must be 1 or 2");
                case "DisplayName", "TracingConfig" -> {}
                case "FifoTopic", "ContentBasedDeduplication" ->
                    require(value.equals("false"), "Gantry does not support FIFO topics");
                case "KmsMasterKeyId", "ArchivePolicy", "FifoThroughputScope" ->
                    throw SnsRequests.invalid("Gantry does not support " + name);
                default ->
                    require(
                            name.matches(
                                    "(HTTP|Firehose|Lambda|Application|SQS)(SuccessFeedback(RoleArn|SampleRate)|FailureFeedbackRoleArn)"),
                            "AttributeName " + name);
            }
        });
    }

    static Map<String, String> ofSubscription(
            SnsSettings settings, Map<String, String> old, Map<String, String> changes) {
        return merge(old, changes, (name, value) -> {
            switch (name) {
                case "RawMessageDelivery" ->
                    require(value.matches("(?i)true|false"), "RawMessageDelivery must be true or false");
                case "DeliveryPolicy" -> DeliveryPolicy.of(Map.of(), Map.of(name, value));
                case "FilterPolicy" -> {
                    var _ = Publisher.filter(settings, value);
                }
                case "FilterPolicyScope" ->
                    require(
                            value.matches("MessageAttributes|MessageBody"),
                            "FilterPolicyScope must be MessageAttributes or MessageBody");
                case "RedrivePolicy" ->
                    require(
                            Destinations.isQueue(SnsJson.object(value)
                                    .path("deadLetterTargetArn")
                                    .asString("")),
                            "RedrivePolicy: deadLetterTargetArn must be the ARN of a queue");
                case "ReplayPolicy", "SubscriptionRoleArn" ->
                    throw SnsRequests.invalid("Gantry does not support " + name);
                default -> throw SnsRequests.invalid("AttributeName " + name);
            }
        });
    }

    /** Why a topic's attributes need a waiver; null if they do not. */
    static @Nullable String statusLogging(Map<String, String> attributes) {
        return attributes.entrySet().stream()
                        .anyMatch(each ->
                                each.getKey().endsWith("FeedbackRoleArn") && !RequestMembers.isEmpty(each.getValue()))
                ? "Gantry does not log the status of deliveries. Remove the feedback roles."
                : null;
    }

    static Map<String, String> one(String name, @Nullable String value) {
        return Map.of(name, Objects.requireNonNullElse(value, ""));
    }

    private static Map<String, String> merge(
            Map<String, String> old, Map<String, String> changes, BiConsumer<String, String> validator) {
        var merged = new TreeMap<>(old);
        changes.forEach((name, value) -> {
            if (value == null || value.isEmpty()) {
                merged.remove(name);
                return;
            }
            require(value.length() <= MAX_LENGTH, "%s is longer than %d characters".formatted(name, MAX_LENGTH));
            try {
                validator.accept(name, value);
            } catch (IllegalArgumentException | MalformedPolicyException malformed) {
                throw SnsRequests.invalid(name + ": " + malformed.getMessage());
            }
            merged.put(name, value);
        });
        return merged;
    }
}
