package io.gantry.control.services.sqs;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.control.TestEngines;
import io.gantry.control.services.sqs.elasticmq.AgeEstimates;
import java.time.Duration;
import java.time.Instant;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.cloudwatch.model.MetricDataResult;

/** Queues with the setting sqs-engine, on a real ElasticMQ. */
final class ElasticMqQueuesTest extends QueueCases {
    ElasticMqQueuesTest() {
        super(TestEngines.withElasticMq());
    }

    @Override
    void advance(Duration time) {
        node.time.advance(time);
    }

    @Test
    void theAgeIsThatOfThePeriodThatTheBacklogReachesBackTo() {
        var sent = MetricDataResult.builder()
                .timestamps(Stream.of(10, 20, 30).map(Instant::ofEpochMilli).toList())
                .values(5.0, 4.0, 1.0)
                .build();
        assertThat(AgeEstimates.oldest(3, sent, 2)).isEqualTo(20);
        assertThat(AgeEstimates.oldest(11, sent, 2)).isEqualTo(2);
    }
}
