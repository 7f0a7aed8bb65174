package io.gantry.control.services.sns;

import io.gantry.control.TestNode;
import io.gantry.control.aws.webhook.WebhookClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import software.amazon.awssdk.services.sns.SnsClient;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** An HTTP endpoint with a confirmed subscription to a new topic. It takes the place of the node's webhooks. */
public final class Subscriber {
    public final String topic;

    /** The envelopes, from the request for confirmation on. */
    public final List<JsonNode> received = new ArrayList<>();

    public Subscriber(TestNode node) {
        SnsClient sns = node.client(SnsClient.builder());
        listen(node);
        topic = sns.createTopic(r -> r.name("events")).topicArn();
        sns.subscribe(r -> r.topicArn(topic).protocol("https").endpoint("https://example.com/hook"));
        node.time.advance(Duration.ofSeconds(1));
        sns.confirmSubscription(
                r -> r.topicArn(topic).token(received.getFirst().path("Token").asString()));
    }

    public void listen(TestNode node) {
        node.webhooks = (_, _, body, _) -> {
            received.add(JsonMapper.shared().readTree(body));
            return CompletableFuture.completedFuture(new WebhookClient.Response(200, ""));
        };
    }

    public List<String> messages() {
        return received.stream()
                .skip(1)
                .map(each -> each.path("Message").asString())
                .toList();
    }
}
