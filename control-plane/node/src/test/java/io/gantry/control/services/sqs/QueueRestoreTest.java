package io.gantry.control.services.sqs;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.control.TestNode;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.State;
import io.gantry.control.kernel.state.Transitions;
import io.gantry.control.metrics.HeadroomReport;
import io.gantry.control.services.autoscaling.controller.MachineProvider;
import io.gantry.control.services.sqs.core.SqsState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.services.sqs.SqsClient;
import software.amazon.awssdk.services.sqs.model.Message;

/** A control plane that goes back to an earlier state, while its PostgreSQL does not. */
final class QueueRestoreTest extends QueueFixture {
    private static final Map<String, String> FIFO = Map.of("FifoQueue", "true", "ContentBasedDeduplication", "true");

    private TestNode restored;
    private SqsClient after;

    private void restore(State state) {
        restored = node.successor(state, node.context.storage(), MachineProvider.NONE, Duration.ofMinutes(1));
        restored.submit(new Command.Tick());
        after = restored.client(SqsClient.builder());
        run(5);
    }

    private void run(int seconds) {
        restored.time.advance(Duration.ofSeconds(seconds));
    }

    private List<String> bodies(String queue) {
        return after.receiveMessage(r -> r.queueUrl(queue).maxNumberOfMessages(10)).messages().stream()
                .map(Message::body)
                .toList();
    }

    private List<String> warnings() {
        return new HeadroomReport(restored.context, restored.logic.modules(), List::of).sharedWarnings();
    }

    @ParameterizedTest
    @ValueSource(strings = {"purged", "created again", "deleted"})
    void aKnownQueueGetsWhatTheStoreHasUnderItsName(String change) {
        String jobs = queue("jobs", Map.of());
        sqs.sendMessage(r -> r.queueUrl(jobs).messageBody("removed"));
        State backup = node.log.state();
        if (change.equals("purged")) {
            sqs.purgeQueue(r -> r.queueUrl(jobs));
        } else {
            sqs.deleteQueue(r -> r.queueUrl(jobs));
        }
        advance(Duration.ofSeconds(10));
        if (!change.equals("deleted")) {
            queue("jobs", Map.of());
            sqs.sendMessage(r -> r.queueUrl(jobs).messageBody("later"));
        }

        restore(backup.asRestored());

        after.sendMessage(r -> r.queueUrl(jobs).messageBody("new"));
        assertThat(bodies(jobs)).isEqualTo(change.equals("deleted") ? List.of("new") : List.of("later", "new"));
        assertThat(warnings()).isEmpty();
    }

    @Test
    void anUnknownQueueIsListedAndReturnsInOrderWhenItIsCreated() {
        queue("known", Map.of());
        State backup = node.log.state();
        String jobs = queue("jobs.fifo", FIFO);
        List<String> sent = IntStream.range(0, 120).mapToObj(Integer::toString).toList();
        sent.forEach(
                body -> sqs.sendMessage(r -> r.queueUrl(jobs).messageBody(body).messageGroupId("g")));

        restore(Transitions.recovered(backup));
        assertThat(warnings()).singleElement().asString().contains("the queue jobs.fifo", "its 120 messages");

        after.createQueue(r -> r.queueName("jobs.fifo").attributesWithStrings(FIFO));
        after.sendMessage(r -> r.queueUrl(jobs).messageBody("new").messageGroupId("g"));
        run(10);

        var received = new ArrayList<String>();
        List<Message> batch;
        do {
            batch = after.receiveMessage(r -> r.queueUrl(jobs).maxNumberOfMessages(10))
                    .messages();
            for (Message message : batch) {
                received.add(message.body());
                after.deleteMessage(r -> r.queueUrl(jobs).receiptHandle(message.receiptHandle()));
            }
        } while (!batch.isEmpty());
        assertThat(received)
                .isEqualTo(Stream.concat(sent.stream(), Stream.of("new")).toList());
        assertThat(warnings()).isEmpty();
    }

    @Test
    void theStoreStaysWhileOnlyUnknownQueuesUseIt() {
        String known = queue("known", Map.of());
        State backup = node.log.state();
        String jobs = queue("jobs", Map.of());
        sqs.sendMessage(r -> r.queueUrl(jobs).messageBody("later"));
        restore(backup.asRestored());

        after.deleteQueue(r -> r.queueUrl(known));
        run(200);
        assertThat(SqsState.store(restored.log.state()).id())
                .isEqualTo(SqsState.store(backup).id());
        assertThat(warnings()).hasSize(1);

        after.createQueue(r -> r.queueName("jobs"));
        run(5);
        assertThat(bodies(jobs)).containsExactly("later");
        after.deleteQueue(r -> r.queueUrl(jobs));
        run(200);
        assertThat(SqsState.isUsed(restored.log.state())).isFalse();
    }

    @Test
    void aPurgeAfterTheRestoreIsNotUndoneAndAnotherAccountGetsNothing() {
        String jobs = queue("jobs", Map.of());
        State backup = node.log.state();
        String secret = queue("secret", Map.of());
        sqs.sendMessage(r -> r.queueUrl(secret).messageBody("private"));
        restore(backup.asRestored());

        after.sendMessage(r -> r.queueUrl(jobs).messageBody("purged"));
        after.purgeQueue(r -> r.queueUrl(jobs));
        after.sendMessage(r -> r.queueUrl(jobs).messageBody("kept"));
        SqsClient other = restored.client(SqsClient.builder(), TestNode.REGION, "210987654321");
        String theirs = other.createQueue(r -> r.queueName("secret")).queueUrl();
        run(10);

        assertThat(bodies(jobs)).containsExactly("kept");
        assertThat(other.receiveMessage(r -> r.queueUrl(theirs)).messages()).isEmpty();
    }
}
