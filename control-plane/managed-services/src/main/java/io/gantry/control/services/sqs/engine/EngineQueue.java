package io.gantry.control.services.sqs.engine;

import io.gantry.common.model.Arn;
import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.ModelCopy;
import io.gantry.control.aws.metric.MetricRecorder;
import io.gantry.control.aws.metric.Statistics;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.services.engines.client.EngineReply;
import io.gantry.control.services.sqs.core.QueueRow;
import io.gantry.control.services.sqs.core.SqsState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.cloudwatch.model.StandardUnit;
import software.amazon.awssdk.services.sqs.model.BatchResultErrorEntry;
import software.amazon.awssdk.services.sqs.model.ChangeMessageVisibilityBatchRequest;
import software.amazon.awssdk.services.sqs.model.ChangeMessageVisibilityBatchRequestEntry;
import software.amazon.awssdk.services.sqs.model.ChangeMessageVisibilityBatchResponse;
import software.amazon.awssdk.services.sqs.model.CreateQueueRequest;
import software.amazon.awssdk.services.sqs.model.DeleteMessageBatchRequest;
import software.amazon.awssdk.services.sqs.model.DeleteMessageBatchRequestEntry;
import software.amazon.awssdk.services.sqs.model.DeleteMessageBatchResponse;
import software.amazon.awssdk.services.sqs.model.DeleteMessageBatchResultEntry;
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
    public static final List<String> COUNTS = List.of(
            "ApproximateNumberOfMessages",
            "ApproximateNumberOfMessagesNotVisible",
            "ApproximateNumberOfMessagesDelayed");
    private static final Set<String> MISSING = Set.of("QueueDoesNotExist", "NonExistentQueue");
    private static final Pattern RECEIPT = Pattern.compile("[0-9a-f-]{36}#[0-9a-f-]{36}");
    private static final long MAX_DISCARD_MILLIS = 2_000;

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
    public boolean drop() {
        EngineReply reply =
                engine.call(region, DeleteQueueRequest.builder().queueUrl(url()).build(), waits);
        return reply.status() == 200 || MISSING.contains(reply.errorCode());
    }

    /** Its {@link #COUNTS}. Also brings its delay up to date. */
    public Map<String, String> attributes() {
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
        values.keySet().retainAll(COUNTS);
        return values;
    }

    public SendMessageBatchResponse send(List<SendMessageBatchRequestEntry> entries) {
        var sent = row.model().isFifo()
                ? sendInOrder(entries)
                : call(
                        SendMessageBatchRequest.builder()
                                .queueUrl(url())
                                .entries(entries)
                                .build(),
                        SendMessageBatchResponse.class);
        entries.forEach(
                each -> metrics().record("SentMessageSize", StandardUnit.BYTES, Statistics.of(Messages.size(each))));
        return sent;
    }

    /**
     * The engine stores the entries of a batch in any order. It also acknowledges a duplicate whose original it failed
     * to store, which a further write rules out.
     */
    private SendMessageBatchResponse sendInOrder(List<SendMessageBatchRequestEntry> entries) {
        var sent = entries.stream().map(this::sendOne).toList();
        engine.requireStorage(region);
        return SendMessageBatchResponse.builder().successful(sent).build();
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

    void sendProbe() {
        call(SendMessageRequest.builder().queueUrl(url()).messageBody("probe").build(), SendMessageResponse.class);
    }

    /** As in AWS, an outdated receipt is no error. */
    public DeleteMessageBatchResponse delete(List<DeleteMessageBatchRequestEntry> entries) {
        Set<String> wellFormed = entries.stream()
                .filter(each -> RECEIPT.matcher(each.receiptHandle()).matches())
                .map(DeleteMessageBatchRequestEntry::id)
                .collect(Collectors.toSet());
        var request = DeleteMessageBatchRequest.builder()
                .queueUrl(url())
                .entries(entries)
                .build();
        List<BatchResultErrorEntry> failed = call(request, DeleteMessageBatchResponse.class).failed().stream()
                .filter(each -> !(each.code().equals("ReceiptHandleIsInvalid") && wellFormed.contains(each.id())))
                .toList();
        count("NumberOfMessagesDeleted", entries.size() - failed.size());
        return DeleteMessageBatchResponse.builder()
                .failed(failed)
                .successful(entries.stream()
                        .filter(each ->
                                failed.stream().noneMatch(error -> error.id().equals(each.id())))
                        .map(each -> DeleteMessageBatchResultEntry.builder()
                                .id(each.id())
                                .build())
                        .toList())
                .build();
    }

    public ChangeMessageVisibilityBatchResponse changeVisibility(
            List<ChangeMessageVisibilityBatchRequestEntry> entries) {
        var changed = call(
                ChangeMessageVisibilityBatchRequest.builder()
                        .queueUrl(url())
                        .entries(entries)
                        .build(),
                ChangeMessageVisibilityBatchResponse.class);
        return changed.copy(
                it -> it.failed(List.copyOf(changed.failed())).successful(List.copyOf(changed.successful())));
    }

    /** The messages have all their attributes. */
    public List<Message> receive(int max, int visibilitySeconds, int waitSeconds) {
        long end = now() + 1_000L * waitSeconds;
        while (true) {
            var request = ReceiveMessageRequest.builder()
                    .queueUrl(url())
                    .maxNumberOfMessages(max)
                    .visibilityTimeout(visibilitySeconds)
                    .waitTimeSeconds(Math.clamp(Math.ceilDiv(end - now(), 1_000), 0, waitSeconds))
                    .messageSystemAttributeNamesWithStrings("All")
                    .messageAttributeNames("All")
                    .build();
            List<Message> received = call(request, ReceiveMessageResponse.class).messages();
            List<Message> kept = received.stream()
                    .map(Messages::fromEngine)
                    .filter(each -> !discard(each))
                    .toList();
            if (!kept.isEmpty() || received.isEmpty() || now() > end + MAX_DISCARD_MILLIS) {
                return kept;
            }
        }
    }

    /** Deletes a message that has expired, or once its dead-letter queue has it. */
    private boolean discard(Message message) {
        if (!Messages.isExpired(row.model(), message, now())) {
            Resource<QueueRow> target = Messages.isExhausted(row.model(), message)
                    ? SqsState.deadLetterQueue(engine.node.replica().state().in(region), row.model())
                    : null;
            if (target == null || target.model().full()) {
                return false;
            }
            String arn = new Arn("sqs", region.region(), region.account(), row.id()).toString();
            if (engine.open(region, target, waits)
                    .send(List.of(Messages.toDeadLetter(message, row.model().isFifo(), arn, now())))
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

    public void count(String metric, int number) {
        metrics().count(metric, number);
    }

    /** A queue without a name has no metrics. */
    public MetricRecorder metrics() {
        return new MetricRecorder(
                engine.node.metrics(),
                region,
                "AWS/SQS",
                now(),
                row.id().isEmpty() ? List.of() : List.of(List.of("QueueName", row.id())));
    }

    private long now() {
        return engine.node.clock().nowMillis();
    }
}
