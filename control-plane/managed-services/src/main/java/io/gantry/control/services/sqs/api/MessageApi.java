package io.gantry.control.services.sqs.api;

import static io.gantry.control.services.sqs.api.QueueApi.QUEUE;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.ErrorType;
import io.gantry.control.aws.ModelCopy;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.api.Operation;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.aws.metric.MetricRecorder;
import io.gantry.control.aws.metric.Statistics;
import io.gantry.control.services.sqs.access.QueueAccess;
import io.gantry.control.services.sqs.access.Queues;
import io.gantry.control.services.sqs.core.QueueRow;
import io.gantry.control.services.sqs.message.Messages;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.cloudwatch.model.StandardUnit;
import software.amazon.awssdk.services.sqs.model.BatchResultErrorEntry;
import software.amazon.awssdk.services.sqs.model.ChangeMessageVisibilityBatchRequest;
import software.amazon.awssdk.services.sqs.model.ChangeMessageVisibilityBatchRequestEntry;
import software.amazon.awssdk.services.sqs.model.ChangeMessageVisibilityBatchResponse;
import software.amazon.awssdk.services.sqs.model.ChangeMessageVisibilityBatchResultEntry;
import software.amazon.awssdk.services.sqs.model.ChangeMessageVisibilityRequest;
import software.amazon.awssdk.services.sqs.model.ChangeMessageVisibilityResponse;
import software.amazon.awssdk.services.sqs.model.DeleteMessageBatchRequest;
import software.amazon.awssdk.services.sqs.model.DeleteMessageBatchRequestEntry;
import software.amazon.awssdk.services.sqs.model.DeleteMessageBatchResponse;
import software.amazon.awssdk.services.sqs.model.DeleteMessageBatchResultEntry;
import software.amazon.awssdk.services.sqs.model.DeleteMessageRequest;
import software.amazon.awssdk.services.sqs.model.DeleteMessageResponse;
import software.amazon.awssdk.services.sqs.model.Message;
import software.amazon.awssdk.services.sqs.model.MessageSystemAttributeValue;
import software.amazon.awssdk.services.sqs.model.ReceiveMessageRequest;
import software.amazon.awssdk.services.sqs.model.ReceiveMessageResponse;
import software.amazon.awssdk.services.sqs.model.SendMessageBatchRequest;
import software.amazon.awssdk.services.sqs.model.SendMessageBatchRequestEntry;
import software.amazon.awssdk.services.sqs.model.SendMessageBatchResponse;
import software.amazon.awssdk.services.sqs.model.SendMessageRequest;
import software.amazon.awssdk.services.sqs.model.SendMessageResponse;

/** Serves messages. A single message goes to the engine as a batch of one. */
public record MessageApi(Queues queues) {
    public void declare(ServiceApi service) {
        data(service.read(SendMessageRequest.class, this::send)).sensitive("MessageBody", "MessageAttributes");
        data(service.read(
                        SendMessageBatchRequest.class, (context, request) -> send(context, request, request.entries())))
                .sensitive("Entries");
        data(service.read(DeleteMessageRequest.class, (context, request) -> {
            var entry = DeleteMessageBatchRequestEntry.builder()
                    .id("0")
                    .receiptHandle(request.receiptHandle())
                    .build();
            requireSuccess(delete(context, request, List.of(entry)).failed());
            return DeleteMessageResponse.builder().build();
        }));
        data(service.read(
                DeleteMessageBatchRequest.class, (context, request) -> delete(context, request, request.entries())));
        data(service.read(ChangeMessageVisibilityRequest.class, (context, request) -> {
            requireSuccess(changeVisibility(
                            context,
                            request,
                            List.of(ModelCopy.into(ChangeMessageVisibilityBatchRequestEntry.builder(), request)
                                    .id("0")
                                    .build()))
                    .failed());
            return ChangeMessageVisibilityResponse.builder().build();
        }));
        data(service.read(
                ChangeMessageVisibilityBatchRequest.class,
                (context, request) -> changeVisibility(context, request, request.entries())));
        // The model allows only attributes of queues in AttributeNames, but AWS takes those of messages there.
        service.read(ReceiveMessageRequest.class, this::receive)
                .on(QUEUE)
                .unvalidated()
                .validates(request -> MessageRules.requireQueueUrl(request.queueUrl()));
    }

    private static <Q extends SdkPojo> Operation<Q> data(Operation<Q> operation) {
        if (operation.name().endsWith("Batch")) {
            operation.action(operation.action().replace("Batch", "")).validates(MessageRules::validateBatch);
        }
        return operation.on(QUEUE).level(Operation.Level.DATA_WRITE);
    }

    private QueueAccess open(RequestContext context, SdkPojo request) {
        return new QueueAccess(queues, context, QUEUE.get(context, request));
    }

    private static void requireSuccess(List<BatchResultErrorEntry> failed) {
        if (!failed.isEmpty()) {
            var error = failed.getFirst();
            throw AwsErrors.of(
                    Boolean.TRUE.equals(error.senderFault()) ? 400 : 503,
                    error.code(),
                    String.valueOf(error.message()));
        }
    }

    private SdkPojo send(RequestContext context, SendMessageRequest request) {
        var sent = send(
                context,
                request,
                List.of(ModelCopy.into(SendMessageBatchRequestEntry.builder(), request)
                        .id("0")
                        .build()));
        requireSuccess(sent.failed());
        return ModelCopy.into(SendMessageResponse.builder(), sent.successful().getFirst())
                .build();
    }

