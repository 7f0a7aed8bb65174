package io.gantry.control.services.sqs;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.services.sqs.model.Message;

/** The clock of the PostgreSQL server jumps, and that of the node does not. */
final class QueueClockTest extends QueueFixture {
    @ParameterizedTest
    @ValueSource(ints = {20, -20})
    void aJumpOfTheServersClockNeitherExpiresNorHidesMessages(int days) {
        String jobs = queue("jobs", Map.of());
        sqs.sendMessage(r -> r.queueUrl(jobs).messageBody("before"));
        String right = database.execute("SELECT pg_get_functiondef('gantry_sqs.now_ms'::regproc)");
        assertThat(right).contains("clock_timestamp()");

        database.execute(right.replace("clock_timestamp()", "(clock_timestamp() + interval '" + days + " days')"));
        sqs.sendMessage(r -> r.queueUrl(jobs).messageBody("during"));
        node.time.advance(Duration.ofSeconds(20));

        database.execute(right);
        node.time.advance(Duration.ofSeconds(20));
        assertThat(receive(jobs)).extracting(Message::body).containsExactlyInAnyOrder("before", "during");
    }
}
