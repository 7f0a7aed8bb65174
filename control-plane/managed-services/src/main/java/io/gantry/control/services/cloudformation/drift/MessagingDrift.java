package io.gantry.control.services.cloudformation.drift;

import io.gantry.control.services.sns.core.SnsState;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import software.amazon.awssdk.services.sns.model.GetTopicAttributesRequest;
import software.amazon.awssdk.services.sqs.model.GetQueueAttributesRequest;
import tools.jackson.databind.JsonNode;

/** Compares queues, topics and their policies. */
final class MessagingDrift {
    private static final String POLICY = "Policy";

    private MessagingDrift() {}

    static Map<String, Consumer<Comparison>> rules() {
        return Map.of(
                "SQS::Queue", MessagingDrift::queue,
                "SQS::QueuePolicy",
                        check -> policy(check, "Queues", check.expected().texts("Queues"), MessagingDrift::queuePolicy),
                "SQS::QueueInlinePolicy",
                        check -> policy(check, "Queue", List.of(check.id()), MessagingDrift::queuePolicy),
                "SNS::Topic", MessagingDrift::topic,
                "SNS::TopicPolicy",
                        check -> policy(check, "Topics", check.expected().texts("Topics"), MessagingDrift::topicPolicy),
                "SNS::TopicInlinePolicy",
                        check -> policy(check, "TopicArn", List.of(check.id()), MessagingDrift::topicPolicy));
    }

    private static void policy(
            Comparison check, String property, List<String> holders, BiFunction<Comparison, String, JsonNode> read) {
        check.ignore(property);
        check.copies(
                "PolicyDocument",
                holders.stream()
                        .map(each -> Values.document(read.apply(check, each).asString("")))
                        .toList());
    }

    private static JsonNode queuePolicy(Comparison check, String url) {
        return check.read(GetQueueAttributesRequest.builder().queueUrl(url).attributeNamesWithStrings(POLICY))
                .at("/Attributes/Policy");
    }

    private static JsonNode topicPolicy(Comparison check, String arn) {
        return check.read(GetTopicAttributesRequest.builder().topicArn(arn)).at("/Attributes/Policy");
    }

    private static void queue(Comparison check) {
        JsonNode attributes = check.require(
                GetQueueAttributesRequest.builder().queueUrl(check.id()).attributeNamesWithStrings("All"),
                "/Attributes");
        check.ignore("QueueName", "FifoQueue");
        String name = check.attribute("QueueName");
        if (!check.managed().anyNames("AWS::SQS::QueuePolicy", "Queues", name)
                && !check.managed().anyNames("AWS::SQS::QueueInlinePolicy", "Queue", name)) {
            check.document(POLICY, attributes.path(POLICY));
        }
        List.of("RedrivePolicy", "RedriveAllowPolicy").forEach(each -> check.document(each, attributes.path(each)));
        check.tagsOf(check.attribute("Arn"));
        check.members(attributes);
    }

    private static void topic(Comparison check) {
        String arn = check.id();
        JsonNode attributes = check.require(GetTopicAttributesRequest.builder().topicArn(arn), "/Attributes");
        // The API shows a default policy for a topic that has none.
        var row = SnsState.TOPICS.find(check.state(), check.attribute("TopicName"));
        if (row != null
                && row.model().attributes().containsKey(POLICY)
                && !check.managed().anyNames("AWS::SNS::TopicPolicy", "Topics", arn)
                && !check.managed().anyNames("AWS::SNS::TopicInlinePolicy", "TopicArn", arn)) {
            check.document(POLICY, attributes.path(POLICY));
        }
        check.ignore("FifoTopic", "ContentBasedDeduplication");
        check.member("DisplayName", null, attributes.path("DisplayName"));
        check.tagsOf(arn);
        check.members(attributes);
    }
}
