package io.gantry.control.services.sqs;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.control.TestNode;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.services.sqs.SqsClient;

final class QueueUrlsTest {
    private static final String PATH = "/123456789012/jobs";

    private final SqsClient sqs = new TestNode().client(SqsClient.builder());

    @Test
    void aCallerGetsTheAddressThatItCalled() {
        String url = "http://localhost" + PATH;
        assertThat(sqs.createQueue(r -> r.queueName("jobs")).queueUrl()).isEqualTo(url);
        assertThat(sqs.getQueueUrl(r -> r.queueName("jobs")).queueUrl()).isEqualTo(url);
        assertThat(sqs.listQueues().queueUrls()).containsExactly(url);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            x-forwarded-proto | https                          | https://localhost
            x-gantry-relayed  | true                           | http://169.254.170.2
            User-Agent        | terraform-provider-aws/5.100.0 | http://169.254.170.2
            """)
    void theOriginDependsOnTheCaller(String header, String value, String origin) {
        String url = sqs.createQueue(r -> r.queueName("jobs").overrideConfiguration(o -> o.putHeader(header, value)))
                .queueUrl();
        assertThat(url).isEqualTo(origin + PATH);
    }

    @Test
    void aUrlOfAnyHostNamesTheQueue() {
        sqs.createQueue(r -> r.queueName("jobs").tags(Map.of("team", "blue")));
        for (String origin : new String[] {"http://169.254.170.2", "https://[::1]:8700"}) {
            assertThat(sqs.listQueueTags(r -> r.queueUrl(origin + PATH)).tags()).containsEntry("team", "blue");
        }
    }
}
