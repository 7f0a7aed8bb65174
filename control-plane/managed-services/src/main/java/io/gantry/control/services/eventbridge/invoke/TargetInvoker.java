package io.gantry.control.services.eventbridge.invoke;

import io.gantry.common.check.Check;
import io.gantry.common.wire.Identity;
import io.gantry.control.aws.Authorizer;
import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.Destinations;
import io.gantry.control.aws.RegionLoop;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.aws.policy.ServicePrincipal;
import io.gantry.control.services.ecs.controller.HookTargets;
import io.gantry.control.services.eventbridge.core.Invocation;
import io.gantry.control.services.iam.auth.ServiceRoles;
import io.gantry.control.services.sns.api.TopicPolicies;
import java.net.URI;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.ecs.model.RunTaskResponse;
import software.amazon.awssdk.services.eventbridge.model.PutEventsResponse;
import software.amazon.awssdk.services.sns.model.PublishRequest;
import software.amazon.awssdk.services.sqs.model.SendMessageRequest;

/** Makes one attempt to invoke a target. */
public record TargetInvoker(HookTargets functions, Authorizer authorizer) {
    /** Never throws; {@link NodeCalls#error} describes a failure. */
    public CompletableFuture<?> invoke(RegionLoop.Scope scope, Invocation invocation) {
        return CompletableFuture.completedFuture(invocation)
                .thenCompose(_ -> start(scope, invocation).thenApply(_ -> invocation))
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                        failure.getCause() instanceof IllegalArgumentException invalid
                                ? AwsErrors.of("InvalidInput", String.valueOf(invalid.getMessage()))
                                : failure));
    }

    private CompletableFuture<?> start(RegionLoop.Scope scope, Invocation invocation) {
        String arn = invocation.target().arn();
        return switch (Check.present(TargetKind.of(arn), arn)) {
            case ECS_TASK -> call(scope, invocation, TargetRequests.runTask(invocation));
            case QUEUE ->
                deliver(scope, invocation, invocation.target().roleArn() != null, queueMessage(invocation, arn));
            case TOPIC -> publish(scope, invocation);
            case OPERATION -> call(scope, invocation, TargetRequests.operation(arn, invocation.payload()));
            case EVENT_BUS -> throw new IllegalArgumentException("An event bus is invoked through PutEvents.");
            case LOG_GROUP -> LogTarget.write(scope, invocation);
            case API_DESTINATION -> {
                authorize(scope, invocation, "events:InvokeApiDestination");
                yield DestinationTarget.post(scope, invocation);
            }
            case FUNCTION -> {
                URI address = functions.address(arn);
                boolean hasRole = invocation.target().roleArn() != null;
                if (address == null) {
                    yield deliver(scope, invocation, hasRole, Destinations.event(arn, invocation.payload()));
                }
                if (hasRole) {
                    authorize(scope, invocation, "lambda:InvokeFunction");
                }
                yield new WebhookRequest(address.toString())
                        .postJson(scope.node().calls().webhooks(scope.region().account()), invocation.payload());
            }
        };
    }

    private static SendMessageRequest queueMessage(Invocation invocation, String arn) {
        return Destinations.message(arn, invocation.payload(), Map.of())
                .messageGroupId(messageGroupId(invocation))
                .build();
    }

    private static @Nullable String messageGroupId(Invocation invocation) {
        return RequestMembers.isEmpty(invocation.target().sqsParameters())
                ? null
                : invocation.target().sqsParameters().messageGroupId();
    }

    /** Sends an invocation that was given up to its target's dead-letter queue, if that has one. Never throws. */
    public static CompletableFuture<?> deadLetter(
            RegionLoop.Scope scope, Invocation invocation, String code, String message) {
        String queue = RequestMembers.text(invocation.target(), "DeadLetterConfig.Arn");
        var attributes = Map.of(
                invocation.fromScheduler() ? "SCHEDULE_ARN" : "RULE_ARN",
                invocation.sourceArn(),
                "TARGET_ARN",
                invocation.target().arn(),
                "ERROR_CODE",
                code,
                "ERROR_MESSAGE",
                message,
                "RETRY_ATTEMPTS",
                Integer.toString(invocation.attempts()));
        var done = CompletableFuture.completedFuture(queue);
        return queue.isEmpty()
                ? done
                : done.thenCompose(_ -> deliver(
                        scope,
                        invocation,
                        invocation.fromScheduler(),
                        Destinations.message(queue, invocation.payload(), attributes)
                                .build()));
    }

    /** Without a role, the policy of the queue or function decides. */
    private static CompletableFuture<?> deliver(
            RegionLoop.Scope scope, Invocation invocation, boolean withRole, SdkPojo request) {
        return withRole
                ? call(scope, invocation, request)
                : scope.node()
                        .calls()
                        .callAs(
                                servicePrincipal(scope, invocation),
                                scope.region().region(),
                                request,
                                invocation.id());
    }

    private static ServicePrincipal servicePrincipal(RegionLoop.Scope scope, Invocation invocation) {
        return new ServicePrincipal(
                invocation.principal(), invocation.sourceArn(), scope.region().account());
    }

    /** Without a role, the principal who put the target and the topic's own policy must both allow it. */
    private CompletableFuture<?> publish(RegionLoop.Scope scope, Invocation invocation) {
        String arn = invocation.target().arn();
        var request = PublishRequest.builder()
                .topicArn(arn)
                .message(invocation.payload())
                .build();
        Permission publish = TopicPolicies.toPublishUnderOwnPolicy(scope.state(), arn);
        if (invocation.target().roleArn() != null || publish == null) {
            return call(scope, invocation, request);
        }
        authorizer.requireWithoutWaiting(identity(scope, invocation), publish);
        return deliver(scope, invocation, false, request);
    }

    private static CompletableFuture<?> call(RegionLoop.Scope scope, Invocation invocation, SdkPojo request) {
        return scope.node()
                .calls()
                .call(identity(scope, invocation), request, SdkPojo.class, invocation.id())
                .thenAccept(response -> {
                    if (response instanceof RunTaskResponse run
                            && !run.failures().isEmpty()) {
                        throw AwsErrors.of(
                                "RunTaskFailure", run.failures().getFirst().reason());
                    }
                    if (response instanceof PutEventsResponse put && put.failedEntryCount() > 0) {
                        throw AwsErrors.of("PutEventsFailure", put.entries().toString());
                    }
                });
    }

    private void authorize(RegionLoop.Scope scope, Invocation invocation, String action) {
        authorizer.requireWithoutWaiting(
                identity(scope, invocation),
                Permission.of(action, invocation.target().arn()));
    }

    private static Identity identity(RegionLoop.Scope scope, Invocation invocation) {
        // Scheduler's source, in a trust policy, is the schedule's group.
        String source = invocation.sourceArn().replaceFirst(":schedule/([^/]+)/.*", ":schedule-group/$1");
        return new ServiceRoles(invocation.principal())
                .of(scope.node(), scope.region(), invocation.target().roleArn(), source, invocation.configuredBy());
    }
}
