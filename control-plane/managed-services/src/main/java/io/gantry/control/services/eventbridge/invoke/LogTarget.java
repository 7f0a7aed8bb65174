package io.gantry.control.services.eventbridge.invoke;

import io.gantry.common.check.Check;
import io.gantry.common.model.Arn;
import io.gantry.common.wire.Identity;
import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.ForeignAccounts;
import io.gantry.control.aws.NodeCalls;
import io.gantry.control.aws.RegionLoop;
import io.gantry.control.aws.auth.RequestKeys;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.aws.policy.ServicePrincipal;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.services.eventbridge.core.Invocation;
import io.gantry.control.services.eventbridge.pattern.EventJson;
import io.gantry.control.services.iam.auth.ServiceRoles;
import io.gantry.control.services.logs.core.LogStream;
import io.gantry.control.services.logs.core.LogsState;
import java.nio.charset.StandardCharsets;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.cloudwatchlogs.model.CreateLogStreamRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.CreateLogStreamResponse;
import software.amazon.awssdk.services.cloudwatchlogs.model.InputLogEvent;
import software.amazon.awssdk.services.cloudwatchlogs.model.PutLogEventsRequest;
import tools.jackson.databind.JsonNode;

/** Writes events to a log group, if a resource policy of CloudWatch Logs allows it. */
final class LogTarget {
    private LogTarget() {}

    static CompletableFuture<?> write(RegionLoop.Scope scope, Invocation invocation) {
        String group = Check.present(Arn.parse(invocation.target().arn()), invocation.id())
                .resource()
                .split(":", -1)[1];
        String stream = UUID.nameUUIDFromBytes(invocation.targetKey().getBytes(StandardCharsets.UTF_8))
                .toString();
        String streamArn = new Arn(
                        "logs",
                        scope.region().region(),
                        scope.region().account(),
                        "log-group:" + group + ":log-stream:" + stream)
                .toString();
        Identity account = new ServiceRoles(invocation.principal()).ofAccount(scope.region());
        NodeCalls calls = scope.node().calls();
        authorize(scope, invocation, Permission.of("logs:PutLogEvents", streamArn));
        CompletableFuture<?> created = CompletableFuture.completedFuture(Reply.DONE);
        if (scope.state().get(LogsState.STREAMS, LogStream.key(group, stream)) == null) {
            authorize(scope, invocation, Permission.of("logs:CreateLogStream", streamArn));
            created = createStream(calls, account, group, stream);
        }
        var put = PutLogEventsRequest.builder()
                .logGroupName(group)
                .logStreamName(stream)
                .logEvents(InputLogEvent.builder()
                        .timestamp(invocation.createdAtMillis())
                        .message(message(invocation))
                        .build())
                .build();
        return created.thenCompose(_ -> calls.call(account, put, SdkPojo.class, invocation.id()));
    }

    private static CompletableFuture<?> createStream(NodeCalls calls, Identity account, String group, String stream) {
        var request = CreateLogStreamRequest.builder()
                .logGroupName(group)
                .logStreamName(stream)
                .build();
        return calls.call(account, request, SdkPojo.class, null)
                .exceptionallyCompose(failure -> alreadyExists(failure)
                        ? CompletableFuture.completedFuture(
                                CreateLogStreamResponse.builder().build())
                        : CompletableFuture.failedFuture(failure));
    }

    private static boolean alreadyExists(Throwable failure) {
        return NodeCalls.error(failure).awsErrorDetails().errorCode().equals("ResourceAlreadyExistsException");
    }

    /** A transformer for a log group produces an object with the member {@code message}. */
    private static String message(Invocation invocation) {
        if (invocation.target().inputTransformer() == null
                || !invocation.payload().stripLeading().startsWith("{")) {
            return invocation.payload();
        }
        JsonNode message = EventJson.parse(invocation.payload()).path("message");
        return message.isString() ? message.stringValue() : invocation.payload();
    }

    private static void authorize(RegionLoop.Scope scope, Invocation invocation, Permission permission) {
        var service = new ServicePrincipal(
                invocation.principal(), invocation.sourceArn(), scope.region().account());
        if (!service.isAllowed(
                LogsState.policies(scope.state()),
                RequestKeys.ofService(
                                permission, scope.region(), scope.node().clock().nowMillis())
                        .withForeignAccounts(account -> ForeignAccounts.isForeign(
                                scope.node().replica().state(), scope.region().account(), account)))) {
            throw AwsErrors.of(
                    403,
                    "AccessDenied",
                    "No resource policy of CloudWatch Logs allows %s to perform %s on %s."
                            .formatted(invocation.principal(), permission.action(), permission.resource()));
        }
    }
}
