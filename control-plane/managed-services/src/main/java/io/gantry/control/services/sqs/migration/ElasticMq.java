package io.gantry.control.services.sqs.migration;

import io.gantry.common.wire.Api;
import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.JsonForm;
import io.gantry.control.services.engines.client.EngineReply;
import io.gantry.control.services.sqs.core.Depth;
import io.gantry.control.services.sqs.core.QueueRow;
import io.gantry.control.services.sqs.message.Messages;
import io.gantry.control.services.sqs.postgres.StoredQueue.Imported;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.sqs.model.DeleteMessageBatchRequest;
import software.amazon.awssdk.services.sqs.model.DeleteMessageBatchRequestEntry;
import software.amazon.awssdk.services.sqs.model.GetQueueAttributesRequest;
import software.amazon.awssdk.services.sqs.model.GetQueueAttributesResponse;
import software.amazon.awssdk.services.sqs.model.Message;
import software.amazon.awssdk.services.sqs.model.ReceiveMessageRequest;
import software.amazon.awssdk.services.sqs.model.ReceiveMessageResponse;
import tools.jackson.databind.json.JsonMapper;

/** Reads and deletes the messages in an ElasticMQ. A queue that it lacks was never used, and counts as empty. */
public final class ElasticMq {
    private static final int BATCH = 10;
    private static final int VISIBILITY_SECONDS = 15;
    private static final Set<String> MISSING = Set.of("QueueDoesNotExist", "NonExistentQueue");
    private static final Pattern RECEIPT =
            Pattern.compile("([0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})#[0-9a-f-]{36}");

    /** Posts a request to the server. */
    interface Transport {
        EngineReply post(String target, byte[] body) throws IOException;
    }

    private final Transport transport;

    ElasticMq(Transport transport) {
        this.transport = transport;
    }

    /** The id of the message that a receipt of ElasticMQ names; null for any other text. */
    public static @Nullable String idInReceipt(String handle) {
        Matcher receipt = RECEIPT.matcher(handle);
        return receipt.matches() ? receipt.group(1) : null;
    }

    private static String url(QueueRow queue) {
        return "http://localhost/000000000000/" + queue.engineName();
    }

    private EngineReply call(SdkPojo request) {
        try {
            EngineReply reply = transport.post(
                    "AmazonSQS." + Api.operationName(request.getClass().getSimpleName()), JsonForm.of(request));
            if (reply.status() != 200 && !MISSING.contains(reply.errorCode())) {
                throw new IOException(reply.message());
            }
            return reply;
        } catch (IOException failure) {
            throw AwsErrors.unavailable("ElasticMQ is not available. " + failure.getMessage());
        }
    }

    /** The number of a queue's messages, with those that are delayed or in flight. */
    long count(QueueRow queue) {
        return call(GetQueueAttributesRequest.builder()
                        .queueUrl(url(queue))
                        .attributeNamesWithStrings(Depth.ATTRIBUTES)
                        .build())
                .as(GetQueueAttributesResponse.class)
                .attributesAsStrings()
                .values()
                .stream()
                .mapToLong(Long::parseLong)
                .sum();
    }

    /** Receives some of the visible messages. */
    List<Imported> receive(QueueRow queue) {
        var request = ReceiveMessageRequest.builder()
                .queueUrl(url(queue))
                .maxNumberOfMessages(BATCH)
                .visibilityTimeout(VISIBILITY_SECONDS)
                .waitTimeSeconds(0)
                .messageSystemAttributeNamesWithStrings("All")
                .messageAttributeNames("All")
                .build();
        return call(request).as(ReceiveMessageResponse.class).messages().stream()
                .map(ElasticMq::convert)
                .toList();
    }

    /**
     * Earlier releases stored the system attributes that ElasticMQ would not keep as JSON in its trace header. After a
     * restart, ElasticMQ delivers FIFO messages out of order and counts sequence numbers from zero again, so a position
     * combines its own timestamp with that number.
     */
    private static Imported convert(Message message) {
        var attributes = new TreeMap<>(message.attributesAsStrings());
        long position = 1_000_000 * Long.parseLong(Messages.attribute(message, Messages.SENT))
                + Long.parseLong(attributes.getOrDefault(Messages.SEQUENCE, "0"));
        if (attributes.getOrDefault(Messages.TRACE, "").startsWith("{")) {
            JsonMapper.shared()
                    .readTree(attributes.remove(Messages.TRACE))
                    .forEachEntry((name, value) -> attributes.put(name, value.asString()));
        }
        // The import's own receive does not count.
        int receives = Integer.parseInt(Messages.attribute(message, Messages.RECEIVES)) - 1;
        if (receives == 0) {
            attributes.remove(Messages.FIRST_RECEIVED);
        }
        Message converted = message.toBuilder()
                .messageId(Objects.requireNonNullElse(attributes.remove("MessageId"), message.messageId()))
                .attributesWithStrings(attributes)
                .build();
        return new Imported(converted, receives, message.messageId(), position);
    }

    /** A message that stays is received again. */
    void delete(QueueRow queue, List<String> receipts) {
        var _ = call(DeleteMessageBatchRequest.builder()
                .queueUrl(url(queue))
                .entries(IntStream.range(0, receipts.size())
                        .mapToObj(i -> DeleteMessageBatchRequestEntry.builder()
                                .id("m" + i)
                                .receiptHandle(receipts.get(i))
                                .build())
                        .toList())
                .build());
    }
}
