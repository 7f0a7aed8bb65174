package io.gantry.control.services.sns.controller;

import io.gantry.common.model.Arn;
import io.gantry.common.wire.Identity;
import io.gantry.control.aws.NodeCalls;
import io.gantry.control.aws.RegionLoop;
import io.gantry.control.aws.Scope;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceCommands;
import io.gantry.control.kernel.state.FeatureLevel;
import io.gantry.control.services.sns.core.NotificationCursor;
import io.gantry.control.services.sns.core.SnsState;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.services.sns.model.PublishRequest;
import software.amazon.awssdk.services.sns.model.PublishResponse;

/**
 * Publishes the notifications of another service's resource, in order and at least once. The service derives them from
 * its rows, and a stored cursor says how far they have been published.
 */
public final class Notifications {
    private static final Logger log = LoggerFactory.getLogger(Notifications.class);
    private static final long MAX_AGE_MILLIS = Duration.ofHours(1).toMillis();

    /** A message for a topic. Positions rise with time; messages about the same event share one. */
    public record Notification(long position, long atMillis, String topicArn, String subject, String message) {}

    private Notifications() {}

    /** Whether the caller's account and region has the topic that an ARN resolves to. */
    public static boolean isTopic(Scope scope, String text) {
        Arn arn = Arn.parse(text);
        return arn != null
                && arn.service().equals("sns")
                && arn.region().equals(scope.region().region())
                && scope.resolvesAccount(arn.account())
                && SnsState.TOPICS.find(scope.state(), arn.resource()) != null;
    }

    /** The position of the last one that was published; -1 if none was recently. */
    public static long position(RegionLoop.Scope scope, String source) {
        var cursor = NotificationCursor.TYPE.find(scope.state(), source);
        return cursor == null ? -1 : cursor.model().position();
    }

    /** Whether a notification of this time is still published. A cursor lasts longer. */
    public static boolean isRecent(RegionLoop.Scope scope, long atMillis) {
        return atMillis > scope.node().clock().nowMillis() - MAX_AGE_MILLIS;
    }

    /**
     * Publishes those after the cursor. The future fails if they must be tried again.
     *
     * @param publisher may throw an error of the client, which drops them
     */
    public static CompletableFuture<?> publish(
            RegionLoop.Scope scope, String source, Supplier<Identity> publisher, List<Notification> all) {
        long position = position(scope, source);
        List<Notification> due = all.stream()
                .filter(each -> each.position() > position && isRecent(scope, each.atMillis()))
                .toList();
        CompletableFuture<?> sent = CompletableFuture.completedFuture(true);
        if (due.isEmpty() || !FeatureLevel.V5.isIn(scope.state().level())) {
            return sent;
        }
        for (Notification each : due) {
            sent = sent.thenCompose(_ -> send(scope, source, publisher, each));
        }
        var cursor = new NotificationCursor(due.getLast().position());
        var row = Objects.requireNonNullElse(
                        NotificationCursor.TYPE.find(scope.state(), source), Resource.of(source, cursor))
                .withModel(cursor)
                .expiringAt(scope.node().clock().nowMillis() + 2 * MAX_AGE_MILLIS);
        return sent.thenCompose(_ -> scope.commands().submit(new ResourceCommands.PutResource(row)))
                .thenCompose(committed -> scope.node().replica().await(committed.index()));
    }

    private static CompletableFuture<?> send(
            RegionLoop.Scope scope, String source, Supplier<Identity> publisher, Notification notification) {
        var request = PublishRequest.builder()
                .topicArn(notification.topicArn())
                .subject(notification.subject())
                .message(notification.message())
                .build();
        String token = UUID.nameUUIDFromBytes((source + notification).getBytes(StandardCharsets.UTF_8))
                .toString();
        return CompletableFuture.completedFuture(request)
                .thenCompose(_ -> scope.node().calls().call(publisher.get(), request, PublishResponse.class, token))
                .exceptionally(failure -> {
                    AwsServiceException error = NodeCalls.error(failure);
                    if (NodeCalls.isRetryable(error)) {
                        throw error;
                    }
                    log.atWarn()
                            .addKeyValue("source", source)
                            .addKeyValue("topic", notification.topicArn())
                            .addKeyValue("cause", error.awsErrorDetails().errorMessage())
                            .log("a notification was not published");
                    return PublishResponse.builder().build();
                });
    }
}
