package io.gantry.control.services.sqs.core;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * A queue.
 *
 * @param engineName unique among all accounts, and new after each purge, which the engine would not
 *     store
 * @param attributes valid, and with their defaults
 * @param full whether sends are rejected, because the engine's memory is running out
 */
public record QueueRow(
        String engineName, Map<String, String> attributes, long modifiedAtMillis, boolean full) {
    public QueueRow {
        attributes = Collections.unmodifiableMap(new TreeMap<>(attributes));
    }

    public int number(String attribute) {
        return Integer.parseInt(attributes.getOrDefault(attribute, "0"));
    }

    public boolean isFifo() {
        return attributes.containsKey("FifoQueue");
    }

    /** Missing if the attribute is not set. */
    public JsonNode document(String attribute) {
        return JsonMapper.shared().readTree(attributes.getOrDefault(attribute, ""));
    }

    /** Empty if it has no dead-letter queue. */
    public String deadLetterArn() {
        return document("RedrivePolicy").path("deadLetterTargetArn").asString("");
    }

    public long retentionMillis() {
        return 1_000L * number("MessageRetentionPeriod");
    }
}
