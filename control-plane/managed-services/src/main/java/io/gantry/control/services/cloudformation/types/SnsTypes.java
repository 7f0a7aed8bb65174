package io.gantry.control.services.cloudformation.types;

import io.gantry.control.services.cloudformation.resource.Properties;
import io.gantry.control.services.cloudformation.resource.ResourceContext;
import io.gantry.control.services.cloudformation.resource.ResourceHandler;
import io.gantry.control.services.cloudformation.resource.SkippedResource;
import io.gantry.control.services.cloudformation.resource.Upserts;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.sns.model.CreateTopicRequest;
import software.amazon.awssdk.services.sns.model.DeleteTopicRequest;
import software.amazon.awssdk.services.sns.model.GetTopicAttributesRequest;
import software.amazon.awssdk.services.sns.model.SetSubscriptionAttributesRequest;
import software.amazon.awssdk.services.sns.model.SetTopicAttributesRequest;
import software.amazon.awssdk.services.sns.model.SubscribeRequest;
import software.amazon.awssdk.services.sns.model.SubscribeResponse;
import software.amazon.awssdk.services.sns.model.TagResourceRequest;
import software.amazon.awssdk.services.sns.model.UnsubscribeRequest;
import software.amazon.awssdk.services.sns.model.UntagResourceRequest;
import tools.jackson.databind.JsonNode;

/** The resource types of SNS. An empty value returns an attribute to its default. */
final class SnsTypes {
    private static final String NOT_FOUND = "NotFound";
    private static final String SUBSCRIPTION_ARNS = "SubscriptionArns";
    private static final String[] TOPIC_ATTRIBUTES = {
        "DisplayName", "SignatureVersion", "TracingConfig", "FifoTopic", "ContentBasedDeduplication"
    };
    private static final String[] SUBSCRIPTION_ATTRIBUTES = {
        "DeliveryPolicy", "FilterPolicy", "FilterPolicyScope", "RawMessageDelivery", "RedrivePolicy"
    };

    private SnsTypes() {}

    static List<ResourceHandler> all() {
        return List.of(
                topic(),
                subscription(),
                policy("AWS::SNS::TopicPolicy", properties -> properties.texts("Topics"))
                        .create(context -> context.identifiedBy("Id", context.token()))
                        .build(),
                policy(
                                "AWS::SNS::TopicInlinePolicy",
                                properties -> Stream.ofNullable(properties.text("TopicArn"))
                                        .toList())
                        .create(context -> context.properties().required("TopicArn"))
                        .build());
    }

    private static Map<String, String> attributes(Properties properties, String[] names) {
        var attributes = new TreeMap<String, String>();
        Stream.of(names)
                .filter(properties::has)
                .forEach(name -> attributes.put(name, Objects.requireNonNull(properties.document(name))));
        return attributes;
    }

    private static void updateAttributes(
            ResourceContext context, String[] names, BiFunction<String, String, SdkPojo> request) {
        Map<String, String> values = attributes(context.properties(), names);
        for (String name : names) {
            if (context.isUpdate() && context.changed(name)) {
                context.call(request.apply(name, values.getOrDefault(name, "")));
            }
        }
    }

    private static ResourceHandler topic() {
        return ResourceHandler.of("AWS::SNS::Topic")
                .name("TopicName", 256)
                .tags("Tags")
                .properties(TOPIC_ATTRIBUTES)
                .properties("Subscription")
                .withoutEffect("DeliveryStatusLogging")
                .unsupportedIf(
                        "DeliveryStatusLogging",
                        topic -> !topic.objects("DeliveryStatusLogging").isEmpty())
                .create(context -> {
                    String name = context.properties().required("TopicName");
                    context.setAttribute("TopicName", name);
                    String arn = context.identifiedBy("TopicArn", context.arn("sns", name));
                    return Upserts.requireNew(
                            arn,
                            context.callIgnoring(
                                    GetTopicAttributesRequest.builder().topicArn(arn), NOT_FOUND));
                })
                .configure(SnsTypes::configureTopic)
                .delete(context -> context.call(DeleteTopicRequest.builder().topicArn(context.id())), NOT_FOUND)
                .build();
    }

    private static void configureTopic(ResourceContext context) {
        if (!context.isUpdate()) {
            context.call(context.request(CreateTopicRequest.builder())
                    .name(context.attribute("TopicName"))
                    .attributes(attributes(context.properties(), TOPIC_ATTRIBUTES)));
        }
        updateAttributes(
                context,
                TOPIC_ATTRIBUTES,
                (name, value) -> SetTopicAttributesRequest.builder()
                        .topicArn(context.id())
                        .attributeName(name)
                        .attributeValue(value));
        if (context.changed("Subscription")) {
            // Subscribe returns the ARN of an equal subscription that exists.
            List<String> arns = context.properties().objects("Subscription").stream()
                    .filter(each -> !SkippedResource.isArn(each.text("Endpoint", "")))
                    .map(each -> subscribe(context, each.with("TopicArn", context.id())))
                    .toList();
            context.attributes()
                    .path(SUBSCRIPTION_ARNS)
                    .valueStream()
                    .map(JsonNode::asString)
                    .filter(arn -> !arns.contains(arn))
                    .forEach(arn ->
                            context.callIgnoring(UnsubscribeRequest.builder().subscriptionArn(arn), NOT_FOUND));
            context.setAttribute(SUBSCRIPTION_ARNS, arns);
        }
        context.updateTags(
                "Tags",
                tags -> tags.into(TagResourceRequest.builder()).resourceArn(context.id()),
                keys -> UntagResourceRequest.builder().resourceArn(context.id()).tagKeys(keys));
    }

    private static String subscribe(ResourceContext context, Properties subscription) {
        return context.call(
                        subscription
                                .into(SubscribeRequest.builder())
                                .attributes(attributes(subscription, SUBSCRIPTION_ATTRIBUTES))
                                .returnSubscriptionArn(true),
                        SubscribeResponse.class)
                .subscriptionArn();
    }

    private static ResourceHandler subscription() {
        return ResourceHandler.of("AWS::SNS::Subscription")
                .properties("TopicArn", "Protocol", "Endpoint")
                .properties(SUBSCRIPTION_ATTRIBUTES)
                .withoutEffect("Region")
                .create(context -> context.identifiedBy("Arn", subscribe(context, context.properties())))
                .configure(context -> updateAttributes(
                        context,
                        SUBSCRIPTION_ATTRIBUTES,
                        (name, value) -> SetSubscriptionAttributesRequest.builder()
                                .subscriptionArn(context.id())
                                .attributeName(name)
                                .attributeValue(value)))
                .delete(context -> context.call(UnsubscribeRequest.builder().subscriptionArn(context.id())), NOT_FOUND)
                .build();
    }

    private static ResourceHandler.Builder policy(String type, Function<Properties, List<String>> topics) {
        return AttachedPolicies.of(
                type,
                topics,
                (topic, policy) -> SetTopicAttributesRequest.builder()
                        .topicArn(topic)
                        .attributeName("Policy")
                        .attributeValue(policy),
                NOT_FOUND,
                "InvalidParameter");
    }
}
