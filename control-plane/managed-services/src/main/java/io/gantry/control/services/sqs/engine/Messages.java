package io.gantry.control.services.sqs.engine;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.gantry.common.check.Check;
import io.gantry.common.wire.Hash;
import io.gantry.control.services.sqs.core.QueueRow;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import software.amazon.awssdk.services.sqs.model.Message;
import software.amazon.awssdk.services.sqs.model.MessageAttributeValue;
import software.amazon.awssdk.services.sqs.model.MessageSystemAttributeValue;
import software.amazon.awssdk.services.sqs.model.SendMessageBatchRequestEntry;
import software.amazon.awssdk.utils.Md5Utils;
import tools.jackson.databind.json.JsonMapper;

/**
 * Translates messages for the engine. The system attributes that it would not keep are stored as JSON in its trace
 * header.
 */
public final class Messages {
    public static final String TRACE = "AWSTraceHeader";
    private static final String ID = "MessageId";
    private static final String GROUP = "MessageGroupId";
    private static final String DEDUPLICATION = "MessageDeduplicationId";
    private static final String SENT = "SentTimestamp";

    private Messages() {}

    /** Applies the queue's delay and deduplication to a valid message. */
    public static SendMessageBatchRequestEntry toEngine(
            QueueRow queue, SendMessageBatchRequestEntry message, String senderId, long nowMillis) {
        var kept = new TreeMap<>(Map.of("SenderId", senderId, SENT, Long.toString(nowMillis)));
        message.messageSystemAttributesAsStrings().forEach((name, value) -> kept.put(name, value.stringValue()));
        var entry = message.toBuilder();
        if (queue.isFifo()) {
            String id = Objects.requireNonNullElseGet(
                    message.messageDeduplicationId(), () -> sha256(message.messageBody()));
            kept.put(DEDUPLICATION, id);
            entry.delaySeconds(null)
                    .messageDeduplicationId(
                            "queue".equals(queue.attributes().get("DeduplicationScope"))
                                    ? id
                                    : sha256(message.messageGroupId() + ' ' + id));
        } else {
            kept.compute(GROUP, (_, _) -> message.messageGroupId());
            entry.messageGroupId(null)
                    .delaySeconds(Objects.requireNonNullElse(message.delaySeconds(), queue.number("DelaySeconds")));
        }
        return keeping(entry, kept);
    }

    /** The copy for a dead-letter queue, with the same id. In a standard queue it also keeps its age. */
    public static SendMessageBatchRequestEntry toDeadLetter(
            Message message, boolean fifo, String sourceArn, long nowMillis) {
        var kept = new TreeMap<>(message.attributesAsStrings());
        kept.keySet().retainAll(Set.of(TRACE, GROUP, "SenderId", fifo ? ID : SENT));
        kept.putIfAbsent(SENT, Long.toString(nowMillis));
        kept.putAll(Map.of(ID, message.messageId(), "DeadLetterQueueSourceArn", sourceArn));
        var entry = SendMessageBatchRequestEntry.builder()
                .id("0")
                .messageBody(message.body())
                .messageAttributes(message.messageAttributes());
        return keeping(
                fifo
                        ? entry.messageGroupId(kept.get(GROUP))
                                .messageDeduplicationId(
                                        sha256(message.receiptHandle().split("#", 2)[0]))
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

    public static Message fromEngine(Message message) {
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

    public static boolean isExpired(QueueRow queue, Message message, long nowMillis) {
        return nowMillis - sentAt(message) > queue.retentionMillis();
    }

    public static long sentAt(Message message) {
        return Long.parseLong(Check.present(message.attributesAsStrings().get(SENT), SENT));
    }

    public static boolean isExhausted(QueueRow queue, Message message) {
        return Integer.parseInt(message.attributesAsStrings().getOrDefault("ApproximateReceiveCount", "1"))
                > queue.maxReceiveCount();
    }

    /** The message with only the attributes that a receiver names. */
    public static Message select(Message message, List<String> systemNames, List<String> names) {
        var system = new TreeMap<>(message.attributesAsStrings());
        system.keySet().removeIf(name -> !isNamed(name, systemNames));
        var own = new TreeMap<>(message.messageAttributes());
        own.keySet().removeIf(name -> !isNamed(name, names));
        return message.toBuilder()
                .attributesWithStrings(system.isEmpty() ? null : system)
                .messageAttributes(own.isEmpty() ? null : own)
                .md5OfMessageAttributes(own.isEmpty() ? null : md5(own))
                .build();
    }

    private static boolean isNamed(String name, List<String> patterns) {
        return patterns.stream()
                .anyMatch(each -> each.equals("All")
                        || each.equals("*")
                        || each.equals(name)
                        || (each.endsWith(".*") && name.startsWith(each.substring(0, each.length() - 2))));
    }

    /** The SDKs verify this digest. */
    private static String md5(SortedMap<String, MessageAttributeValue> attributes) {
        var out = new ByteArrayOutputStream();
        Consumer<byte[]> field = bytes -> {
            out.writeBytes(
                    ByteBuffer.allocate(Integer.BYTES).putInt(bytes.length).array());
            out.writeBytes(bytes);
        };
        attributes.forEach((name, value) -> {
            field.accept(name.getBytes(UTF_8));
            field.accept(value.dataType().getBytes(UTF_8));
            out.write(value.binaryValue() == null ? 1 : 2);
            field.accept(bytes(value));
        });
        return HexFormat.of().formatHex(Md5Utils.computeMD5Hash(out.toByteArray()));
    }

    public static byte[] bytes(MessageAttributeValue value) {
        return value.binaryValue() != null
                ? value.binaryValue().asByteArrayUnsafe()
                : Objects.requireNonNullElse(value.stringValue(), "").getBytes(UTF_8);
    }

    public static int size(SendMessageBatchRequestEntry message) {
        return message.messageBody().getBytes(UTF_8).length
                + message.messageAttributes().entrySet().stream()
                        .mapToInt(each -> each.getKey().length()
                                + each.getValue().dataType().length()
                                + bytes(each.getValue()).length)
                        .sum();
    }

    private static String sha256(String text) {
        return HexFormat.of().formatHex(Hash.digest(text.getBytes(UTF_8)));
    }
}
