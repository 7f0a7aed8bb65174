package io.gantry.system;

import static io.gantry.system.Databases.SLOW;
import static io.gantry.system.RecordedQueue.log;
import static io.gantry.system.UpgradeInstallation.NODES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.gantry.common.time.Await;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.sqs.SqsClient;
import software.amazon.awssdk.services.sqs.model.Message;
import software.amazon.awssdk.services.sqs.model.MessageSystemAttributeName;
import software.amazon.awssdk.services.sqs.model.MessageSystemAttributeValue;

/** Stops the real release 0.3.0, whose queues are in ElasticMQ, and starts this release on its data. */
@Tag("upgrades")
final class QueueUpgradeIT {
    private static final String OLD_SERVICE = "sqs-000000000000-us-east-1-1";

    /** The delay and the visibility timeout of the messages that must outlast the upgrade. */
    private static final Duration HIDDEN = Duration.ofMinutes(3);

    private static final Duration VISIBILITY = Duration.ofSeconds(30);

    private SqsClient sqs;
    private EcsClient ecs;

    @Test
    void eachMessageOfRelease030Arrives() throws Exception {
        try (var site = new UpgradeInstallation("0.3.0");
                var load = new QueueLoad()) {
            site.buildImages("postgres");
            site.old("images", "engines", "elasticmq");
            site.quickstartOldRelease("docker");
            sqs = site.client(SqsClient.builder(), "n1");
            ecs = site.ecs("n1");
            List<SqsClient> nodes = NODES.stream()
                    .map(node -> site.client(RecordedQueue.builder(), node))
                    .toList();
            var standard = new RecordedQueue(nodes, "jobs", Duration.ZERO);
            var fifo = new RecordedQueue(nodes, "jobs.fifo", Duration.ZERO);
            var delayed = new RecordedQueue(nodes, "delayed.fifo", HIDDEN);
            List<RecordedQueue> all = List.of(standard, fifo, delayed);
            List<Message> deadLetters = createDeadLetters();
            assertThat(queueServices()).containsExactly(OLD_SERVICE);

            Instant hiddenUntil = Instant.now().plus(HIDDEN);
            fill(delayed);
            Map<RecordedQueue, List<Message>> held = Map.of(standard, fillAndHold(standard), fifo, fillAndHold(fifo));

            log("stopping release 0.3.0");
            site.old("down");
            site.current("up");
            SLOW.ignoring(SdkException.class).value("PostgreSQL", () -> receive("failing", 0), List::isEmpty);
            log("deleting with old receipts");
            held.forEach((queue, messages) -> assertThat(messages).allMatch(queue::delete));
            assertThat(Instant.now())
                    .as("the hidden messages have outlasted the upgrade")
                    .isBefore(hiddenUntil);
            assertThat(site.current("status")).contains("being imported from ElasticMQ");
            all.forEach(queue -> load.consume(queue, VISIBILITY));
            List.of(standard, fifo).forEach(load::produce);

            Await.seconds(600)
                    .everyMillis(1_000)
                    .value("no ElasticMQ", this::queueServices, names -> !names.contains(OLD_SERVICE));
            log("ElasticMQ is gone");
            assertThat(site.current("status")).doesNotContain("ElasticMQ");
            load.drain(all);
            assertAll(() -> assertAll(all.stream().map(queue -> queue::verify)), () -> verifyDeadLetters(deadLetters));
        }
    }

    private List<String> queueServices() {
        return ecs.listServicesPaginator(r -> r.cluster("gantry.managed")).serviceArns().stream()
                .map(arn -> arn.substring(arn.lastIndexOf('/') + 1))
                .filter(name -> name.startsWith("sqs-"))
                .toList();
    }

    private static void fill(RecordedQueue queue) {
        for (int number = 0; number < 3 * QueueLoad.GROUPS; number++) {
            assertThat(queue.send(queue.newMessage("g" + number % QueueLoad.GROUPS)))
                    .isTrue();
        }
    }

    /**
     * Leaves waiting, delayed and in-flight messages, and returns some of those in flight. After its restart, ElasticMQ
     * delivers a FIFO message that was received before behind the later ones of its group.
     */
    private static List<Message> fillAndHold(RecordedQueue queue) {
        fill(queue);
        if (!queue.isFifo()) {
            assertThat(queue.send(queue.newMessage(""), HIDDEN)).isTrue();
        }
        assertThat(queue.receive(2, HIDDEN)).hasSize(2);
        List<Message> held = queue.receive(2, HIDDEN);
        assertThat(held).hasSize(2);
        assertThat(queue.receive(2, Duration.ZERO)).hasSize(2);
        return held;
    }

    /** Returns a message in the dead-letter queue, and one whose next receive moves it there. */
    private List<Message> createDeadLetters() {
        sqs.createQueue(r -> r.queueName("dead"));
        sqs.createQueue(r -> r.queueName("failing").attributesWithStrings(Map.of("RedrivePolicy", """
                {"deadLetterTargetArn": "arn:aws:sqs:us-east-1:000000000000:dead", "maxReceiveCount": 1}""")));
        SLOW.ignoring(SdkException.class).value("ElasticMQ", () -> receive("failing", 0), List::isEmpty);
        Message dead = sendAndFail("dead");
        assertThat(receive("failing", 0)).isEmpty();
        assertThat(receive("dead", 0)).hasSize(1);
        return List.of(dead, sendAndFail("exhausted"));
    }

    private Message sendAndFail(String body) {
        var trace = MessageSystemAttributeValue.builder()
                .dataType("String")
                .stringValue("Root=1-5759e988-bd862e3fe1be46a994272793")
                .build();
        sqs.sendMessage(r -> r.queueUrl("failing")
                .messageBody(body)
                .messageSystemAttributesWithStrings(Map.of("AWSTraceHeader", trace)));
        List<Message> received = receive("failing", 0);
        assertThat(received).hasSize(1);
        return received.getFirst();
    }

    private List<Message> receive(String queue, int visibilitySeconds) {
        return sqs.receiveMessage(r -> r.queueUrl(queue)
                        .maxNumberOfMessages(10)
                        .waitTimeSeconds(2)
                        .visibilityTimeout(visibilitySeconds)
                        .messageSystemAttributeNames(MessageSystemAttributeName.ALL))
                .messages();
    }

    private void verifyDeadLetters(List<Message> expected) {
        assertThat(receive("failing", 0)).as("the receive count is kept").isEmpty();
        List<Message> dead = receive("dead", 60);
        assertThat(dead.stream().map(QueueUpgradeIT::identity))
                .containsExactlyInAnyOrderElementsOf(
                        expected.stream().map(QueueUpgradeIT::identity).toList());
        assertThat(dead)
                .allMatch(each -> "arn:aws:sqs:us-east-1:000000000000:failing"
                        .equals(each.attributesAsStrings().get("DeadLetterQueueSourceArn")));
    }

    private static List<String> identity(Message message) {
        Map<String, String> attributes = message.attributesAsStrings();
        return List.of(
                message.messageId(),
                message.body(),
                attributes.get("SentTimestamp"),
                attributes.get("SenderId"),
                attributes.get("AWSTraceHeader"));
    }
}
