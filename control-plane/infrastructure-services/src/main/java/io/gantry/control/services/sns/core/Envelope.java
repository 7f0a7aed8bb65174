package io.gantry.control.services.sns.core;

import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * The request that carries a message to a subscriber.
 *
 * @see <a href="https://docs.aws.amazon.com/sns/latest/dg/sns-message-and-json-formats.html">Message formats</a>
 */
public record Envelope(Map<String, String> headers, String body) {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss.SSS'Z'").withZone(ZoneOffset.UTC);

    /** The members that a signature covers, if the message has them. */
    private static final List<String> SIGNED =
            List.of("Message", "MessageId", "Subject", "SubscribeURL", "Timestamp", "Token", "TopicArn", "Type");

    /**
     * Signs a message.
     *
     * @param signature gives the Base64 signature of a text
     * @see <a href="https://docs.aws.amazon.com/sns/latest/dg/sns-verify-signature-of-message.html">Verifying
     *     signatures</a>
     */
    public record Signer(String version, String certificateUrl, UnaryOperator<String> signature) {
        private void sign(ObjectNode json, String urlMember) {
            String text = SIGNED.stream()
                    .filter(json::hasNonNull)
                    .map(name -> name + '\n' + json.path(name).asString() + '\n')
                    .collect(Collectors.joining());
            json.put("SignatureVersion", version)
                    .put("Signature", signature.apply(text))
                    .put(urlMember, certificateUrl);
        }
    }

    /**
     * Wraps a message for its subscription.
     *
     * @param apiUrl where subscribers reach the API; ends with a slash
     */
    public static Envelope of(
            SubscriptionRow subscription, Message message, String contentType, String apiUrl, Optional<Signer> signer) {
        String type = message.confirmation() ? "SubscriptionConfirmation" : "Notification";
        ObjectNode json = JsonMapper.shared()
                .createObjectNode()
                .put("Type", type)
                .put("MessageId", message.id())
                .put("TopicArn", subscription.topicArn());
        if (message.subject() != null || subscription.isFunction()) {
            json.put("Subject", message.subject());
        }
        json.put("Message", message.text()).put("Timestamp", TIME.format(Instant.ofEpochMilli(message.atMillis())));
        message.attributes()
                .forEach((name, attribute) -> json.withObjectProperty("MessageAttributes")
                        .putObject(name)
                        .put("Type", attribute.type())
                        .put("Value", attribute.value()));
        String unsubscribe =
                "%s?Action=Unsubscribe&Version=2010-03-31&SubscriptionArn=%s".formatted(apiUrl, subscription.arn());
        if (subscription.isFunction()) {
            signer.ifPresent(each -> each.sign(json, "SigningCertUrl"));
            json.put("UnsubscribeUrl", unsubscribe).withObjectProperty("MessageAttributes");
            ObjectNode event = JsonMapper.shared().createObjectNode();
            event.putArray("Records")
                    .addObject()
                    .put("EventSource", "aws:sns")
                    .put("EventVersion", "1.0")
                    .put("EventSubscriptionArn", subscription.arn())
                    .set("Sns", json);
            return new Envelope(Map.of("content-type", "application/json"), event.toString());
        }
        var headers = new TreeMap<>(Map.of(
                "content-type",
                contentType,
                "user-agent",
                "Amazon Simple Notification Service Agent",
                "x-amz-sns-message-type",
                type,
                "x-amz-sns-message-id",
                message.id(),
                "x-amz-sns-topic-arn",
                subscription.topicArn()));
        String credentials =
                subscription.isHttp() ? URI.create(subscription.endpoint()).getUserInfo() : null;
        if (credentials != null) {
            headers.put(
                    "authorization",
                    "Basic " + Base64.getEncoder().encodeToString(credentials.getBytes(StandardCharsets.UTF_8)));
        }
        if (message.confirmation()) {
            json.put("Token", subscription.token())
                    .put(
                            "SubscribeURL",
                            "%s?Action=ConfirmSubscription&Version=2010-03-31&TopicArn=%s&Token=%s"
                                    .formatted(apiUrl, subscription.topicArn(), subscription.token()));
            signer.ifPresent(each -> each.sign(json, "SigningCertURL"));
            return new Envelope(headers, json.toString());
        }
        headers.put("x-amz-sns-subscription-arn", subscription.arn());
        if (subscription.isRaw()) {
            headers.put("x-amz-sns-rawdelivery", "true");
            return new Envelope(headers, message.text());
        }
        signer.ifPresent(each -> each.sign(json, "SigningCertURL"));
        return new Envelope(headers, json.put("UnsubscribeURL", unsubscribe).toString());
    }
}
