package io.gantry.control.services.sqs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.control.TestNode;
import io.gantry.control.services.ecs.stream.TaskCommands;
import io.gantry.control.services.sqs.core.SqsState;
import io.gantry.control.services.sqs.postgres.Database;
import io.gantry.control.services.sqs.postgres.StoredQueue;
import io.gantry.control.services.sqs.postgres.StoredQueue.Imported;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.cloudwatch.CloudWatchClient;
import software.amazon.awssdk.services.cloudwatch.model.Datapoint;
import software.amazon.awssdk.services.cloudwatch.model.Dimension;
import software.amazon.awssdk.services.sqs.SqsClient;
import software.amazon.awssdk.services.sqs.model.ListMessageMoveTasksResultEntry;
import software.amazon.awssdk.services.sqs.model.Message;
import software.amazon.awssdk.services.sqs.model.OverLimitException;
import software.amazon.awssdk.services.sqs.model.ReceiptHandleIsInvalidException;
import software.amazon.awssdk.services.sqs.model.SendMessageResponse;

/** How the store orders, hides, moves and limits messages. */
final class SqsTest extends QueueFixture {
    private static final Map<String, String> FIFO = Map.of("FifoQueue", "true", "ContentBasedDeduplication", "true");

    private void send(String queue, String group, String... bodies) {
        Stream.of(bodies)
                .forEach(body ->
                        sqs.sendMessage(r -> r.queueUrl(queue).messageBody(body).messageGroupId(group)));
    }

    private List<Message> receive(String queue, int max) {
        return sqs.receiveMessage(r -> r.queueUrl(queue).maxNumberOfMessages(max))
                .messages();
    }

    private void delete(String queue, Message message) {
        sqs.deleteMessage(r -> r.queueUrl(queue).receiptHandle(message.receiptHandle()));
    }

    private void release(String queue, Message message) {
        sqs.changeMessageVisibility(
                r -> r.queueUrl(queue).receiptHandle(message.receiptHandle()).visibilityTimeout(0));
    }

    /** Visible, in flight and delayed. */
    private List<Integer> depth(String queue) {
        var all = sqs.getQueueAttributes(r -> r.queueUrl(queue).attributeNamesWithStrings("All"))
                .attributesAsStrings();
        return Stream.of("", "NotVisible", "Delayed")
                .map(kind -> Integer.valueOf(all.get("ApproximateNumberOfMessages" + kind)))
                .toList();
    }

    private static Map<String, String> redrivenTo(String name, Map<String, String> more) {
        var attributes = new HashMap<>(more);
        attributes.putAll(Map.of(
                "VisibilityTimeout",
                "0",
                "RedrivePolicy",
                "{\"maxReceiveCount\":1,\"deadLetterTargetArn\":\"" + ARN + name + "\"}"));
        return attributes;
    }

    @Test
    void depthAndAgeAreExact() {
        String jobs = queue("jobs", Map.of("VisibilityTimeout", "600"));
        send(jobs, null, "old");
        advance(Duration.ofSeconds(100));
        send(jobs, null, "a", "b", "c", "d");
        sqs.sendMessage(r -> r.queueUrl(jobs).messageBody("later").delaySeconds(900));
        List<Message> first = receive(jobs, 3);
        assertThat(first).extracting(Message::body).containsExactly("old", "a", "b");
        delete(jobs, first.get(1));
        delete(jobs, first.get(1));
        assertThat(depth(jobs)).containsExactly(2, 2, 1);
        database.execute(
                "SELECT pg_terminate_backend(pid, 5000) FROM pg_stat_activity WHERE datname = current_database() AND pid <> pg_backend_pid()");
        advance(Duration.ofSeconds(20));
        assertThat(depth(jobs)).containsExactly(2, 2, 1);
        Instant now = node.context.clock().now();
        assertThat(node.client(CloudWatchClient.builder())
                        .getMetricStatistics(r -> r.namespace("AWS/SQS")
                                .metricName("ApproximateAgeOfOldestMessage")
                                .dimensions(Dimension.builder()
                                        .name("QueueName")
                                        .value("jobs")
                                        .build())
                                .startTime(now.minusSeconds(600))
                                .endTime(now.plusSeconds(60))
                                .period(60)
                                .statisticsWithStrings("Maximum"))
                        .datapoints())
                .extracting(Datapoint::maximum)
                .anyMatch(seconds -> seconds >= 120 && seconds < 180);
    }

