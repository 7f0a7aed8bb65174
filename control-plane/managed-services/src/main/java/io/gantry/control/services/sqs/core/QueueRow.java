package io.gantry.control.services.sqs.core;

import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A queue.
 *
 * @param engineName unique among all accounts, and new after each purge
 * @param attributes valid, and with their defaults
 * @param full whether sends are rejected, because the storage is running out
 */
public record QueueRow(String engineName, Map<String, String> attributes, long modifiedAtMillis, boolean full) {
    /** The normalized form of a RedrivePolicy. */
    private static final Pattern REDRIVE = Pattern.compile("\"(arn:[^\"]+)\",\"maxReceiveCount\":(\\d+)");

    public QueueRow {
        attributes = Collections.unmodifiableMap(new TreeMap<>(attributes));
    }

    public @Nullable String policy() {
        return attributes.get("Policy");
    }

    QueueRow withPolicy(String text) {
        var changed = new TreeMap<>(attributes);
        changed.put("Policy", text);
        return new QueueRow(engineName, changed, modifiedAtMillis, full);
    }

    public int number(String attribute) {
        return Integer.parseInt(attributes.getOrDefault(attribute, "0"));
    }

    public boolean isFifo() {
        return attributes.containsKey("FifoQueue");
    }

    /** Empty if it has no dead-letter queue. */
    public String deadLetterArn() {
        return redrive(1).orElse("");
    }

    public int maxReceiveCount() {
        return redrive(2).map(Integer::valueOf).orElse(Integer.MAX_VALUE);
    }

    private Optional<String> redrive(int group) {
        return REDRIVE.matcher(attributes.getOrDefault("RedrivePolicy", ""))
                .results()
                .findFirst()
                .map(match -> match.group(group));
    }

    public int retentionSeconds() {
        return number("MessageRetentionPeriod");
    }

    /** What a FIFO message has in common with its duplicates. */
    public String deduplicationKey(String groupId, String deduplicationId) {
        return "queue".equals(attributes.get("DeduplicationScope")) ? deduplicationId : groupId + ' ' + deduplicationId;
    }
}
