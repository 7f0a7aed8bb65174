package io.gantry.control.services.lambda.runtime;

import io.gantry.common.stream.FunctionCalls;
import io.gantry.common.stream.FunctionCalls.Invocation;
import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.metric.MetricRecorder;
import io.gantry.control.aws.metric.Statistics;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.stream.TaskChannel;
import io.gantry.control.services.ecs.stream.TaskCommands;
import io.gantry.control.services.lambda.core.FunctionName;
import io.gantry.control.services.lambda.core.FunctionRevision;
import io.gantry.control.services.lambda.core.FunctionRow;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.cloudwatch.model.StandardUnit;
import software.amazon.awssdk.services.cloudwatchlogs.model.InputLogEvent;
import software.amazon.awssdk.services.cloudwatchlogs.model.PutLogEventsRequest;
import software.amazon.awssdk.services.lambda.model.InvokeResponse;
import software.amazon.awssdk.services.lambda.model.TooManyRequestsException;
import tools.jackson.databind.json.JsonMapper;

/** Runs one invocation, and reports it as Lambda does. */
public record Invoker(TaskCommands tasks, Environments environments) {
    private static final int TAIL_LINES = 100;
    private static final int TAIL_BYTES = 4_096;
    private static final int MAX_STOP_POLLS = 40;

    public InvokeResponse invoke(
            RequestContext context,
            FunctionRow function,
            FunctionRevision revision,
            Invocation invocation,
            byte[] payload,
            boolean withLog) {
        String name = revision.config().functionName();
        var metrics = new MetricRecorder(
                context.node().metrics(),
                context.region(),
                "AWS/Lambda",
                context.node().clock().nowMillis(),
                dimensions(invocation, name));
        try {
            while (true) {
                Environments.Claim claim = environments.acquire(context, function, revision);
                long begun = System.nanoTime();
                TaskChannel.Answer answer = call(context, claim, invocation, payload);
                // A warm environment has ended without getting the payload.
                if (answer.verb().equals(FunctionCalls.GONE) && !claim.cold()) {
                    continue;
                }
                if (answer.verb().equals(FunctionCalls.NOT_STARTED)) {
                    throw notStarted(context, claim.task());
                }
                boolean succeeded = answer.verb().equals(FunctionCalls.OK);
                metrics.record("Duration", StandardUnit.MILLISECONDS, Statistics.of((System.nanoTime() - begun) / 1e6));
                metrics.count("Invocations", 1);
                metrics.count("Errors", succeeded ? 0 : 1);
                byte[] result = succeeded || answer.verb().equals(FunctionCalls.ERROR)
                        ? answer.body()
                        : failure(
                                context,
                                revision,
                                claim.task(),
                                invocation,
                                answer.verb().equals(FunctionCalls.TIMED_OUT));
                return InvokeResponse.builder()
                        .statusCode(200)
                        .executedVersion(revision.config().version())
                        .functionError(succeeded ? null : "Unhandled")
                        .payload(SdkBytes.fromByteArrayUnsafe(result))
                        .logResult(withLog ? tail(context, claim, answer) : null)
                        .build();
            }
        } catch (TooManyRequestsException throttled) {
            metrics.count("Throttles", 1);
            throw throttled;
        } catch (IOException failure) {
            throw AwsErrors.of(500, "ServiceException", "The function's worker failed: " + failure.getMessage());
        }
    }

    /** It is no error of the function, so an event keeps its retries. */
    private static RuntimeException notStarted(RequestContext context, Task task) {
        String reason =
                "The function has not run, as its worker did not pull its image and start its container within %d minutes. A pull that is in progress continues."
                        .formatted(FunctionCalls.MAX_START_TIME.toMinutes());
        Environments.commit(context, FunctionTasks.stop(task, reason));
        return AwsErrors.of(500, "ServiceException", reason);
    }

    private static List<List<String>> dimensions(Invocation invocation, String name) {
        return List.of(
                List.of("FunctionName", name),
                List.of(
                        "FunctionName",
                        name,
                        "Resource",
                        FunctionName.parse(invocation.functionArn()).toString()));
    }

