package io.gantry.control.services.logs;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.control.TestNode;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.services.iam.auth.ServiceRoles;
import java.util.List;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.cloudwatchlogs.CloudWatchLogsClient;
import software.amazon.awssdk.services.cloudwatchlogs.model.InputLogEvent;
import software.amazon.awssdk.services.cloudwatchlogs.model.PutLogEventsRequest;

final class RepeatedDeliveryTest {
    @Test
    void aDeliveryThatANewLeaderRepeatsIsStoredOnce() {
        var node = new TestNode();
        var logs = node.client(CloudWatchLogsClient.builder());
        logs.createLogGroup(r -> r.logGroupName("g"));
        logs.createLogStream(r -> r.logGroupName("g").logStreamName("s"));
        var put = PutLogEventsRequest.builder()
                .logGroupName("g")
                .logStreamName("s")
                .logEvents(InputLogEvent.builder()
                        .timestamp(node.context.clock().nowMillis())
                        .message("m")
                        .build())
                .build();
        var service = new ServiceRoles("events.amazonaws.com")
                .ofAccount(new AccountRegion(TestNode.REGION, TestNode.ACCOUNT));
        for (String token : List.of("first", "first", "second")) {
            node.context.calls().callBlocking(service, put, SdkPojo.class, token);
        }
        assertThat(logs.filterLogEvents(r -> r.logGroupName("g")).events()).hasSize(2);
    }
}