    @Test
    void aGroupWaitsWhileAnyOfItsMessagesIsInFlight() {
        String jobs = queue("jobs.fifo", FIFO);
        send(jobs, "a", "a1", "a2", "a3");
        send(jobs, "b", "b1");
        List<Message> held = receive(jobs, 2);
        assertThat(held).extracting(Message::body).containsExactly("a1", "a2");
        release(jobs, held.get(0));
        assertThat(receive(jobs, 1)).extracting(Message::body).containsExactly("b1");
        assertThat(receive(jobs)).isEmpty();
        release(jobs, held.get(1));
        List<Message> again = receive(jobs, 1);
        assertThat(again).extracting(Message::body).containsExactly("a1");
        assertThatThrownBy(() -> delete(jobs, held.get(0))).hasMessageContaining("has expired");
        assertThatThrownBy(() -> release(jobs, held.get(0))).isInstanceOf(ReceiptHandleIsInvalidException.class);
        delete(jobs, again.getFirst());
        assertThat(receive(jobs)).extracting(Message::body).containsExactly("a2", "a3");
    }

    @Test
    void aDeletedMessageDeduplicatesForFiveMinutes() {
        String jobs = queue("jobs.fifo", FIFO);
        Supplier<SendMessageResponse> send =
                () -> sqs.sendMessage(r -> r.queueUrl(jobs).messageBody("same").messageGroupId("g"));
        var first = send.get();
        delete(jobs, receive(jobs).getFirst());
        advance(Duration.ofMinutes(4));
        assertThat(send.get())
                .extracting(SendMessageResponse::messageId, SendMessageResponse::sequenceNumber)
                .containsExactly(first.messageId(), first.sequenceNumber());
        assertThat(receive(jobs)).isEmpty();
        advance(Duration.ofSeconds(61));
        assertThat(Long.valueOf(send.get().sequenceNumber())).isGreaterThan(Long.valueOf(first.sequenceNumber()));
        assertThat(receive(jobs)).hasSize(1);
    }

    @Test
    void aRepeatedReceiveAttemptGetsTheSameReceipts() {
        String jobs = queue("jobs.fifo", FIFO);
        send(jobs, "g", "1", "2", "3");
        Function<String, List<Message>> attempt = id -> sqs.receiveMessage(
                        r -> r.queueUrl(jobs).maxNumberOfMessages(2).receiveRequestAttemptId(id))
                .messages();
        List<Message> first = attempt.apply("one");
        advance(Duration.ofSeconds(20));
        assertThat(attempt.apply("one")).hasSize(2).isEqualTo(first);
        advance(Duration.ofSeconds(20));
        assertThat(attempt.apply("two")).isEmpty();
        release(jobs, first.getFirst());
        assertThat(attempt.apply("one")).isEmpty();
        assertThatThrownBy(() -> attempt.apply("a b")).hasMessageContaining("ReceiveRequestAttemptId");
    }

    @Test
    void aReceiptWorksOnlyForItsQueue() {
        String jobs = queue("jobs", Map.of());
        String other = queue("other", Map.of());
        send(jobs, null, "job");
        Message job = receive(jobs).getFirst();
        delete(other, job);
        assertThatThrownBy(() -> release(other, job)).isInstanceOf(ReceiptHandleIsInvalidException.class);
        assertThatThrownBy(() -> delete(jobs, job.copy(it -> it.receiptHandle("x"))))
                .isInstanceOf(ReceiptHandleIsInvalidException.class);
        assertThat(depth(jobs)).containsExactly(0, 1, 0);
        SqsClient stranger = node.client(SqsClient.builder(), "eu-west-1", TestNode.ACCOUNT);
        String theirs = stranger.createQueue(r -> r.queueName("jobs")).queueUrl();
        advance(Duration.ofSeconds(31));
        assertThat(stranger.receiveMessage(r -> r.queueUrl(theirs)).messages()).isEmpty();
        assertThat(receive(jobs)).hasSize(1);
    }

