package io.gantry.system;

import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.system.QueueCall.Content;
import io.gantry.system.QueueCall.Delete;
import io.gantry.system.QueueCall.Delivery;
import io.gantry.system.QueueCall.Receive;
import io.gantry.system.QueueCall.Send;
import io.gantry.system.QueueCall.Span;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.sqs.SqsClient;
import software.amazon.awssdk.services.sqs.SqsClientBuilder;
import software.amazon.awssdk.services.sqs.model.Message;
import software.amazon.awssdk.services.sqs.model.MessageAttributeValue;
import software.amazon.awssdk.services.sqs.model.MessageSystemAttributeName;
import software.amazon.awssdk.services.sqs.model.QueueAttributeName;

/** Calls a queue through each node in turn, and records every call for {@link QueueChecker}. */
final class RecordedQueue {
    static final Duration MAX_OUTAGE = Duration.ofSeconds(30);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final int MAX_REPORTED_VIOLATIONS = 10;
    private static final long ORIGIN = System.nanoTime();

    final String name;
    private final List<SqsClient> nodes;
    private final Duration queueDelay;
    private final AtomicInteger turn = new AtomicInteger();
    private final AtomicInteger numbers = new AtomicInteger();
    private final Queue<QueueCall> history = new ConcurrentLinkedQueue<>();
    private final Map<String, Integer> failures = new ConcurrentSkipListMap<>();

    /** Errors with a 4xx status, which no fault excuses. */
    private final Queue<String> rejections = new ConcurrentLinkedQueue<>();

    /** Creates the queue, as a FIFO queue if its name says so. The clients must come from {@link #builder}. */
    RecordedQueue(List<SqsClient> nodes, String name, Duration delay) {
        this.nodes = nodes;
        this.name = name;
        queueDelay = delay;
        String seconds = Long.toString(delay.toSeconds());
        nodes.getFirst()
                .createQueue(r -> r.queueName(name)
                        .attributesWithStrings(
                                isFifo()
                                        ? Map.of("DelaySeconds", seconds, "FifoQueue", "true")
                                        : Map.of("DelaySeconds", seconds)));
    }

    /** For a client that makes each call once, so that the history has all attempts. */
    static SqsClientBuilder builder() {
        return SqsClient.builder()
                .overrideConfiguration(
                        o -> o.retryStrategy(AwsRetryStrategy.doNotRetry()).apiCallTimeout(TIMEOUT));
    }

    /** The time of the history. */
    static long now() {
        return System.nanoTime() - ORIGIN;
    }

    /** Prints an event with the time of the logs, which it returns, and that of the history. */
    static Instant log(String event) {
        Instant time = Instant.now();
        System.out.printf("%s (%d s) %s%n", time, Duration.ofNanos(now()).toSeconds(), event);
        return time;
    }

    boolean isFifo() {
        return name.endsWith(".fifo");
    }

    /** A standard queue ignores the group. */
    Content newMessage(String group) {
        int number = numbers.incrementAndGet();
        return new Content(
                "m" + number,
                isFifo() ? group : null,
                Map.of("String", "é " + number, "Number.int", Integer.toString(number), "Binary", "\0" + number));
    }

    /** Returns whether the send was acknowledged. A FIFO message's body is its deduplication id. */
    boolean send(Content content) {
        return send(content, null);
    }

    boolean send(Content content, @Nullable Duration delay) {
        long start = now();
        String id = attempt(sqs -> sqs.sendMessage(r -> r.queueUrl(name)
                        .messageBody(content.body())
                        .messageGroupId(content.group())
                        .messageDeduplicationId(isFifo() ? content.body() : null)
                        .delaySeconds(delay == null ? null : Math.toIntExact(delay.toSeconds()))
                        .messageAttributes(encode(content.attributes())))
                .messageId());
        history.add(new Send(new Span(start, now()), content, delay == null ? queueDelay : delay, id));
        return id != null;
    }

    /** Waits for up to a second. Returns no messages if the call fails. */
    List<Message> receive(int count, Duration visibility) {
        long start = now();
        List<Message> reply = attempt(sqs -> sqs.receiveMessage(r -> r.queueUrl(name)
                        .maxNumberOfMessages(count)
                        .visibilityTimeout(Math.toIntExact(visibility.toSeconds()))
                        .waitTimeSeconds(1)
                        .messageAttributeNames("All")
                        .messageSystemAttributeNames(MessageSystemAttributeName.ALL))
                .messages());
        List<Message> messages = reply == null ? List.of() : reply;
        history.add(new Receive(
                new Span(start, now()),
                reply != null,
                visibility,
                messages.stream().map(RecordedQueue::decode).toList()));
        return messages;
    }

    /** Returns whether the delete was acknowledged. */
    boolean delete(Message message) {
        long start = now();
        boolean acknowledged = false;
        try {
            nextNode().deleteMessage(r -> r.queueUrl(name).receiptHandle(message.receiptHandle()));
            acknowledged = true;
        } catch (SdkException failure) {
            if (isFifo() && isRejection(failure) && isReceiptOutdated(message)) {
                failures.merge("outdated receipt", 1, Integer::sum);
                return false;
            }
            count(failure);
        }
        history.add(new Delete(new Span(start, now()), acknowledged, message.body()));
        return acknowledged;
    }