    private TaskChannel.Answer call(
            RequestContext context, Environments.Claim claim, Invocation invocation, byte[] payload)
            throws IOException {
        try {
            return claim.channel()
                    .call(
                            FunctionCalls.INVOKE,
                            JsonMapper.shared().writeValueAsString(invocation),
                            payload,
                            FunctionCalls.MAX_START_TIME.plusMinutes(1).plusSeconds(2L * invocation.timeoutSeconds()));
        } catch (IOException failure) {
            if (stopReason(context, claim.task()) == null) {
                throw failure;
            }
            return new TaskChannel.Answer(FunctionCalls.EXITED, "", new byte[0]);
        } finally {
            environments.release(claim.task());
        }
    }

    /** The error for a function that could not report one. It also goes to the function's log. */
    private static byte[] failure(
            RequestContext context, FunctionRevision revision, Task task, Invocation invocation, boolean timedOut) {
        String cause = timedOut
                ? "Task timed out after " + invocation.timeoutSeconds() + ".00 seconds"
                : stopReason(context, task);
        for (int poll = 0;
                cause == null && poll < MAX_STOP_POLLS && context.log().pause(100);
                poll++) {
            cause = stopReason(context, task);
        }
        String message = "RequestId: %s Error: %s"
                        .formatted(
                                invocation.requestId(),
                                Objects.requireNonNullElse(cause, "Runtime exited without providing a reason"))
                + (timedOut
                        ? ""
                        : FunctionPlacement.of(context.state(), revision).exitNote());
        writeLog(context, revision, task, message);
        String errorType = timedOut
                ? "Sandbox.Timedout"
                : message.contains("OutOfMemory") ? "Runtime.OutOfMemory" : "Runtime.ExitError";
        return JsonMapper.shared()
                .writeValueAsBytes(JsonMapper.shared()
                        .createObjectNode()
                        .put("errorType", errorType)
                        .put("errorMessage", message));
    }

    private static void writeLog(RequestContext context, FunctionRevision revision, Task task, String message) {
        var request = PutLogEventsRequest.builder()
                .logGroupName(revision.config().loggingConfig().logGroup())
                .logStreamName(FunctionTasks.logStream(task))
                .logEvents(InputLogEvent.builder()
                        .timestamp(context.node().clock().nowMillis())
                        .message(message)
                        .build())
                .build();
        var _ = context.node().calls().call(FunctionAccess.service(context.region()), request, SdkPojo.class, null);
    }

    /** Null while it has not stopped. */
    private static @Nullable String stopReason(RequestContext context, Task launched) {
        Task task = ClusterState.of(context.state()).tasks().get(launched.id());
        if (task == null || task.alive()) {
            return null;
        }
        var container = task.containers().getFirst();
        return container.reason() != null
                ? container.reason()
                : container.exitCode() != null
                        ? "Runtime exited with error: exit status " + container.exitCode()
                        : task.stoppedReason();
    }

    /** The lines since the function got the payload, or since its start. */
    private String tail(RequestContext context, Environments.Claim claim, TaskChannel.Answer answer) {
        Instant since = claim.cold()
                ? Instant.EPOCH
                : answer.argument().isEmpty() ? Instant.MAX : Instant.parse(answer.argument());
        byte[] text = tasks.stampedLog(context.region(), claim.task(), TAIL_LINES, Duration.ofSeconds(5))
                .thenApply(log -> Stream.of(log.split("\n", -1))
                        .map(line -> line.split(" ", 2))
                        .filter(parts ->
                                parts.length == 2 && !Instant.parse(parts[0]).isBefore(since))
                        .map(parts -> parts[1] + '\n')
                        .collect(Collectors.joining()))
                .exceptionally(_ -> "")
                .join()
                .getBytes(StandardCharsets.UTF_8);
        return Base64.getEncoder()
                .encodeToString(Arrays.copyOfRange(text, Math.max(0, text.length - TAIL_BYTES), text.length));
    }
}
