package io.gantry.control.services.sns.core;

import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.FeatureLevel;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Reply.Rejected;
import io.gantry.control.kernel.state.Schema;
import io.gantry.control.kernel.state.Tx;
import io.gantry.control.kernel.state.View;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Declares the state of SNS. The id of a topic is its name, that of a subscription {@code TOPIC:UUID}. */
public final class SnsState {
    public static final ResourceType<TopicRow> TOPICS = ResourceType.of(
                    "sns.topics", TopicRow.class, _ -> new Rejected("NotFound", "Topic does not exist"))
            .quota(10_000, "TopicLimitExceeded")
            .tooManyTags("TagLimitExceeded")
            .build();
    public static final ResourceType<SubscriptionRow> SUBSCRIPTIONS = ResourceType.of(
                    "sns.subscriptions",
                    SubscriptionRow.class,
                    _ -> new Rejected("NotFound", "Subscription does not exist"))
            .quota(10_000, "SubscriptionLimitExceeded")
            .build();

    private static final int MAX_SUBSCRIPTIONS_PER_TOPIC = 100;
    private static final Duration CONFIRMATION_TIME = Duration.ofDays(2);

    /** Deletes a topic with its subscriptions, if it exists. */
    public record DeleteTopic(String name) implements Command {}

    /**
     * Adds a subscription unless the topic has one with that endpoint, and asks an HTTP endpoint that has not confirmed
     * to do so. Answered by {@link ResourceCommands.Stored}.
     */
    public record Subscribe(String topic, String uuid, SubscriptionRow subscription, String messageId)
            implements Command {}

    private SnsState() {}

    public static void declare(Schema.Builder schema) {
        TOPICS.declarePolicy(schema, TopicRow::policy, TopicRow::withPolicy);
        TOPICS.declare(schema);
        SUBSCRIPTIONS.declare(schema);
        NotificationCursor.TYPE.declare(schema);
        SigningCertificate.TYPE.declare(schema);
        Deliveries.declare(schema);
        schema.command("sns.deleteTopic", FeatureLevel.V2, DeleteTopic.class, SnsState::deleteTopic)
                .command("sns.subscribe", FeatureLevel.V2, Subscribe.class, SnsState::subscribe);
    }

    public static List<Resource<SubscriptionRow>> subscriptions(View view, String topic) {
        return SUBSCRIPTIONS.list(view, topic + ':').toList();
    }

    private static Reply deleteTopic(Tx tx, DeleteTopic delete) {
        subscriptions(tx, delete.name()).forEach(row -> SUBSCRIPTIONS.delete(tx, row.id()));
        TOPICS.delete(tx, delete.name());
        return Reply.DONE;
    }

    private static Reply subscribe(Tx tx, Subscribe command) {
        SubscriptionRow wanted = command.subscription();
        List<Resource<SubscriptionRow>> others = subscriptions(tx, command.topic());
        Resource<SubscriptionRow> row = others.stream()
                .filter(each -> each.model().protocol().equals(wanted.protocol())
                        && each.model().endpoint().equals(wanted.endpoint()))
                .findFirst()
                .orElse(Resource.of(command.topic() + ':' + command.uuid(), wanted)
                        .withReferences(List.of(TOPICS.reference(command.topic()))));
        if (row.version() == 0 && others.size() >= MAX_SUBSCRIPTIONS_PER_TOPIC) {
            return new Rejected(
                    "SubscriptionLimitExceeded",
                    "A topic can have at most %d subscriptions.".formatted(MAX_SUBSCRIPTIONS_PER_TOPIC));
        }
        if (!row.model().attributes().entrySet().containsAll(wanted.attributes().entrySet())) {
            return new Rejected(
                    "InvalidParameter",
                    "Invalid parameter: Attributes Reason: Subscription already exists with different attributes");
        }
        boolean pending = !row.model().confirmed() && wanted.isHttp();
        Reply stored =
                SUBSCRIPTIONS.put(tx, pending ? row.expiringAt(tx.nowMillis() + CONFIRMATION_TIME.toMillis()) : row);
        if (pending && !(stored instanceof Rejected)) {
            var request = new Message(
                    command.messageId(),
                    true,
                    null,
                    "You have chosen to subscribe to the topic %s.\nTo confirm the subscription, visit the SubscribeURL included in this message."
                            .formatted(wanted.topicArn()),
                    Map.of(),
                    tx.nowMillis());
            if (tx.apply(new Deliveries.Enqueue(request, List.of(row.id()))) instanceof Rejected full) {
                return full;
            }
        }
        return stored;
    }
}
