package io.gantry.control.services.sns.core;

import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;

/**
 * When a failed delivery is retried, and how many an HTTP endpoint gets in a second.
 *
 * @param delays in seconds, one for each retry
 * @see <a href="https://docs.aws.amazon.com/sns/latest/dg/sns-message-delivery-retries.html">Delivery retries</a>
 */
public record DeliveryPolicy(List<Integer> delays, String contentType, int maxPerSecond) {
    private static final int DEFAULT_RETRIES = 3;
    private static final int DEFAULT_DELAY_SECONDS = 20;
    private static final int MAX_RETRIES = 100;
    private static final int MAX_DELAY_SECONDS = 3_600;

    /**
     * Combines the attributes {@code DeliveryPolicy} of a topic and of its subscription. Throws
     * {@link IllegalArgumentException} if one is invalid.
     */
    public static DeliveryPolicy of(Map<String, String> topicAttributes, Map<String, String> subscriptionAttributes) {
        JsonNode topic = parse(topicAttributes).path("http");
        JsonNode own =
                parse(topic.path("disableSubscriptionOverrides").asBoolean(false) ? Map.of() : subscriptionAttributes);
        JsonNode retry = own.hasNonNull("healthyRetryPolicy")
                ? own.path("healthyRetryPolicy")
                : topic.path("defaultHealthyRetryPolicy");
        String type = own.at("/requestPolicy/headerContentType")
                .asString(topic.at("/defaultRequestPolicy/headerContentType").asString("text/plain; charset=UTF-8"));
        require(type.matches("[\\w.+-]+/[\\w.+-]+(; ?charset=[\\w-]+)?"), "headerContentType is not a media type");
        int rate = own.at("/throttlePolicy/maxReceivesPerSecond")
                .asInt(topic.at("/defaultThrottlePolicy/maxReceivesPerSecond").asInt(0));
        return new DeliveryPolicy(delays(retry), type, rate > 0 ? rate : Integer.MAX_VALUE);
    }

    private static JsonNode parse(Map<String, String> attributes) {
        return SnsJson.object(attributes.getOrDefault("DeliveryPolicy", "{}"));
    }

    /** Delays rise linearly, whatever {@code backoffFunction} says. */
    private static List<Integer> delays(JsonNode policy) {
        int retries = number(policy, "numRetries", DEFAULT_RETRIES, MAX_RETRIES);
        int min = number(policy, "minDelayTarget", DEFAULT_DELAY_SECONDS, MAX_DELAY_SECONDS);
        int max = number(policy, "maxDelayTarget", Math.max(min, DEFAULT_DELAY_SECONDS), MAX_DELAY_SECONDS);
        int immediate = number(policy, "numNoDelayRetries", 0, MAX_RETRIES);
        int beforeBackoff = immediate + number(policy, "numMinDelayRetries", 0, MAX_RETRIES);
        int backoff = retries - beforeBackoff - number(policy, "numMaxDelayRetries", 0, MAX_RETRIES);
        require(min >= 1 && min <= max, "minDelayTarget must be from 1 to maxDelayTarget");
        require(backoff >= 0, "the retries of the phases exceed numRetries");
        return IntStream.range(0, retries)
                .mapToObj(i -> i < immediate
                        ? 0
                        : i >= beforeBackoff + backoff
                                ? max
                                : min + (max - min) * Math.max(0, i - beforeBackoff) / Math.max(1, backoff - 1))
                .toList();
    }

    private static int number(JsonNode policy, String name, int standard, int max) {
        int value = policy.hasNonNull(name) ? policy.path(name).asInt(-1) : standard;
        require(value >= 0 && value <= max, "%s must be from 0 to %d".formatted(name, max));
        return value;
    }

    private static void require(boolean holds, String message) {
        if (!holds) {
            throw new IllegalArgumentException(message);
        }
    }
}