    private SendMessageBatchResponse send(
            RequestContext context, SdkPojo request, List<SendMessageBatchRequestEntry> entries) {
        QueueAccess queue = open(context, request);
        new ErrorType("BatchRequestTooLong")
                .unless(
                        entries.size() == 1
                                || entries.stream().mapToInt(Messages::size).sum() <= MessageRules.MAX_BYTES,
                        "Batch requests cannot be longer than 1048576 bytes.");
        new ErrorType(503, "OverLimit")
                .unless(
                        !queue.row().model().full(),
                        "The storage of the queues is nearly full. Consume or purge messages, or raise the setting sqs-storage.");
        var failed = new ArrayList<BatchResultErrorEntry>();
        var valid = new ArrayList<SendMessageBatchRequestEntry>();
        for (var entry : entries) {
            try {
                MessageRules.validate(queue.row().model(), entry);
                valid.add(withTraceHeader(entry, context.caller().header("x-amzn-trace-id")));
            } catch (AwsServiceException invalid) {
                failed.add(Messages.failure(
                        entry.id(),
                        invalid.awsErrorDetails().errorCode(),
                        invalid.awsErrorDetails().errorMessage()));
            }
        }
        var sent = valid.isEmpty() ? SendMessageBatchResponse.builder().build() : queue.send(valid);
        failed.addAll(sent.failed());
        MetricRecorder metrics = queue.metrics();
        metrics.count("NumberOfMessagesSent", sent.successful().size());
        valid.forEach(
                each -> metrics.record("SentMessageSize", StandardUnit.BYTES, Statistics.of(Messages.size(each))));
        return SendMessageBatchResponse.builder()
                .successful(sent.successful().stream()
                        .map(each -> each.copy(it -> it.md5OfMessageSystemAttributes(null)))
                        .toList())
                .failed(failed)
                .build();
    }

    /** The message's own attribute takes precedence over the header of its request. */
    private static SendMessageBatchRequestEntry withTraceHeader(
            SendMessageBatchRequestEntry message, @Nullable String header) {
        if (header == null
                || header.isEmpty()
                || header.length() > MessageRules.MAX_TRACE_LENGTH
                || message.messageSystemAttributesAsStrings().containsKey(Messages.TRACE)) {
            return message;
        }
        var value = MessageSystemAttributeValue.builder()
                .dataType("String")
                .stringValue(header)
                .build();
        return message.copy(it -> it.messageSystemAttributesWithStrings(Map.of(Messages.TRACE, value)));
    }

    private DeleteMessageBatchResponse delete(
            RequestContext context, SdkPojo request, List<DeleteMessageBatchRequestEntry> entries) {
        QueueAccess queue = open(context, request);
        List<BatchResultErrorEntry> failed = queue.delete(entries);
        queue.metrics().count("NumberOfMessagesDeleted", entries.size() - failed.size());
        return DeleteMessageBatchResponse.builder()
                .failed(failed)
                .successful(without(failed, entries.stream().map(DeleteMessageBatchRequestEntry::id))
                        .map(id ->
                                DeleteMessageBatchResultEntry.builder().id(id).build())
                        .toList())
                .build();
    }

    private ChangeMessageVisibilityBatchResponse changeVisibility(
            RequestContext context, SdkPojo request, List<ChangeMessageVisibilityBatchRequestEntry> entries) {
        List<BatchResultErrorEntry> failed = open(context, request)
                .changeVisibility(
                        entries.stream().map(MessageApi::withValidTimeout).toList());
        return ChangeMessageVisibilityBatchResponse.builder()
                .failed(failed)
                .successful(without(failed, entries.stream().map(ChangeMessageVisibilityBatchRequestEntry::id))
                        .map(id -> ChangeMessageVisibilityBatchResultEntry.builder()
                                .id(id)
                                .build())
                        .toList())
                .build();
    }

    private static Stream<String> without(List<BatchResultErrorEntry> failed, Stream<String> ids) {
        return ids.filter(id -> failed.stream().noneMatch(error -> error.id().equals(id)));
    }

    private static ChangeMessageVisibilityBatchRequestEntry withValidTimeout(
            ChangeMessageVisibilityBatchRequestEntry entry) {
        return entry.copy(it -> it.visibilityTimeout(MessageRules.range(
                "VisibilityTimeout", entry.visibilityTimeout(), 0, 0, MessageRules.MAX_VISIBILITY_SECONDS)));
    }

    private SdkPojo receive(RequestContext context, ReceiveMessageRequest request) {
        QueueAccess queue = open(context, request);
        QueueRow row = queue.row().model();
        List<Message> messages = queue.receive(
                MessageRules.range("MaxNumberOfMessages", request.maxNumberOfMessages(), 1, 1, MessageRules.MAX_BATCH),
                MessageRules.range(
                        "VisibilityTimeout",
                        request.visibilityTimeout(),
                        row.number("VisibilityTimeout"),
                        0,
                        MessageRules.MAX_VISIBILITY_SECONDS),
                MessageRules.range(
                        "WaitTimeSeconds",
                        request.waitTimeSeconds(),
                        row.number("ReceiveMessageWaitTimeSeconds"),
                        0,
                        20),
                MessageRules.attemptId(request.receiveRequestAttemptId()));
        queue.metrics()
                .count(
                        messages.isEmpty() ? "NumberOfEmptyReceives" : "NumberOfMessagesReceived",
                        Math.max(1, messages.size()));
        List<String> system = RequestMembers.texts(request, "AttributeNames", "MessageSystemAttributeNames");
        List<String> own = RequestMembers.texts(request, "MessageAttributeNames");
        return ReceiveMessageResponse.builder()
                .messages(
                        messages.isEmpty()
                                ? null
                                : messages.stream()
                                        .map(each -> Messages.select(each, system, own))
                                        .toList())
                .build();
    }
}
