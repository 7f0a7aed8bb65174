package io.gantry.control.services.sqs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.wire.HttpRequest;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.services.eventbridge.EventBridgeClient;
import software.amazon.awssdk.services.eventbridge.model.PutEventsRequestEntry;
import software.amazon.awssdk.services.eventbridge.model.Target;
import software.amazon.awssdk.services.sns.SnsClient;
import software.amazon.awssdk.services.sqs.model.BatchResultErrorEntry;
import software.amazon.awssdk.services.sqs.model.InvalidAttributeValueException;
import software.amazon.awssdk.services.sqs.model.Message;
import software.amazon.awssdk.services.sqs.model.MessageAttributeValue;
import software.amazon.awssdk.services.sqs.model.MessageSystemAttributeValue;
import software.amazon.awssdk.services.sqs.model.QueueNameExistsException;
import software.amazon.awssdk.services.sqs.model.SendMessageBatchRequestEntry;

/** The attributes, batches, policies and protocols of queues. */
final class SqsApiTest extends QueueFixture {
    static SendMessageBatchRequestEntry.Builder entry(String id) {
        return SendMessageBatchRequestEntry.builder().id(id).messageBody(id);
    }

    @Test
    void aDeadLetterKeepsItsIdAndAttributes() {
        String dead = queue("dead", Map.of());
        String jobs = queue(
                "jobs",
                Map.of(
                        "VisibilityTimeout",
                        "0",
                        "RedrivePolicy",
                        "{\"maxReceiveCount\":\"2\",\"deadLetterTargetArn\":\"" + ARN + "dead\"}"));
        var value = MessageAttributeValue.builder()
                .dataType("Binary.png")
                .binaryValue(SdkBytes.fromUtf8String("é"))
                .build();
        String id = sqs.sendMessage(r ->
                        r.queueUrl(jobs).messageBody("job").messageAttributes(Map.of("app.a", value, "other", value)))
                .messageId();
        assertThat(Stream.generate(() -> receive(jobs).size()).limit(4)).containsExactly(1, 1, 0, 0);
        Message letter = receive(dead).getFirst();
        assertThat(letter.messageId()).isEqualTo(id);
        assertThat(letter.messageAttributes()).isEqualTo(Map.of("app.a", value));
        assertThat(letter.attributesAsStrings())
                .containsEntry("DeadLetterQueueSourceArn", ARN + "jobs")
                .doesNotContainKey("AWSTraceHeader");
    }

    @Test
    void aFifoQueueKeepsTheOrderOfABatchAndDropsItsRepetition() {
        String jobs = queue("jobs.fifo", Map.of("FifoQueue", "true", "ContentBasedDeduplication", "true"));
        var entries = Stream.of("c", "a", "d", "b")
                .map(id -> entry(id).messageGroupId("g").build())
                .toList();
        sqs.sendMessageBatch(r -> r.queueUrl(jobs).entries(entries));
        assertThat(sqs.sendMessageBatch(r -> r.queueUrl(jobs).entries(entries)).successful())
                .hasSize(4)
                .allMatch(each -> each.sequenceNumber() != null);
        assertThat(receive(jobs)).extracting(Message::body).containsExactly("c", "a", "d", "b");
    }

    @Test
    void aFifoDeadLetterHasItsIdAsDeduplicationId() {
        String dead = queue("dead.fifo", Map.of("FifoQueue", "true"));
        String jobs = queue(
                "jobs.fifo",
                Map.of(
                        "FifoQueue",
                        "true",
                        "VisibilityTimeout",
                        "0",
                        "RedrivePolicy",
                        "{\"maxReceiveCount\":1,\"deadLetterTargetArn\":\"" + ARN + "dead.fifo\"}"));
        String id = sqs.sendMessage(r ->
                        r.queueUrl(jobs).messageBody("job").messageGroupId("g").messageDeduplicationId("own"))
                .messageId();
        assertThat(receive(jobs).getFirst().attributesAsStrings()).containsEntry("MessageDeduplicationId", "own");
        assertThat(receive(jobs)).isEmpty();
        assertThat(receive(dead).getFirst().attributesAsStrings()).containsEntry("MessageDeduplicationId", id);
    }

