package io.gantry.control.services.sns;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.wire.HttpRequest;
import io.gantry.control.TestNode;
import java.io.ByteArrayInputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.sns.SnsClient;
import tools.jackson.databind.JsonNode;

final class HttpDeliveryTest {
    private final TestNode node = new TestNode();
    private final SnsClient sns = node.client(SnsClient.builder());
    private final Subscriber subscriber = new Subscriber(node);

    private static boolean verifies(TestNode at, JsonNode envelope, String algorithm, String text) throws Exception {
        String path = URI.create(envelope.path("SigningCertURL").asString()).getPath();
        byte[] pem = at.transfer(new HttpRequest("GET", path, null, _ -> null, new byte[0]))
                .body();
        var signature = Signature.getInstance(algorithm);
        signature.initVerify(
                CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(pem)));
        signature.update(text.getBytes(StandardCharsets.UTF_8));
        return signature.verify(
                Base64.getDecoder().decode(envelope.path("Signature").asString()));
    }

    @Test
    void messagesAreSignedAndAnyNodeServesTheCertificate() throws Exception {
        sns.setTopicAttributes(r ->
                r.topicArn(subscriber.topic).attributeName("SignatureVersion").attributeValue("2"));
        String id = sns.publish(r -> r.topicArn(subscriber.topic).subject("Hi").message("gr\u00fc\u00df"))
                .messageId();
        node.time.advance(Duration.ofSeconds(1));

        JsonNode message = subscriber.received.getLast();
        String text =
                "Message\ngr\u00fc\u00df\nMessageId\n%s\nSubject\nHi\nTimestamp\n%s\nTopicArn\n%s\nType\nNotification\n"
                        .formatted(id, message.path("Timestamp").asString(), subscriber.topic);
        assertThat(verifies(node.restored(), message, "SHA256withRSA", text)).isTrue();
        assertThat(verifies(node, message, "SHA256withRSA", text.replace("Hi", "Ho")))
                .isFalse();

        JsonNode request = subscriber.received.getFirst();
        String confirmation = Stream.of(
                        "Message", "MessageId", "SubscribeURL", "Timestamp", "Token", "TopicArn", "Type")
                .map(name -> "%s\n%s\n".formatted(name, request.path(name).asString()))
                .collect(Collectors.joining());
        assertThat(verifies(node, request, "SHA1withRSA", confirmation)).isTrue();
    }

    @Test
    void aThrottleDelaysMessagesAndLosesNone() {
        sns.setTopicAttributes(r -> r.topicArn(subscriber.topic)
                .attributeName("DeliveryPolicy")
                .attributeValue("{\"http\":{\"defaultThrottlePolicy\":{\"maxReceivesPerSecond\":1}}}"));
        List<String> sent = List.of("a", "b", "c", "d", "e", "f");
        sent.forEach(text -> sns.publish(r -> r.topicArn(subscriber.topic).message(text)));

        node.time.advance(Duration.ofSeconds(2));
        assertThat(subscriber.messages()).hasSizeBetween(1, 3);
        node.time.advance(Duration.ofSeconds(6));
        assertThat(subscriber.messages()).containsExactlyInAnyOrderElementsOf(sent);
    }
}
