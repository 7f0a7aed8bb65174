package io.gantry.control.services.sns.api;

import static io.gantry.control.services.sns.api.SnsRequests.TOPIC;
import static io.gantry.control.services.sns.api.SnsRequests.require;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.FieldCipher;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.aws.metric.MetricId;
import io.gantry.control.aws.metric.Statistics;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Token;
import io.gantry.control.services.sns.controller.SnsEncryption;
import io.gantry.control.services.sns.controller.SnsSettings;
import io.gantry.control.services.sns.core.Deliveries;
import io.gantry.control.services.sns.core.Message;
import io.gantry.control.services.sns.core.SnsJson;
import io.gantry.control.services.sns.core.SnsState;
import io.gantry.control.services.sns.core.SubscriptionRow;
import io.gantry.control.services.sns.core.TopicRow;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Predicate;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.cloudwatch.model.StandardUnit;
import software.amazon.awssdk.services.sns.model.MessageAttributeValue;
import software.amazon.awssdk.services.sns.model.PublishRequest;
import software.amazon.awssdk.services.sns.model.PublishResponse;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Serves Publish: validates a message and queues it for the subscriptions whose filters it passes. */
public record Publisher(SnsSettings settings) {
    private static final int MAX_MESSAGE_BYTES = 256 << 10;
    private static final int MAX_ATTRIBUTES = 100;

    public void declare(ServiceApi service) {
        service.write(PublishRequest.class, this::publish)
                .on(TOPIC)
                .sensitive("Message", "Subject", "MessageAttributes")
                .rejects("PhoneNumber", "MessageDeduplicationId")
                .withoutEffect("MessageGroupId");
    }

    /** An empty policy passes everything. */
    static Predicate<JsonNode> filter(SnsSettings settings, String policy) {
        return SnsJson.object(policy).isEmpty() ? _ -> true : settings.filters().apply(policy);
    }

    private SdkPojo publish(RequestContext context, PublishRequest request) {

        require(!request.message().isEmpty(), "Empty message");
        require(
                request.subject() == null || request.subject().matches("[^\\p{Cntrl}]{1,100}"),
                "Subject must have 1 to 100 characters and no control character");
        require(
                request.messageAttributes().size() <= MAX_ATTRIBUTES,
                "a message can have at most " + MAX_ATTRIBUTES + " attributes");
        Resource<TopicRow> topic =
                SnsRequests.get(context, TOPIC, request.topicArn() == null ? request.targetArn() : request.topicArn());
        var attributes = new TreeMap<String, Message.Attribute>();
        request.messageAttributes().forEach((name, value) -> attributes.put(name, attribute(name, value)));
        NodeContext node = context.node();
        // A retried request must report the id of its first attempt.
        Token call = context.log().call();
        UUID id = call == null
                ? node.ids().uuid()
                : UUID.nameUUIDFromBytes(call.toString().getBytes(StandardCharsets.UTF_8));
        var whole = new Message(
                id.toString(),
                false,
                request.subject(),
                request.message(),
                attributes,
                node.clock().nowMillis());
        require(whole.bytes() <= MAX_MESSAGE_BYTES, "Message too long");
        Function<String, String> texts = textsByProtocol(request);
        var receivers = new TreeMap<String, List<String>>();
        for (Resource<SubscriptionRow> row : SnsState.subscriptions(context.state(), topic.id())) {
            String text = texts.apply(row.model().protocol());
            if (row.model().confirmed() && passes(row.model(), text, attributes)) {
                receivers.computeIfAbsent(text, _ -> new ArrayList<>()).add(row.id());
            }
        }
        if (!receivers.isEmpty()) {
            enqueue(context, whole, receivers);
        }
        node.metrics()
                .record(
                        context.region(),
                        MetricId.of("AWS/SNS", "NumberOfMessagesPublished", "TopicName", topic.id()),
                        StandardUnit.COUNT,
                        whole.atMillis(),
                        Statistics.of(1));
        return PublishResponse.builder().messageId(whole.id()).build();
    }

    private static void enqueue(RequestContext context, Message whole, Map<String, List<String>> receivers) {
        var encryption = new SnsEncryption(new FieldCipher(context));
        var commands = new ArrayList<Command>();
        receivers.forEach((text, ids) -> {
            var message = new Message(whole.id(), false, whole.subject(), text, whole.attributes(), whole.atMillis());
            commands.add(new Deliveries.Enqueue(encryption.encrypt(message), List.copyOf(ids)));
        });
        try {
            context.commit(Command.Atomic.of(commands));
        } catch (AwsServiceException error) {
            throw error.awsErrorDetails() != null
                            && "Throttled".equals(error.awsErrorDetails().errorCode())
                    ? AwsErrors.of(429, "Throttled", error.awsErrorDetails().errorMessage())
                    : error;
        }
    }

    private static Function<String, String> textsByProtocol(PublishRequest request) {
        if (request.messageStructure() == null) {
            return _ -> request.message();
        }
        require(request.messageStructure().equals("json"), "MessageStructure must be json");
        JsonNode texts = SnsJson.orMissing(request.message());
        require(texts.path("default").isString(), "Message Structure - No default entry in JSON message body");
        return protocol -> texts.path(texts.path(protocol).isString() ? protocol : "default")
                .asString();
    }

    private static Message.Attribute attribute(String name, MessageAttributeValue given) {
        String type = given.dataType();
        String value = type.startsWith("Binary") && given.binaryValue() != null
                ? Base64.getEncoder().encodeToString(given.binaryValue().asByteArray())
                : Objects.requireNonNullElse(given.stringValue(), "");
        if (!name.matches("[\\w.-]{1,256}")
                || !type.matches("(String|Number|Binary)(\\..+)?")
                || value.isEmpty()
                || (type.startsWith("Number") && !SnsJson.orMissing(value).isNumber())) {
            throw AwsErrors.of(
                    "ParameterValueInvalid",
                    "The message attribute '%s' needs a valid name, a type of String, Number or Binary, and a value of that type."
                            .formatted(name));
        }
        return new Message.Attribute(type, value);
    }

    private boolean passes(SubscriptionRow subscription, String text, Map<String, Message.Attribute> attributes) {
        Predicate<JsonNode> filter = filter(settings, subscription.attributes().getOrDefault("FilterPolicy", "{}"));
        if ("MessageBody".equals(subscription.attributes().get("FilterPolicyScope"))) {
            return filter.test(SnsJson.orMissing(text));
        }
        ObjectNode values = JsonMapper.shared().createObjectNode();
        attributes.forEach((name, each) -> {
            if (each.type().startsWith("Number") || each.type().equals("String.Array")) {
                values.set(name, SnsJson.orMissing(each.value()));
            } else if (each.type().startsWith("String")) {
                values.put(name, each.value());
            }
        });
        return filter.test(values);
    }
}