    @Test
    void theTraceHeaderOfARequestGoesToMessagesWithoutTheirOwn() {
        String jobs = queue("jobs", Map.of());
        var own = MessageSystemAttributeValue.builder()
                .dataType("String")
                .stringValue("Root=own")
                .build();
        sqs.sendMessageBatch(r -> r.queueUrl(jobs)
                .entries(
                        entry("a").build(),
                        entry("b")
                                .messageSystemAttributesWithStrings(Map.of("AWSTraceHeader", own))
                                .build())
                .overrideConfiguration(it -> it.putHeader("X-Amzn-Trace-Id", "Root=request")));
        sqs.sendMessage(r -> r.queueUrl(jobs)
                .messageBody("c")
                .overrideConfiguration(it -> it.putHeader("X-Amzn-Trace-Id", "x".repeat(1_025))));
        assertThat(receive(jobs))
                .extracting(
                        each -> each.body() + ' ' + each.attributesAsStrings().get("AWSTraceHeader"))
                .containsExactlyInAnyOrder("a Root=request", "b Root=own", "c null");
    }

    @Test
    void attributeNamesSelectTheAttributesOfAMessage() {
        String jobs = queue("jobs", Map.of());
        sqs.sendMessage(r -> r.queueUrl(jobs).messageBody("job"));
        String path = "/123456789012/jobs";
        assertThat(query(path, "ReceiveMessage&AttributeName.1=ApproximateReceiveCount"))
                .contains("<Name>ApproximateReceiveCount</Name><Value>1<")
                .doesNotContain("SentTimestamp");
        assertThat(query(path, "GetQueueAttributes&AttributeName.1=SentTimestamp"))
                .contains("<Code>InvalidAttributeName<");
        assertThatThrownBy(() -> receive(null)).hasMessageContaining("must contain the parameter QueueUrl");
        assertThatThrownBy(() -> sqs.getQueueAttributes(r -> r.attributeNamesWithStrings("All")))
                .hasMessageContaining("must contain the parameter QueueUrl");
    }

    @Test
    void messagesExpireWithoutAConsumer() {
        String jobs = queue("jobs", Map.of("MessageRetentionPeriod", "60"));
        sqs.sendMessage(r -> r.queueUrl(jobs).messageBody("old"));
        advance(Duration.ofSeconds(140));
        assertThat(sqs.getQueueAttributes(r -> r.queueUrl(jobs)
                                .attributeNamesWithStrings(
                                        "ApproximateNumberOfMessages", "ApproximateNumberOfMessagesNotVisible"))
                        .attributes()
                        .values())
                .containsExactly("0", "0");
    }

    @Test
    void aBadEntryFailsAloneAndAPurgeRemovesTheRest() {
        String jobs = queue("jobs", Map.of("MaximumMessageSize", "1024", "VisibilityTimeout", "0"));
        assertThat(sqs.sendMessageBatch(r -> r.queueUrl(jobs)
                                .entries(
                                        entry("a").messageBody("é".repeat(513)).build(),
                                        entry("b").messageBody("\0").build(),
                                        entry("c").build(),
                                        entry("d")
                                                .messageAttributes(Map.of(
                                                        "a",
                                                        MessageAttributeValue.builder()
                                                                .dataType("String")
                                                                .stringValue("\0")
                                                                .build()))
                                                .build()))
                        .failed())
                .extracting(BatchResultErrorEntry::code)
                .containsExactly("InvalidParameterValue", "InvalidMessageContents", "InvalidParameterValue");
        assertThat(receive(jobs)).extracting(Message::body).containsExactly("c");
        sqs.purgeQueue(r -> r.queueUrl(jobs));
        assertThat(receive(jobs)).isEmpty();
        assertThatThrownBy(() -> queue("jobs", Map.of("VisibilityTimeout", "1")))
                .isInstanceOf(QueueNameExistsException.class);
        assertThatThrownBy(() -> queue("bad", Map.of("RedrivePolicy", "{")))
                .isInstanceOf(InvalidAttributeValueException.class);
    }

