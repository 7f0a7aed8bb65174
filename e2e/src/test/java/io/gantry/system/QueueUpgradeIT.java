package io.gantry.system;

import static io.gantry.system.Databases.SLOW;
import static io.gantry.system.RecordedQueue.log;
import static io.gantry.system.UpgradeInstallation.NODES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.gantry.common.time.Await;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.rds.RdsClient;
import software.amazon.awssdk.services.rds.model.DBInstance;
import software.amazon.awssdk.services.sqs.SqsClient;
import software.amazon.awssdk.services.sqs.model.Message;
import software.amazon.awssdk.services.sqs.model.MessageSystemAttributeName;
import software.amazon.awssdk.services.sqs.model.MessageSystemAttributeValue;

/** Upgrades the real release 0.3.0, whose queues are in ElasticMQ, one process at a time and under load. */
@Tag("release")
final class QueueUpgradeIT {
    private static final String OLD_SERVICE = "sqs-000000000000-us-east-1-1";
    private static final String DATABASE = "shop";

    /** The delay and the visibility timeout of the messages that must outlast the upgrade. */
    private static final Duration HIDDEN = Duration.ofMinutes(6);

    private static final Duration VISIBILITY = Duration.ofSeconds(30);

    /** ElasticMQ is kept at least this long after calls have switched to PostgreSQL. */
    private static final Duration MIN_OVERLAP = Duration.ofMinutes(5);

    private UpgradeInstallation site;
    private SqsClient sqs;
    private EcsClient ecs;
    private RdsClient rds;

    @Test
    void eachMessageOfRelease030Arrives() throws Exception {
        try (var installation = new UpgradeInstallation("0.3.0");
                var load = new QueueLoad()) {
            site = installation;
            site.buildImages("postgres", "elasticmq");
            site.quickstartOldRelease("docker");
            sqs = site.client(SqsClient.builder(), "n1");
            ecs = site.ecs("n1");
            rds = site.client(RdsClient.builder(), "n1");
            createDatabase();
            List<SqsClient> nodes = NODES.stream()
                    .map(node -> site.client(RecordedQueue.builder(), node))
                    .toList();
            List<RecordedQueue> busy = createQueues(nodes, "busy");
            List<RecordedQueue> waiting = createQueues(nodes, "waiting");
            var delayed = new RecordedQueue(nodes, "delayed.fifo", HIDDEN);
            List<Message> deadLetters = createDeadLetters();
            awaitDatabase();
            assertThat(queueServices()).containsExactly(OLD_SERVICE);

            Instant hiddenUntil = Instant.now().plus(HIDDEN);
            fill(delayed);
            var held = new LinkedHashMap<RecordedQueue, List<Message>>();
            for (RecordedQueue queue :
                    Stream.concat(busy.stream(), waiting.stream()).toList()) {
                held.put(queue, fillAndHold(queue));
                load.produce(queue);
            }
            busy.forEach(queue -> load.consume(queue, VISIBILITY));
            load.consume(delayed, VISIBILITY);

            upgrade();
            Instant rebooted = Instant.now();
            rds.rebootDBInstance(r -> r.dbInstanceIdentifier(DATABASE));
            awaitDatabase();

            SLOW.until("the last minutes of the timeouts", () -> Instant.now().isAfter(hiddenUntil.minusSeconds(120)));
            Instant resumed = log("deleting with old receipts");
            held.forEach((queue, messages) -> assertThat(messages).allMatch(queue::delete));
            assertThat(Instant.now())
                    .as("the hidden messages have outlasted the upgrade")
                    .isBefore(hiddenUntil);
            waiting.forEach(queue -> load.consume(queue, VISIBILITY));
            Await.seconds(600)
                    .everyMillis(1_000)
                    .value("no ElasticMQ", this::queueServices, all -> !all.contains(OLD_SERVICE));
            assertThat(log("ElasticMQ is gone").minus(MIN_OVERLAP))
                    .as("the latest time of the switch")
                    .isBefore(resumed);

            List<RecordedQueue> all =
                    Stream.concat(held.keySet().stream(), Stream.of(delayed)).toList();
            load.drain(all);
            assertAll(
                    () -> assertAll(all.stream().map(queue -> queue::verify)),
                    () -> assertAll(busy.stream().map(queue -> queue::verifyAvailability)),
                    () -> verifyDeadLetters(deadLetters),
                    () -> SLOW.value(
                            "a restorable time",
                            this::database,
                            each -> each.latestRestorableTime() != null
                                    && each.latestRestorableTime().isAfter(rebooted)));
        }
    }

    private void upgrade() throws Exception {
        for (String node : NODES) {
            log("upgrading " + node);
            site.current("restart", node);
        }
        log("waiting for PostgreSQL on the old workers");
        SLOW.until("a primary and a standby", () -> {
            List<String> members = queueServices().stream()
                    .filter(name -> !name.equals(OLD_SERVICE))
                    .toList();
            return members.size() == 2
                    && ecs.describeServices(r -> r.cluster("gantry.managed").services(members)).services().stream()
                            .allMatch(each -> each.runningCount() == 1);
        });
        for (String worker : List.of("w1", "w2")) {
            log("upgrading " + worker);
            site.current("restart", worker);
        }
    }

    private List<String> queueServices() {
        return ecs.listServicesPaginator(r -> r.cluster("gantry.managed")).serviceArns().stream()
                .map(arn -> arn.substring(arn.lastIndexOf('/') + 1))
                .filter(name -> name.startsWith("sqs-"))
                .toList();
    }

    private static List<RecordedQueue> createQueues(List<SqsClient> nodes, String name) {
        return Stream.of(name, name + ".fifo")
                .map(each -> new RecordedQueue(nodes, each, Duration.ZERO))
                .toList();
    }

    private static void fill(RecordedQueue queue) {
        for (int number = 0; number < 3 * QueueLoad.GROUPS; number++) {
            assertThat(queue.send(queue.newMessage("g" + number % QueueLoad.GROUPS)))
                    .isTrue();
        }
    }

    /** Leaves waiting, delayed and in-flight messages, and returns some of those in flight. */
    private static List<Message> fillAndHold(RecordedQueue queue) {
        fill(queue);
        if (!queue.isFifo()) {
            assertThat(queue.send(queue.newMessage(""), HIDDEN)).isTrue();
        }
        assertThat(queue.receive(2, HIDDEN)).hasSize(2);
        List<Message> held = queue.receive(2, HIDDEN);
        assertThat(held).hasSize(2);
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

    private void createDatabase() {
        rds.createDBInstance(r -> r.dbInstanceIdentifier(DATABASE)
                .engine("postgres")
                .dbInstanceClass("db.t3.micro")
                .allocatedStorage(2)
                .backupRetentionPeriod(1)
                .publiclyAccessible(false)
                .masterUsername("app")
                .masterUserPassword(Databases.PASSWORD));
    }

    private DBInstance database() {
        return rds.describeDBInstances(r -> r.dbInstanceIdentifier(DATABASE))
                .dbInstances()
                .getFirst();
    }

    private void awaitDatabase() {
        SLOW.value(
                "the database", this::database, each -> each.dbInstanceStatus().equals("available"));
    }
}