    @Test
    void deadLettersGoBackToTheirQueuesInOrderAndAtTheGivenRate() {
        String dead = queue("dead.fifo", FIFO);
        String one = queue("one.fifo", redrivenTo("dead.fifo", FIFO));
        String two = queue("two.fifo", redrivenTo("dead.fifo", FIFO));
        send(one, "g", "1", "2", "3");
        send(two, "g", "4");
        Stream.of(one, one, two, two).forEach(this::receive);
        assertThat(depth(dead)).containsExactly(4, 0, 0);
        Runnable start = () ->
                sqs.startMessageMoveTask(r -> r.sourceArn(ARN + "dead.fifo").maxNumberOfMessagesPerSecond(2));
        start.run();
        assertThatThrownBy(start::run).hasMessageContaining("already a task running");
        node.time.advance(Duration.ofMillis(500));
        assertThat(depth(dead)).containsExactly(2, 0, 0);
        node.time.advance(Duration.ofSeconds(3));
        assertThat(lastTask("dead.fifo"))
                .extracting(
                        ListMessageMoveTasksResultEntry::status,
                        ListMessageMoveTasksResultEntry::approximateNumberOfMessagesMoved,
                        ListMessageMoveTasksResultEntry::approximateNumberOfMessagesToMove)
                .containsExactly("COMPLETED", 4L, 4L);
        assertThat(receive(one))
                .allMatch(each -> !each.attributesAsStrings().containsKey("DeadLetterQueueSourceArn"))
                .extracting(Message::body)
                .containsExactly("1", "2", "3");
        assertThat(receive(two)).extracting(Message::body).containsExactly("4");
    }

    @Test
    void theReceiveCountContinuesInADeadLetterQueueAndBeginsAgainAfterAMove() {
        String dead = queue("dead", Map.of("VisibilityTimeout", "0"));
        String jobs = queue("jobs", redrivenTo("dead", Map.of()));
        Function<String, String> count =
                queue -> receive(queue).getFirst().attributesAsStrings().get("ApproximateReceiveCount");
        send(jobs, null, "job");
        assertThat(count.apply(jobs)).isEqualTo("1");
        assertThat(receive(jobs)).isEmpty();
        assertThat(count.apply(dead)).isEqualTo("2");
        sqs.startMessageMoveTask(r -> r.sourceArn(ARN + "dead"));
        advance(Duration.ofSeconds(2));
        assertThat(count.apply(jobs)).isEqualTo("1");
    }

    @Test
    void aMoveTaskWaitsForAMessageInFlight() {
        String dead = queue("dead", Map.of());
        String jobs = queue("jobs", redrivenTo("dead", Map.of()));
        send(dead, null, "a", "b");
        receive(dead, 1);
        sqs.startMessageMoveTask(r -> r.sourceArn(ARN + "dead").destinationArn(ARN + "jobs"));
        send(dead, null, "later");
        advance(Duration.ofSeconds(5));
        assertThat(lastTask("dead").status()).isEqualTo("RUNNING");
        advance(Duration.ofSeconds(30));
        assertThat(lastTask("dead").status()).isEqualTo("COMPLETED");
        assertThat(receive(jobs)).extracting(Message::body).containsExactlyInAnyOrder("a", "b");
    }

    @Test
    void importedMessagesAreStoredOnceAndInTheirOriginalOrderUnlessTheyWereDeleted() {
        String jobs = queue("jobs.fifo", FIFO);
        send(jobs, "g", "new", "5");
        var stored = new StoredQueue(
                new Database(node.context, new TaskCommands(), database.url()),
                node.log.state().realm().home(),
                SqsState.QUEUES.find(node.log.state(), "jobs.fifo"));
        List<Imported> old =
                Stream.of("4", "6", "1", "5", "3", "2").map(SqsTest::imported).toList();
        stored.importAll(old.subList(0, 3));
        stored.deleteImported(
                List.of(old.get(2).message().messageId(), old.get(4).receiptId()));
        stored.importAll(old);
        assertThat(depth(jobs)).containsExactly(5, 0, 0);
        assertThat(receive(jobs))
                .extracting(
                        each -> each.body() + '/' + each.attributesAsStrings().get("ApproximateReceiveCount"))
                .containsExactly("2/3", "4/3", "5/1", "6/3", "new/1");
    }

    /** Its body is its position. As for a dead letter, its receipts have another id. */
    private static Imported imported(String body) {
        var message = Message.builder()
                .messageId(UUID.randomUUID().toString())
                .body(body)
                .attributesWithStrings(Map.of(
                        "MessageGroupId",
                        "g",
                        "MessageDeduplicationId",
                        body.equals("5") ? "ef2d127de37b942baad06145e54b0c619a1f22327b2ebbcfbec78f5564afe39d" : body,
                        "SentTimestamp",
                        Long.toString(System.currentTimeMillis())))
                .build();
        return new Imported(message, 2, UUID.randomUUID().toString(), Long.parseLong(body));
    }

    private ListMessageMoveTasksResultEntry lastTask(String queue) {
        return sqs.listMessageMoveTasks(r -> r.sourceArn(ARN + queue)).results().getFirst();
    }

