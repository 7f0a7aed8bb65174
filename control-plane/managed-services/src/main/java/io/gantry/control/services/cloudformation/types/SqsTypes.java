package io.gantry.control.services.cloudformation.types;

import io.gantry.control.services.cloudformation.resource.Properties;
import io.gantry.control.services.cloudformation.resource.ResourceContext;
import io.gantry.control.services.cloudformation.resource.ResourceHandler;
import io.gantry.control.services.cloudformation.resource.Upserts;
import io.gantry.control.services.sqs.core.SqsState;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import software.amazon.awssdk.services.sqs.model.CreateQueueRequest;
import software.amazon.awssdk.services.sqs.model.DeleteQueueRequest;
import software.amazon.awssdk.services.sqs.model.GetQueueAttributesRequest;
import software.amazon.awssdk.services.sqs.model.SetQueueAttributesRequest;
import software.amazon.awssdk.services.sqs.model.TagQueueRequest;
import software.amazon.awssdk.services.sqs.model.UntagQueueRequest;

/** The resource types of SQS. */
final class SqsTypes {
    private static final String GONE = "QueueDoesNotExist";
    private static final int MAX_GENERATED_NAME = 75;

    private SqsTypes() {}

    static List<ResourceHandler> all() {
        return List.of(
                queue(),
                policy("AWS::SQS::QueuePolicy", properties -> properties.texts("Queues"))
                        .create(context -> context.identifiedBy("Id", context.token()))
                        .build(),
                policy(
                                "AWS::SQS::QueueInlinePolicy",
                                properties -> Stream.ofNullable(properties.text("Queue"))
                                        .toList())
                        .create(context -> context.properties().required("Queue"))
                        .build());
    }

    private static ResourceHandler queue() {
        return ResourceHandler.of("AWS::SQS::Queue")
                .allProperties()
                .tags("Tags")
                .create(SqsTypes::createQueue)
                .configure(SqsTypes::configure)
                .delete(context -> context.call(DeleteQueueRequest.builder().queueUrl(context.id())), GONE)
                .build();
    }

    private static String createQueue(ResourceContext context) {
        String name = context.properties()
                .text(
                        "QueueName",
                        context.generatedName(MAX_GENERATED_NAME)
                                + (context.properties().flag("FifoQueue", false) ? ".fifo" : ""));
        context.setAttribute(
                "QueueName",
                Upserts.requireNew(
                        name,
                        context.callIgnoring(GetQueueAttributesRequest.builder().queueUrl(name), GONE)));
        context.setAttribute("Arn", context.arn("sqs", name));
        return context.identifiedBy("QueueUrl", SqsState.url(context.stack().region(), name));
    }

    private static void configure(ResourceContext context) {
        var attributes = new TreeMap<String, String>();
        Stream.of(context.previous(), context.properties())
                .flatMap(each -> each.without("QueueName", "Tags").json().propertyNames().stream())
                .filter(context::changed)
                .forEach(name -> attributes.put(
                        name, Objects.requireNonNullElse(context.properties().document(name), "")));
        context.call(
                context.isUpdate()
                        ? SetQueueAttributesRequest.builder()
                                .queueUrl(context.id())
                                .attributesWithStrings(attributes)
                        : context.request(CreateQueueRequest.builder())
                                .queueName(context.attribute("QueueName"))
                                .attributesWithStrings(attributes));
        context.updateTags(
                "Tags",
                tags -> tags.into(TagQueueRequest.builder()).queueUrl(context.id()),
                keys -> UntagQueueRequest.builder().queueUrl(context.id()).tagKeys(keys));
    }

    private static ResourceHandler.Builder policy(String type, Function<Properties, List<String>> queues) {
        return AttachedPolicies.of(
                type,
                queues,
                (queue, policy) -> SetQueueAttributesRequest.builder()
                        .queueUrl(queue)
                        .attributesWithStrings(Map.of("Policy", policy)),
                GONE);
    }
}