    /** Whether the visibility timeout of some delivery of the message may have ended. */
    private boolean isReceiptOutdated(Message message) {
        return history.stream()
                .anyMatch(call -> call instanceof Receive receive
                        && receive.span().start() + receive.visibility().toNanos() <= now()
                        && receive.deliveries().stream()
                                .anyMatch(each -> each.content().body().equals(message.body())));
    }

    /** Whether the queue reports no visible, in-flight or delayed message. */
    boolean isEmpty() {
        Map<String, String> counts = attempt(sqs -> sqs.getQueueAttributes(r -> r.queueUrl(name)
                        .attributeNames(
                                QueueAttributeName.APPROXIMATE_NUMBER_OF_MESSAGES,
                                QueueAttributeName.APPROXIMATE_NUMBER_OF_MESSAGES_NOT_VISIBLE,
                                QueueAttributeName.APPROXIMATE_NUMBER_OF_MESSAGES_DELAYED))
                .attributesAsStrings());
        return counts != null && List.copyOf(counts.values()).equals(List.of("0", "0", "0"));
    }

    /** Whether a send and a receive that began after a time have been acknowledged. */
    boolean hasServedSince(long time) {
        return List.of(Send.class, Receive.class).stream()
                .allMatch(type -> history.stream()
                        .anyMatch(call -> type.isInstance(call)
                                && call.acknowledged()
                                && call.span().start() > time));
    }

    /** Prints the counts, and fails on any violation. The queue must have been emptied. */
    void verify() {
        List<QueueCall> calls = List.copyOf(history);
        List<QueueChecker.Violation> violations = QueueChecker.check(calls);
        var counts = new TreeMap<String, Integer>();
        for (QueueCall call : calls) {
            counts.merge(call.getClass().getSimpleName() + (call.acknowledged() ? "" : " unknown"), 1, Integer::sum);
            if (call instanceof Receive receive) {
                counts.merge("Delivery", receive.deliveries().size(), Integer::sum);
            }
        }
        violations.forEach(each -> counts.merge(each.kind().name(), 1, Integer::sum));
        System.out.printf("%s: %s%n  failures: %s%n", name, counts, failures);
        assertThat(violations.stream().limit(MAX_REPORTED_VIOLATIONS))
                .as("%s: %s", name, counts)
                .isEmpty();
        assertThat(rejections).as(name).isEmpty();
        assertThat(counts.get("Delete")).as("deletes of %s", name).isPositive();
    }

    /** Fails if sends or receives have not succeeded for too long. */
    void verifyAvailability() {
        Duration sends = QueueChecker.longestOutage(List.copyOf(history), Send.class);
        Duration receives = QueueChecker.longestOutage(List.copyOf(history), Receive.class);
        System.out.printf(
                "%s: the longest outage was %d ms for sends and %d ms for receives%n",
                name, sends.toMillis(), receives.toMillis());
        assertThat(List.of(sends, receives)).as(name).allMatch(outage -> outage.compareTo(MAX_OUTAGE) < 0);
    }

    private SqsClient nextNode() {
        return nodes.get(turn.getAndIncrement() % nodes.size());
    }

    private <T> @Nullable T attempt(Function<SqsClient, T> call) {
        try {
            return call.apply(nextNode());
        } catch (SdkException failure) {
            count(failure);
            return null;
        }
    }

    private void count(SdkException failure) {
        String text = String.valueOf(failure.getMessage()).replaceFirst("(?s)(, Request ID| \\(SDK Attempt).*", "");
        failures.merge(text, 1, Integer::sum);
        if (isRejection(failure)) {
            rejections.add(text);
        }
    }

    private static boolean isRejection(SdkException failure) {
        return failure instanceof AwsServiceException error && error.statusCode() / 100 == 4;
    }

    /** Each attribute is named after its data type. */
    private static Map<String, MessageAttributeValue> encode(Map<String, String> attributes) {
        return attributes.entrySet().stream().collect(toMap(Map.Entry::getKey, each -> {
            var value = MessageAttributeValue.builder().dataType(each.getKey());
            return (each.getKey().equals("Binary")
                            ? value.binaryValue(SdkBytes.fromUtf8String(each.getValue()))
                            : value.stringValue(each.getValue()))
                    .build();
        }));
    }

    private static Delivery decode(Message message) {
        Map<String, String> attributes = message.messageAttributes().values().stream()
                .collect(toMap(
                        MessageAttributeValue::dataType,
                        value -> value.binaryValue() == null
                                ? value.stringValue()
                                : value.binaryValue().asUtf8String()));
        return new Delivery(
                message.messageId(),
                new Content(
                        message.body(),
                        message.attributes().get(MessageSystemAttributeName.MESSAGE_GROUP_ID),
                        attributes));
    }
}
