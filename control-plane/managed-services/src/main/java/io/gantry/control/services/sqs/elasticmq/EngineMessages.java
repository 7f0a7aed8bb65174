package io.gantry.control.services.sqs.elasticmq;

import static io.gantry.control.services.sqs.message.Messages.GROUP;
import static io.gantry.control.services.sqs.message.Messages.SENT;
import static io.gantry.control.services.sqs.message.Messages.TRACE;

import io.gantry.control.services.sqs.core.QueueRow;
import io.gantry.control.services.sqs.message.Messages;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import software.amazon.awssdk.services.sqs.model.Message;
import software.amazon.awssdk.services.sqs.model.MessageSystemAttributeValue;
import software.amazon.awssdk.services.sqs.model.SendMessageBatchRequestEntry;
import tools.jackson.databind.json.JsonMapper;

/**
 * Translates messages for the engine. The system attributes that it would not keep are stored as JSON in its trace
 * header.
 */
final class EngineMessages {
    private static final String ID = "MessageId";

    private EngineMessages() {}

    /** Applies the queue's delay and deduplication to a valid message. */
    static SendMessageBatchRequestEntry toEngine(
            QueueRow queue, SendMessageBatchRequestEntry message, String senderId, long nowMillis) {
        var kept = new TreeMap<>(Messages.systemAttributes(queue, message, senderId));
        kept.put(SENT, Long.toString(nowMillis));
        var entry = message.toBuilder();
        String id = kept.get(Messages.DEDUPLICATION);
        if (id != null) {
            String key = queue.deduplicationKey(message.messageGroupId(), id);
            entry.delaySeconds(null).messageDeduplicationId(key.equals(id) ? id : Messages.sha256(key));
        } else {
            entry.messageGroupId(null).delaySeconds(Messages.delaySeconds(queue, message));
        }
        return keeping(entry, kept);
    }

    /** The copy for a dead-letter queue, with the same id. In a standard queue it also keeps its age. */
    static SendMessageBatchRequestEntry toDeadLetter(Message message, boolean fifo, String sourceArn, long nowMillis) {
        var kept = new TreeMap<>(message.attributesAsStrings());
        kept.keySet().retainAll(Set.of(TRACE, GROUP, Messages.SENDER, fifo ? ID : SENT));
        kept.putIfAbsent(SENT, Long.toString(nowMillis));
        kept.putAll(Map.of(ID, message.messageId(), Messages.SOURCE, sourceArn));
        var entry = SendMessageBatchRequestEntry.builder()
                .id("0")
                .messageBody(message.body())
                .messageAttributes(message.messageAttributes());
        return keeping(
                fifo
                        ? entry.messageGroupId(kept.get(GROUP))
                                .messageDeduplicationId(
                                        Messages.sha256(message.receiptHandle().split("#", 2)[0]))
                        : entry,
                kept);
    }

    private static SendMessageBatchRequestEntry keeping(
            SendMessageBatchRequestEntry.Builder entry, Map<String, String> attributes) {
        return entry.messageSystemAttributesWithStrings(Map.of(
                        TRACE,
                        MessageSystemAttributeValue.builder()
                                .dataType("String")
                                .stringValue(JsonMapper.shared().writeValueAsString(attributes))
                                .build()))
                .build();
    }

    static Message fromEngine(Message message) {
        var attributes = new TreeMap<>(message.attributesAsStrings());
        if (attributes.getOrDefault(TRACE, "").startsWith("{")) {
            JsonMapper.shared()
                    .readTree(attributes.remove(TRACE))
                    .forEachEntry((name, value) -> attributes.put(name, value.asString()));
        }
        return message.toBuilder()
                .messageId(Objects.requireNonNullElse(attributes.remove(ID), message.messageId()))
                .attributesWithStrings(attributes)
                .build();
    }
}
