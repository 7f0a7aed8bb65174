package io.gantry.control.services.sqs.elasticmq;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.ModelCopy;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.services.engines.client.EngineReply;
import io.gantry.control.services.sqs.core.Depth;
import io.gantry.control.services.sqs.core.QueueRow;
import io.gantry.control.services.sqs.core.SqsState;
import io.gantry.control.services.sqs.message.Messages;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.sqs.model.BatchResultErrorEntry;
import software.amazon.awssdk.services.sqs.model.ChangeMessageVisibilityBatchRequest;
import software.amazon.awssdk.services.sqs.model.ChangeMessageVisibilityBatchRequestEntry;
import software.amazon.awssdk.services.sqs.model.ChangeMessageVisibilityBatchResponse;
import software.amazon.awssdk.services.sqs.model.CreateQueueRequest;
import software.amazon.awssdk.services.sqs.model.DeleteMessageBatchRequest;
import software.amazon.awssdk.services.sqs.model.DeleteMessageBatchRequestEntry;
import software.amazon.awssdk.services.sqs.model.DeleteMessageBatchResponse;
import software.amazon.awssdk.services.sqs.model.DeleteMessageRequest;
import software.amazon.awssdk.services.sqs.model.DeleteQueueRequest;
import software.amazon.awssdk.services.sqs.model.GetQueueAttributesRequest;
import software.amazon.awssdk.services.sqs.model.GetQueueAttributesResponse;
import software.amazon.awssdk.services.sqs.model.Message;
import software.amazon.awssdk.services.sqs.model.ReceiveMessageRequest;
import software.amazon.awssdk.services.sqs.model.ReceiveMessageResponse;
import software.amazon.awssdk.services.sqs.model.SendMessageBatchRequest;
import software.amazon.awssdk.services.sqs.model.SendMessageBatchRequestEntry;
import software.amazon.awssdk.services.sqs.model.SendMessageBatchResponse;
import software.amazon.awssdk.services.sqs.model.SendMessageBatchResultEntry;
import software.amazon.awssdk.services.sqs.model.SendMessageRequest;
import software.amazon.awssdk.services.sqs.model.SendMessageResponse;
import software.amazon.awssdk.services.sqs.model.SetQueueAttributesRequest;
import software.amazon.awssdk.services.sqs.model.SetQueueAttributesResponse;

/**
 * One queue in its engine, which is created at its first use. Retention and dead letters are handled here: the engine
 * has no retention, and its own move is not safe against a kill.
 */
public record EngineQueue(QueueEngine engine, AccountRegion region, Resource<QueueRow> row, boolean waits) {
    private static final Set<String> MISSING = Set.of("QueueDoesNotExist", "NonExistentQueue");
    private static final Pattern RECEIPT = Pattern.compile("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}#[0-9a-f-]{36}");
    private static final long MAX_DISCARD_MILLIS = 2_000;

    public static boolean isReceipt(String handle) {
        return RECEIPT.matcher(handle).matches();
    }

    public static String messageIdOf(String receipt) {
        return receipt.substring(0, receipt.indexOf('#'));
    }

    private String url() {
        return "http://localhost/000000000000/" + row.model().engineName();
    }

    /** Other queues get their delay with each message. */
    private Map<String, String> fifoDelay() {
        return Map.of("DelaySeconds", Integer.toString(row.model().number("DelaySeconds")));
    }

    private <R extends SdkPojo> R call(SdkPojo request, Class<R> response) {
        EngineReply reply = engine.call(region, request, waits);
        if (MISSING.contains(reply.errorCode())) {
            var attributes = new HashMap<>(fifoDelay());
            attributes.put("FifoQueue", "true");
            engine.call(
                    region,
                    CreateQueueRequest.builder()
                            .queueName(row.model().engineName())
                            .attributesWithStrings(row.model().isFifo() ? attributes : null)
                            .build(),
                    waits);
            reply = engine.call(region, request, waits);
        }
        if (reply.status() >= 500 || MISSING.contains(reply.errorCode())) {
            throw AwsErrors.of(500, "InternalError", "The queue engine failed. " + reply.message());
        }
        if (reply.status() != 200) {
            throw AwsErrors.of(
                    reply.errorCode(), reply.message().replace(row.model().engineName(), row.id()));
        }
        return reply.as(response);
    }

    /** Whether it is gone. */
    boolean drop() {
        EngineReply reply =
                engine.call(region, DeleteQueueRequest.builder().queueUrl(url()).build(), waits);
        return reply.status() == 200 || MISSING.contains(reply.errorCode());
    }

