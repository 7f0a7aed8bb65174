package io.gantry.control.services.sns.controller;

import io.gantry.common.check.Check;
import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.FieldCipher;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.RegionLoop;
import io.gantry.control.aws.metric.MetricId;
import io.gantry.control.aws.metric.Statistics;
import io.gantry.control.kernel.leader.Controller;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.services.sns.core.Deliveries;
import io.gantry.control.services.sns.core.Deliveries.Delivery;
import io.gantry.control.services.sns.core.DeliveryPolicy;
import io.gantry.control.services.sns.core.Envelope;
import io.gantry.control.services.sns.core.Message;
import io.gantry.control.services.sns.core.SnsState;
import io.gantry.control.services.sns.core.SubscriptionRow;
import io.gantry.control.services.sns.core.TopicRow;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.services.cloudwatch.model.StandardUnit;

/** Posts the messages of one account and region to their subscribers. A slow subscriber delays no other. */
public final class DeliveryLoop implements RegionLoop.Step {
    private static final Logger log = LoggerFactory.getLogger(DeliveryLoop.class);
    private static final long RETRY_MILLIS = 20_000;

    /** How long a message waits for a queue or for Lambda. Meanwhile it takes room that all topics share. */
    private static final long MAX_AGE_MILLIS = Duration.ofHours(1).toMillis();

    private static final int MAX_CALLS_PER_SUBSCRIPTION = 8;
    private static final int MAX_CALLS = 128;

    private final SnsSettings settings;
    private final Set<String> running = new HashSet<>();
    private final Map<String, Integer> sentInSecond = new HashMap<>();
    private long second;

    private DeliveryLoop(SnsSettings settings) {
        this.settings = settings;
    }

    public static Controller controller(NodeContext node, SnsSettings settings) {
        return new RegionLoop(
                node,
                new RegionLoop.Job(
                        node.loops().leader(),
                        Duration.ofMillis(500),
                        Deliveries::exist,
                        true,
                        () -> new DeliveryLoop(settings)));
    }

    @Override
    public CompletableFuture<?> run(RegionLoop.Scope scope) {
        NodeContext node = scope.node();
        for (Delivery delivery : Deliveries.due(scope.state(), node.clock().nowMillis(), MAX_CALLS_PER_SUBSCRIPTION)) {
            if (running.size() < MAX_CALLS && running.add(delivery.key())) {
                var _ = attempt(scope, delivery)
                        .thenCompose(
                                retryAt -> scope.commands().submit(new Deliveries.EndAttempt(delivery.key(), retryAt)))
                        .thenCompose(ended -> node.replica().await(ended.index()))
                        .whenComplete((_, _) -> node.loops().leader().run(() -> running.remove(delivery.key())));
            }
        }
        return CompletableFuture.completedFuture(running.size());
    }

    /** Completes with the time of the next attempt; 0 for none. */
    private CompletableFuture<Long> attempt(RegionLoop.Scope scope, Delivery delivery) {
        Resource<SubscriptionRow> row = SnsState.SUBSCRIPTIONS.find(scope.state(), delivery.subscription());
        if (row == null) {
            return CompletableFuture.completedFuture(0L);
        }
        var encryption = new SnsEncryption(new FieldCipher(scope.node().keyring(), scope.state()));
        SubscriptionRow subscription;
        Message message;
        try {
            subscription = encryption.decrypt(row.model());
            message = encryption.decrypt(delivery.message());
        } catch (AwsServiceException keyMissing) {
            // The delivery stays due, and uses up no attempt.
            return CompletableFuture.failedFuture(keyMissing);
        }
        Resource<TopicRow> topic = Check.present(
                SnsState.TOPICS.find(
                        scope.state(), ResourceType.idOf(row.references().getFirst())),
                row.id());
        DeliveryPolicy policy = DeliveryPolicy.of(topic.model().attributes(), subscription.attributes());
        if (subscription.isHttp() && !admit(scope, delivery, policy)) {
            return CompletableFuture.failedFuture(AwsErrors.unavailable("The subscription is throttled."));
        }
        return MessageSigner.of(
                        scope.node(),
                        settings.apiUrl(),
                        topic.model().attributes().getOrDefault("SignatureVersion", "1"))
                .thenApply(signer -> new Sender(
                        scope,
                        settings,
                        subscription,
                        message,
                        Envelope.of(subscription, message, policy.contentType(), settings.apiUrl(), signer)))
                .thenCompose(sender -> sender.send().thenCompose(outcome -> next(sender, delivery, policy, outcome)));
    }

    /** Counts a delivery against its subscription's throttle. One that is not admitted stays due. */
    private boolean admit(RegionLoop.Scope scope, Delivery delivery, DeliveryPolicy policy) {
        long now = scope.node().clock().nowMillis() / 1_000;
        if (now != second) {
            second = now;
            sentInSecond.clear();
        }
        return sentInSecond.merge(delivery.subscription(), 1, Integer::sum) <= policy.maxPerSecond();
    }

    private static CompletableFuture<Long> next(
            Sender sender, Delivery delivery, DeliveryPolicy policy, Sender.Outcome outcome) {
        RegionLoop.Scope scope = sender.scope();
        SubscriptionRow subscription = sender.subscription();
        Message message = sender.message();
        long now = scope.node().clock().nowMillis();

        if (outcome.isRetryable() && delivery.failures() < policy.delays().size()) {
            return CompletableFuture.completedFuture(
                    now + 1_000L * policy.delays().get(delivery.failures()));
        }
        if (outcome.isRetryable() && sender.webhook() == null && now - message.atMillis() < MAX_AGE_MILLIS) {
            return CompletableFuture.completedFuture(now + RETRY_MILLIS);
        }
        boolean delivered = outcome.status() < 300;
        if (!delivered) {
            log.atWarn()
                    .addKeyValue("subscription", subscription.arn())
                    .addKeyValue("cause", outcome.cause())
                    .log("an SNS message was not delivered");
        }
        if (!delivery.message().confirmation()) {
            countDelivery(scope, subscription, now, delivered);
        }
        return delivered || message.confirmation() || sender.deadLetterQueue().isEmpty()
                ? CompletableFuture.completedFuture(0L)
                : sender.toQueue(sender.deadLetterQueue())
                        .thenApply(dead -> dead.isRetryable() && now - message.atMillis() < 2 * MAX_AGE_MILLIS
                                ? now + RETRY_MILLIS
                                : 0L);
    }

    private static void countDelivery(
            RegionLoop.Scope scope, SubscriptionRow subscription, long now, boolean delivered) {
        scope.node()
                .metrics()
                .record(
                        scope.region(),
                        MetricId.of(
                                "AWS/SNS",
                                delivered ? "NumberOfNotificationsDelivered" : "NumberOfNotificationsFailed",
                                "TopicName",
                                subscription.topicArn().replaceFirst(".*:", "")),
                        StandardUnit.COUNT,
                        now,
                        Statistics.of(1));
    }
}
