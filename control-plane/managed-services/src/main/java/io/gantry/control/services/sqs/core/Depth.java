package io.gantry.control.services.sqs.core;

import java.util.List;
import java.util.Map;

/** How many messages a queue has. */
public record Depth(long visible, long inFlight, long delayed) {
    public static final List<String> ATTRIBUTES = List.of(
            "ApproximateNumberOfMessages",
            "ApproximateNumberOfMessagesNotVisible",
            "ApproximateNumberOfMessagesDelayed");

    public long total() {
        return visible + inFlight + delayed;
    }

    public Map<String, Long> attributes() {
        return Map.of(ATTRIBUTES.get(0), visible, ATTRIBUTES.get(1), inFlight, ATTRIBUTES.get(2), delayed);
    }
}
