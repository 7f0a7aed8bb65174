package io.gantry.control.services.cloudwatch.alarm.controller;

import io.gantry.control.aws.NodeCalls;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.RegionLoop;
import io.gantry.control.aws.ServiceEvents;
import io.gantry.control.aws.policy.ServicePrincipal;
import io.gantry.control.kernel.leader.Controller;
import io.gantry.control.services.cloudwatch.alarm.core.AlarmCommands;
import io.gantry.control.services.cloudwatch.alarm.core.AlarmMessages;
import io.gantry.control.services.cloudwatch.alarm.core.AlarmRow;
import io.gantry.control.services.cloudwatch.alarm.core.Alarms;
import io.gantry.control.services.cloudwatch.alarm.core.Composites;
import io.gantry.control.services.cloudwatch.alarm.core.PendingAction;
import io.gantry.control.services.iam.auth.ServiceRoles;
import io.gantry.control.services.sns.api.TopicPolicies;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.sns.model.PublishRequest;

/** Sends the pending actions of one account and region: events once, notifications at least once. */
public final class ActionLoop {
    private static final String SERVICE = "cloudwatch.amazonaws.com";
    private static final ServiceRoles ROLES = new ServiceRoles(SERVICE);
    private static final Duration MAX_RETRY_TIME = Duration.ofHours(1);
    private static final int MAX_CALLS = 256;

    private ActionLoop() {}

    public static Controller controller(NodeContext node) {
        return new RegionLoop(
                node,
                new RegionLoop.Job(
                        node.loops().leader(),
                        Duration.ofMillis(500),
                        state -> state.get(PendingAction.TABLE).size() > 0,
                        false,
                        () -> ActionLoop::run));
    }

    /** Takes only the oldest action of each alarm and target, which keeps their order. */
    private static CompletableFuture<?> run(RegionLoop.Scope scope) {
        long now = scope.node().clock().nowMillis();
        var seen = new HashSet<String>();
        var calls = new ArrayList<CompletableFuture<?>>();
        for (PendingAction action :
                scope.state().get(PendingAction.TABLE).values().toList()) {
            if (calls.size() == MAX_CALLS || !seen.add(action.alarm().name() + '\n' + action.target())) {
                continue;
            }
            AlarmRow current = Alarms.find(scope.state(), action.alarm().name());
            boolean suppressible = action.alarm().composite() != null
                    && action.alarm().composite().actionsSuppressor() != null;
            if (action.target() == null) {
                calls.add(publishEvent(scope, action));
            } else if (suppressible
                    && (current == null
                            || current.status().sequence()
                                    != action.alarm().status().sequence())) {
                calls.add(complete(scope, action, "The action was suppressed until the state changed again."));
            } else if (current == null || Composites.suppression(scope.state(), current, now) == null) {
                calls.add(publish(scope, action, now));
            }
        }
        return CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new));
    }

    private static CompletableFuture<?> publishEvent(RegionLoop.Scope scope, PendingAction action) {
        var event = new ServiceEvents.Event(
                scope.region(),
                "aws.cloudwatch",
                "CloudWatch Alarm State Change",
                List.of(action.alarm().arn()),
                () -> AlarmMessages.event(action.alarm(), action.previous()));
        return scope.node()
                .calls()
                .events()
                .publishOnce(event, action.id(), scope.commands(), new AlarmCommands.CompleteAction(action.id(), null))
                .thenCompose(committed -> scope.node().replica().await(committed.index()));
    }

    private static CompletableFuture<?> publish(RegionLoop.Scope scope, PendingAction action, long now) {
        AlarmRow alarm = action.alarm();
        PublishRequest request = PublishRequest.builder()
                .topicArn(action.target())
                .subject(AlarmMessages.subject(alarm, scope.region()))
                .message(AlarmMessages.notification(alarm, scope.region()))
                .build();
        var service = new ServicePrincipal(SERVICE, alarm.arn(), scope.region().account());

        String token = UUID.nameUUIDFromBytes(action.id().getBytes(StandardCharsets.UTF_8))
                .toString();
        NodeCalls calls = scope.node().calls();
        CompletableFuture<SdkPojo> published =
                TopicPolicies.toPublishUnderOwnPolicy(scope.state(), request.topicArn()) != null
                        ? calls.callAs(service, scope.region().region(), request, token)
                        : calls.call(ROLES.ofAccount(scope.region()), request, SdkPojo.class, token);
        return published
                .handle((_, failure) -> Optional.ofNullable(failure).map(NodeCalls::error))
                .thenCompose(error -> error.filter(NodeCalls::isRetryable).isPresent()
                                && now < alarm.status().sinceMillis() + MAX_RETRY_TIME.toMillis()
                        ? CompletableFuture.completedFuture(false)
                        : complete(
                                scope,
                                action,
                                error.map(each -> each.awsErrorDetails().errorMessage())
                                        .orElse(null)));
    }

    private static CompletableFuture<Boolean> complete(
            RegionLoop.Scope scope, PendingAction action, @Nullable String error) {
        return scope.commands()
                .submit(new AlarmCommands.CompleteAction(action.id(), error))
                .thenCompose(committed -> scope.node().replica().await(committed.index()))
                .thenApply(_ -> true);
    }
}
