package io.gantry.control.services.sqs.message;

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
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.sqs.model.BatchResultErrorEntry;
import software.amazon.awssdk.services.sqs.model.Message;
import software.amazon.awssdk.services.sqs.model.MessageAttributeValue;
import software.amazon.awssdk.services.sqs.model.SendMessageBatchRequestEntry;
import software.amazon.awssdk.utils.Md5Utils;

/** The attributes, sizes and digests of messages. */
public final class Messages {
    public static final String TRACE = "AWSTraceHeader";
    public static final String GROUP = "MessageGroupId";
    public static final String DEDUPLICATION = "MessageDeduplicationId";
    public static final String SENDER = "SenderId";
    public static final String SENT = "SentTimestamp";
    public static final String RECEIVES = "ApproximateReceiveCount";
    public static final String FIRST_RECEIVED = "ApproximateFirstReceiveTimestamp";
    public static final String SEQUENCE = "SequenceNumber";
    public static final String SOURCE = "DeadLetterQueueSourceArn";

    private Messages() {}

    /** The system attributes that a valid message has from its sender. */
    public static Map<String, String> systemAttributes(
            QueueRow queue, SendMessageBatchRequestEntry message, String senderId) {
        var attributes = new TreeMap<>(Map.of(SENDER, senderId));
        message.messageSystemAttributesAsStrings().forEach((name, value) -> attributes.put(name, value.stringValue()));
        attributes.compute(GROUP, (_, _) -> message.messageGroupId());
        if (queue.isFifo()) {
            attributes.put(
                    DEDUPLICATION,
                    Objects.requireNonNullElseGet(
                            message.messageDeduplicationId(), () -> sha256(message.messageBody())));
        }
        return attributes;
    }

    /** A FIFO message has the delay of its queue. */
    public static int delaySeconds(QueueRow queue, SendMessageBatchRequestEntry message) {
        return queue.isFifo() || message.delaySeconds() == null ? queue.number("DelaySeconds") : message.delaySeconds();
    }

    /** A system attribute that the message has. */
    public static String attribute(Message message, String name) {
        return Check.present(message.attributesAsStrings().get(name), name);
    }

    public static BatchResultErrorEntry failure(String id, String code, String message) {
        return BatchResultErrorEntry.builder()
                .id(id)
                .senderFault(true)
                .code(code)
                .message(message)
                .build();
    }

    /**
     * The message with only the attributes that a receiver names. A FIFO dead letter has its id as deduplication id.
     */
    public static Message select(Message message, List<String> systemNames, List<String> names) {
        var system = new TreeMap<>(message.attributesAsStrings());
        if (system.containsKey(SOURCE)) {
            system.replace(DEDUPLICATION, message.messageId());
        }
        system.keySet().removeIf(name -> !isNamed(name, systemNames));
        var own = new TreeMap<>(message.messageAttributes());
        own.keySet().removeIf(name -> !isNamed(name, names));
        return message.toBuilder()
                .attributesWithStrings(system.isEmpty() ? null : system)
                .messageAttributes(own.isEmpty() ? null : own)
                .md5OfMessageAttributes(md5(own))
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
    public static @Nullable String md5(Map<String, MessageAttributeValue> attributes) {
        if (attributes.isEmpty()) {
            return null;
        }
        var out = new ByteArrayOutputStream();
        Consumer<byte[]> field = bytes -> {
            out.writeBytes(
                    ByteBuffer.allocate(Integer.BYTES).putInt(bytes.length).array());
            out.writeBytes(bytes);
        };
        new TreeMap<>(attributes).forEach((name, value) -> {
            field.accept(name.getBytes(UTF_8));
            field.accept(value.dataType().getBytes(UTF_8));
            out.write(value.binaryValue() == null ? 1 : 2);
            field.accept(bytes(value));
        });
        return md5(out.toByteArray());
    }

    public static String md5(byte[] bytes) {
        return HexFormat.of().formatHex(Md5Utils.computeMD5Hash(bytes));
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

    public static String sha256(String text) {
        return HexFormat.of().formatHex(Hash.digest(text.getBytes(UTF_8)));
    }
}
