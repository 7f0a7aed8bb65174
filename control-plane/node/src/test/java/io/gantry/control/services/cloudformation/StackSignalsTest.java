package io.gantry.control.services.cloudformation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.wire.HttpRequest;
import io.gantry.control.TestNode;
import io.gantry.control.services.sns.Subscriber;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** The signals that a stack waits for, and the notifications that it sends. */
final class StackSignalsTest {
    private static final String WAIT = """
Resources:
  Handle: {Type: AWS::CloudFormation::WaitConditionHandle}
  Wait: {Type: AWS::CloudFormation::WaitCondition, Properties: {Handle: !Ref Handle, Count: 2, Timeout: "60"}}
Outputs: {Data: {Value: !GetAtt Wait.Data}}
""";

    private final TestNode node = new TestNode();
    private final Stacks stacks = new Stacks(node);

    private String beginWaiting(String stack) {
        stacks.begin(stack, WAIT);
        node.time.advance(Duration.ofSeconds(2));
        return stacks.client
                .describeStackResource(r -> r.stackName(stack).logicalResourceId("Handle"))
                .stackResourceDetail()
                .physicalResourceId();
    }

    private static int signal(TestNode at, String url, String id, String status) {
        String body = "{\"Status\":\"%s\",\"Reason\":\"why\",\"UniqueId\":\"%s\",\"Data\":\"d\"}".formatted(status, id);
        return at.transfer(new HttpRequest(
                        "PUT", URI.create(url).getPath(), null, _ -> null, body.getBytes(StandardCharsets.UTF_8)))
                .status();
    }

    @Test
    void aWaitConditionWaitsForItsSignalsAcrossAFailover() throws IOException {
        String url = beginWaiting("s");
        assertThat(signal(node, url, "a", "SUCCESS")).isEqualTo(200);
        assertThat(signal(node, url, "a", "FAILURE")).isEqualTo(200);
        assertThat(signal(node, url + '0', "b", "SUCCESS")).isEqualTo(403);
        assertThat(signal(node, url, "b", "done")).isEqualTo(400);
        node.time.advance(Duration.ofSeconds(35));
        assertThat(stacks.events("s").getLast().resourceStatusReason()).contains("1 of 2 have arrived");

        TestNode next = node.successor(Duration.ofSeconds(1));
        assertThat(signal(next, url, "b", "SUCCESS")).isEqualTo(200);
        assertThat(new Stacks(next).await("s").succeeded().outputs())
                .containsEntry("Data", "{\"a\":\"d\",\"b\":\"d\"}");
    }

    @Test
    void aWaitConditionFailsAtAFailureOrItsTimeout() {
        signal(node, beginWaiting("failed"), "a", "FAILURE");
        assertThat(stacks.await("failed").failures())
                .containsExactly("Wait: WaitCondition received failed message: 'why' for uniqueId: a");
        assertThat(stacks.deploy("late", WAIT).failures())
                .containsExactly("Wait: WaitCondition timed out. Received 0 conditions when expecting 2");
    }

    @Test
    void eachEventIsPublishedOnceAlsoAfterAnOutage() throws IOException {
        var subscriber = new Subscriber(node);
        Function<String, String> create = topic -> stacks.client
                .createStack(r -> r.stackName("s")
                        .notificationARNs(topic)
                        .templateBody("Resources: {Logs: {Type: AWS::Logs::LogGroup}}"))
                .stackId();
        assertThatThrownBy(() -> create.apply(subscriber.topic + "x")).hasMessageContaining("does not exist");
        String id = create.apply(subscriber.topic);
        node.time.advance(Duration.ofSeconds(5));
        stacks.client.deleteStack(r -> r.stackName("s"));

        TestNode next = node.successor(Duration.ofMinutes(40));
        subscriber.listen(next);
        next.time.advance(Duration.ofSeconds(5));
        assertThat(subscriber.messages())
                .allMatch(message -> message.startsWith("StackId='" + id + "'\n"))
                .map(message -> message.replaceFirst("(?s).*EventId='(.*?)'.*ResourceStatus='(.*?)'.*", "$1 $2"))
                .containsExactlyInAnyOrderElementsOf(new Stacks(next)
                        .events(id).stream()
                                .map(each -> each.eventId() + ' ' + each.resourceStatus())
                                .toList())
                .anyMatch(each -> each.endsWith("DELETE_COMPLETE"));
    }
}
