package io.gantry.control.services.cloudformation.controller;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.RegionLoop;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.kernel.leader.Controller;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.services.cloudformation.core.EventRow;
import io.gantry.control.services.cloudformation.core.ResourceRow;
import io.gantry.control.services.cloudformation.core.Revision;
import io.gantry.control.services.cloudformation.core.StackRow;
import io.gantry.control.services.cloudformation.core.StackState;
import io.gantry.control.services.cloudformation.deployment.EventIds;
import io.gantry.control.services.cloudformation.deployment.StackCalls;
import io.gantry.control.services.sns.controller.Notifications;
import io.gantry.control.services.sns.controller.Notifications.Notification;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Publishes the events of stacks to their NotificationARNs, as the stack's role or caller. */
public final class StackNotifications {
    private static final int MAX_TOPICS = 5;
    private static final int MAX_EVENTS_PER_STEP = 100;

    private StackNotifications() {}

    public static Controller controller(NodeContext node) {
        return new RegionLoop(
                node,
                new RegionLoop.Job(
                        node.loops().leader(),
                        Duration.ofMillis(500),
                        state -> state.get(StackState.NOTIFYING).size() > 0,
                        false,
                        () -> StackNotifications::run));
    }

    /** Rejects a topic that is new to the stack and does not exist. */
    public static void validateTopics(RequestContext context, List<String> topics, @Nullable Revision previous) {
        if (topics.size() > MAX_TOPICS) {
            throw AwsErrors.of(StackState.VALIDATION_ERROR, "NotificationARNs takes at most 5 topics.");
        }
        for (String topic : topics) {
            if ((previous == null || !previous.notificationArns().contains(topic))
                    && !Notifications.isTopic(context.scope(), topic)) {
                throw AwsErrors.of(
                        StackState.VALIDATION_ERROR,
                        "The topic %s of NotificationARNs does not exist in this account and region.".formatted(topic));
            }
        }
    }

    private static CompletableFuture<?> run(RegionLoop.Scope scope) {
        return CompletableFuture.allOf(scope.state().get(StackState.NOTIFYING).keys("", _ -> true).stream()
                .map(key -> publish(scope, Objects.requireNonNull(scope.state().get(StackState.STACKS, key))))
                .toArray(CompletableFuture<?>[]::new));
    }

    private static CompletableFuture<?> publish(RegionLoop.Scope scope, StackRow stack) {
        long position = Notifications.position(scope, stack.id());
        // Without a cursor, earlier operations had no topics.
        List<EventRow> newestFirst = StackState.rows(scope.state(), StackState.EVENTS, stack.key())
                .takeWhile(event -> event.number() > position
                        && Notifications.isRecent(scope, event.report().atMillis())
                        && (position >= 0
                                || event.operationId().equals(stack.operation().id())))
                .toList();
        return Notifications.publish(
                scope,
                stack.id(),
                () -> StackCalls.of(scope.node(), scope.region(), stack.id(), stack.operation())
                        .identity(),
                newestFirst.reversed().stream()
                        .limit(MAX_EVENTS_PER_STEP)
                        .flatMap(event -> Objects.requireNonNull(stack.revision()).notificationArns().stream()
                                .map(topic -> new Notification(
                                        event.number(),
                                        event.report().atMillis(),
                                        topic,
                                        "AWS CloudFormation Notification",
                                        message(scope.region(), stack, event))))
                        .toList());
    }

    /** AWS's lines, without the properties, which may hold secrets. */
    private static String message(AccountRegion region, StackRow stack, EventRow event) {
        ResourceRow.Report report = event.report();
        return """
                StackId='%s'
                Timestamp='%s'
                EventId='%s'
                LogicalResourceId='%s'
                Namespace='%s'
                PhysicalResourceId='%s'
                ResourceProperties='null'
                ResourceStatus='%s'
                ResourceStatusReason='%s'
                ResourceType='%s'
                StackName='%s'
                ClientRequestToken='%s'
                """.formatted(
                        stack.id(),
                        Instant.ofEpochMilli(report.atMillis()),
                        EventIds.of(event),
                        event.logicalId(),
                        region.account(),
                        oneLine(report.physicalId()),
                        report.status(),
                        oneLine(Objects.requireNonNullElse(report.reason(), "")),
                        report.type(),
                        stack.name(),
                        event.clientToken());
    }

    private static String oneLine(String text) {
        return text.replaceAll("\\R", " ");
    }
}