    private String openTo(String name, String service) {
        return queue(
                name,
                Map.of(
                        "Policy",
                        "{\"Statement\":{\"Effect\":\"Allow\",\"Action\":\"sqs:SendMessage\",\"Resource\":\"*\",\"Principal\":{\"Service\":\""
                                + service
                                + ".amazonaws.com\"}}}"));
    }

    @Test
    void whatAPolicyDeniesToAServiceGoesToItsDeadLetterQueue() {
        String ofSns = openTo("sns", "sns");
        String ofEvents = openTo("events", "events");
        SnsClient sns = node.client(SnsClient.builder());
        String topic = sns.createTopic(r -> r.name("t")).topicArn();
        sns.subscribe(r -> r.topicArn(topic)
                .protocol("sqs")
                .endpoint(ARN + "events")
                .attributes(Map.of(
                        "RawMessageDelivery",
                        "true",
                        "RedrivePolicy",
                        "{\"deadLetterTargetArn\":\"" + ARN + "sns\"}")));
        sns.publish(r -> r.topicArn(topic).message("published"));
        EventBridgeClient events = node.client(EventBridgeClient.builder());
        events.putRule(r -> r.name("r").eventPattern("{\"source\":[\"shop\"]}"));
        events.putTargets(r -> r.rule("r")
                .targets(
                        Target.builder()
                                .id("denied")
                                .arn(ARN + "sns")
                                .input("1")
                                .deadLetterConfig(it -> it.arn(ARN + "events"))
                                .build(),
                        Target.builder()
                                .id("allowed")
                                .arn(ARN + "events")
                                .input("2")
                                .build()));
        events.putEvents(r -> r.entries(PutEventsRequestEntry.builder()
                .source("shop")
                .detailType("t")
                .detail("{}")
                .build()));
        node.time.advance(Duration.ofSeconds(3));
        assertThat(receive(ofSns)).extracting(Message::body).containsExactly("published");
        assertThat(receive(ofEvents)).extracting(Message::body).containsExactlyInAnyOrder("1", "2");
    }

    private String query(String path, String form) {
        var headers = Map.of(
                "authorization",
                "AWS4-HMAC-SHA256 Credential=AKIA/20270101/us-east-1/sqs/aws4_request, SignedHeaders=host, Signature=0");
        return new String(
                node.dispatcher
                        .dispatch(new HttpRequest(
                                "POST",
                                path,
                                null,
                                headers::get,
                                ("Version=2012-11-05&Action=" + form).getBytes(StandardCharsets.UTF_8),
                                "",
                                true))
                        .body(),
                StandardCharsets.UTF_8);
    }

    @Test
    void olderClientsSpeakTheQueryProtocol() {
        String path = "/123456789012/jobs";
        assertThat(query(path, "PurgeQueue")).contains("<Code>AWS.SimpleQueueService.NonExistentQueue<");
        query("/", "CreateQueue&QueueName=jobs&Attribute.1.Name=VisibilityTimeout&Attribute.1.Value=7");
        advance(Duration.ofSeconds(1));
        assertThat(query(path, "GetQueueAttributes&AttributeName.1=VisibilityTimeout"))
                .contains("Result><Attribute><Name>VisibilityTimeout</Name><Value>7</Value></Attribute></");
        assertThat(
                        query(
                                path,
                                "SendMessageBatch&SendMessageBatchRequestEntry.1.Id=a&SendMessageBatchRequestEntry.1.MessageBody=b"))
                .contains("Result><SendMessageBatchResultEntry><Id>a<");
        assertThat(query(path, "ReceiveMessage")).contains("Result><Message><MessageId>", "<Body>b<");
    }
}