    @Test
    void aMoveTaskKeepsWhatItCannotPlaceAndCanBeCancelled() {
        String dead = queue("dead", Map.of());
        String jobs = queue("jobs", redrivenTo("dead", Map.of()));
        send(dead, null, "a", "b", "c");
        assertThatThrownBy(() -> sqs.startMessageMoveTask(r -> r.sourceArn(ARN + "jobs")))
                .hasMessageContaining("Dead Letter Queue");
        sqs.startMessageMoveTask(r -> r.sourceArn(ARN + "dead"));
        node.time.advance(Duration.ofMillis(500));
        assertThat(lastTask("dead").failureReason()).isEqualTo("CouldNotDetermineMessageSource");
        String handle = sqs.startMessageMoveTask(r ->
                        r.sourceArn(ARN + "dead").destinationArn(ARN + "jobs").maxNumberOfMessagesPerSecond(1))
                .taskHandle();
        node.time.advance(Duration.ofSeconds(1));
        assertThat(sqs.cancelMessageMoveTask(r -> r.taskHandle(handle)).approximateNumberOfMessagesMoved())
                .isEqualTo(1);
        node.time.advance(Duration.ofSeconds(3));
        assertThat(lastTask("dead").status()).isEqualTo("CANCELLED");
        assertThat(List.of(depth(dead), depth(jobs))).containsExactly(List.of(2, 0, 0), List.of(1, 0, 0));
    }

    @Test
    void aFloodStopsOnlyTheSendsToItsQueue() {
        String flooded = queue("flooded", Map.of());
        String other = queue("other", Map.of());
        String mebibyte = "x".repeat(1 << 20);
        IntStream.range(0, 3).forEach(_ -> send(flooded, null, mebibyte));
        database.execute(
                "SET search_path = gantry_sqs; SELECT send(queue, ARRAY[gen_random_uuid()], '{}', '{}', '{0}', ARRAY[attributes], ARRAY[body]) FROM (SELECT * FROM messages LIMIT 1) first, generate_series(1, 407)");
        node.time.advance(Duration.ofSeconds(5));
        assertThatThrownBy(() -> send(flooded, null, "more"))
                .isInstanceOf(OverLimitException.class)
                .hasMessageContaining("sqs-storage");
        send(other, null, "job");
        receive(flooded, 2).forEach(each -> delete(flooded, each));
        node.time.advance(Duration.ofSeconds(5));
        send(flooded, null, "more");
        sqs.deleteQueue(r -> r.queueUrl(flooded));
        node.time.advance(Duration.ofSeconds(10));
        assertThat(database.execute("SELECT count(*) FROM gantry_sqs.messages")).isEqualTo("1");
    }

    @Test
    void aLongPollGetsWhatIsSentOrBecomesVisible() throws Exception {
        String jobs = queue("jobs", Map.of("VisibilityTimeout", "1"));
        Supplier<List<Message>> poll = () ->
                sqs.receiveMessage(r -> r.queueUrl(jobs).waitTimeSeconds(20)).messages();
        var waiting = CompletableFuture.supplyAsync(poll, Thread::startVirtualThread);
        send(jobs, null, "job");
        assertThat(waiting.get()).hasSize(1);
        assertThat(poll.get()).hasSize(1);
    }

    @Test
    void concurrentConsumersGetEachMessageOnceAndGroupsInOrder() throws Exception {
        String jobs = queue("jobs.fifo", FIFO);
        Map<String, List<Integer>> seen = new ConcurrentHashMap<>();
        var left = new AtomicInteger(400);
        var work = new ArrayList<Callable<Object>>();
        for (String group : List.of("a", "b", "c", "d")) {
            seen.put(group, Collections.synchronizedList(new ArrayList<>()));
            work.add(Executors.callable(() -> IntStream.range(0, 100).forEach(n -> send(jobs, group, group + n))));
            work.add(Executors.callable(() -> {
                while (left.get() > 0 && !Thread.currentThread().isInterrupted()) {
                    List<Message> messages = receive(jobs, 3);
                    messages.forEach(each -> seen.get(each.body().substring(0, 1))
                            .add(Integer.valueOf(each.body().substring(1))));
                    messages.reversed().forEach(each -> delete(jobs, each));
                    left.addAndGet(-messages.size());
                }
            }));
        }
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (var each : threads.invokeAll(work, 2, TimeUnit.MINUTES)) {
                each.get();
            }
        }
        assertThat(seen.values()).containsOnly(IntStream.range(0, 100).boxed().toList());
        assertThat(depth(jobs)).containsExactly(0, 0, 0);
    }
}
