package io.gantry.control.services.sqs;

import io.gantry.control.TestEngines;
import io.gantry.control.TestNode;
import io.gantry.control.TestPostgres;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.autoscaling.controller.MachineProvider;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import software.amazon.awssdk.services.sqs.SqsClient;
import software.amazon.awssdk.services.sqs.model.Message;

/** A node whose queues are in a real PostgreSQL. The SDK verifies the digests of all messages. */
abstract class QueueFixture {
    static final String ARN = "arn:aws:sqs:us-east-1:123456789012:";

    final TestPostgres database = new TestPostgres();
    final TestNode node = new TestNode(State.EMPTY, MachineProvider.NONE, TestEngines.with(database, 1));
    final SqsClient sqs = node.client(SqsClient.builder());
    private Duration advanced = Duration.ZERO;

    /** Advances the clocks of the node and of PostgreSQL. */
    void advance(Duration time) {
        advanced = advanced.plus(time);
        node.time.advance(Duration.ofMillis(200));
        if (database.execute("SELECT to_regnamespace('gantry_sqs')") != null) {
            database.execute(
                    "CREATE OR REPLACE FUNCTION gantry_sqs.now_ms() RETURNS bigint LANGUAGE sql AS 'SELECT (extract(epoch FROM clock_timestamp()) * 1000)::bigint + "
                            + advanced.toMillis() + "'");
        }
        node.time.advance(time);
    }

    String queue(String name, Map<String, String> attributes) {
        String url = sqs.createQueue(r -> r.queueName(name).attributesWithStrings(attributes))
                .queueUrl();
        node.time.advance(Duration.ofMillis(200));
        return url;
    }

    List<Message> receive(String queue) {
        return sqs.receiveMessage(r -> r.queueUrl(queue)
                        .maxNumberOfMessages(10)
                        .messageSystemAttributeNamesWithStrings("All")
                        .messageAttributeNames("app.*"))
                .messages();
    }
}