    /** Also brings its delay up to date. */
    public Depth depth() {
        var values = new HashMap<>(call(
                        GetQueueAttributesRequest.builder()
                                .queueUrl(url())
                                .attributeNamesWithStrings("All")
                                .build(),
                        GetQueueAttributesResponse.class)
                .attributesAsStrings());
        if (row.model().isFifo() && !values.entrySet().containsAll(fifoDelay().entrySet())) {
            call(
                    SetQueueAttributesRequest.builder()
                            .queueUrl(url())
                            .attributesWithStrings(fifoDelay())
                            .build(),
                    SetQueueAttributesResponse.class);
        }
        List<Long> counts = Depth.ATTRIBUTES.stream()
                .map(name -> Long.valueOf(values.getOrDefault(name, "0")))
                .toList();
        return new Depth(counts.get(0), counts.get(1), counts.get(2));
    }

    /** Takes valid messages. */
    public SendMessageBatchResponse send(List<SendMessageBatchRequestEntry> entries) {
        return store(entries.stream()
                .map(each -> EngineMessages.toEngine(row.model(), each, region.account(), now()))
                .toList());
    }

    /** The engine stores the entries of a batch in any order. */
    private SendMessageBatchResponse store(List<SendMessageBatchRequestEntry> entries) {
        return row.model().isFifo()
                ? SendMessageBatchResponse.builder()
                        .successful(entries.stream().map(this::sendOne).toList())
                        .build()
                : call(
                        SendMessageBatchRequest.builder()
                                .queueUrl(url())
                                .entries(entries)
                                .build(),
                        SendMessageBatchResponse.class);
    }

    private SendMessageBatchResultEntry sendOne(SendMessageBatchRequestEntry entry) {
        SendMessageResponse response = call(
                ModelCopy.into(SendMessageRequest.builder(), entry)
                        .queueUrl(url())
                        .build(),
                SendMessageResponse.class);
        return ModelCopy.into(SendMessageBatchResultEntry.builder(), response)
                .id(entry.id())
                .build();
    }

    /** Returns the entries that failed. As in AWS, an outdated receipt is no error. */
    public List<BatchResultErrorEntry> delete(List<DeleteMessageBatchRequestEntry> entries) {
        var request = DeleteMessageBatchRequest.builder()
                .queueUrl(url())
                .entries(entries)
                .build();
        return call(request, DeleteMessageBatchResponse.class).failed().stream()
                .filter(each -> !each.code().equals("ReceiptHandleIsInvalid"))
                .toList();
    }

    /** Returns the entries that failed. */
    public List<BatchResultErrorEntry> changeVisibility(List<ChangeMessageVisibilityBatchRequestEntry> entries) {
        return call(
                        ChangeMessageVisibilityBatchRequest.builder()
                                .queueUrl(url())
                                .entries(entries)
                                .build(),
                        ChangeMessageVisibilityBatchResponse.class)
                .failed();
    }

    /** Receives messages with all their attributes, also those that have expired or were received too often. */
    public List<Message> fetch(int max, int visibilitySeconds, int waitSeconds) {
        var request = ReceiveMessageRequest.builder()
                .queueUrl(url())
                .maxNumberOfMessages(max)
                .visibilityTimeout(visibilitySeconds)
                .waitTimeSeconds(waitSeconds)
                .messageSystemAttributeNamesWithStrings("All")
                .messageAttributeNames("All")
                .build();
        return call(request, ReceiveMessageResponse.class).messages().stream()
                .map(EngineMessages::fromEngine)
                .toList();
    }

    public List<Message> receive(int max, int visibilitySeconds, int waitSeconds) {
        long end = now() + MAX_DISCARD_MILLIS;
        while (true) {
            List<Message> received = fetch(max, visibilitySeconds, waitSeconds);
            List<Message> kept =
                    received.stream().filter(each -> !discard(each)).toList();
            if (!kept.isEmpty() || received.isEmpty() || now() > end) {
                return kept;
            }
        }
    }

    /** Deletes a message that has expired, or once its dead-letter queue has it. */
    private boolean discard(Message message) {
        QueueRow queue = row.model();
        if (now() - Long.parseLong(Messages.attribute(message, Messages.SENT)) <= 1_000L * queue.retentionSeconds()) {
            Resource<QueueRow> target = Integer.parseInt(Messages.attribute(message, Messages.RECEIVES))
                            > queue.maxReceiveCount()
                    ? SqsState.deadLetterQueue(engine.node.replica().state().in(region), queue)
                    : null;
            if (target == null
                    || engine.open(region, target, waits)
                            .store(List.of(EngineMessages.toDeadLetter(
                                    message, queue.isFifo(), SqsState.arn(region, row.id()), now())))
                            .successful()
                            .isEmpty()) {
                return false;
            }
        }
        engine.call(
                region,
                DeleteMessageRequest.builder()
                        .queueUrl(url())
                        .receiptHandle(message.receiptHandle())
                        .build(),
                waits);
        return true;
    }

    private long now() {
        return engine.node.clock().nowMillis();
    }
}
