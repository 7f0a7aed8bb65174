package io.gantry.control.services.sqs.api;

import static io.gantry.control.services.sqs.api.QueueApi.INVALID;
import static io.gantry.control.services.sqs.api.QueueApi.QUEUE;
import static io.gantry.control.services.sqs.core.SqsState.MOVE_TASKS;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.ErrorType;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.sqs.access.QueueAccess;
import io.gantry.control.services.sqs.access.Queues;
import io.gantry.control.services.sqs.core.MoveTask;
import io.gantry.control.services.sqs.core.QueueRow;
import io.gantry.control.services.sqs.core.SqsState;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.sqs.model.CancelMessageMoveTaskRequest;
import software.amazon.awssdk.services.sqs.model.CancelMessageMoveTaskResponse;
import software.amazon.awssdk.services.sqs.model.ListMessageMoveTasksRequest;
import software.amazon.awssdk.services.sqs.model.ListMessageMoveTasksResponse;
import software.amazon.awssdk.services.sqs.model.ListMessageMoveTasksResultEntry;
import software.amazon.awssdk.services.sqs.model.StartMessageMoveTaskRequest;
import software.amazon.awssdk.services.sqs.model.StartMessageMoveTaskResponse;

/** Serves the tasks that send dead letters back. */
public record MoveTaskApi(Queues queues) {
    private static final int MAX_PER_SECOND = 500;
    private static final int MAX_LISTED = 10;
    private static final String[] READ_AND_DELETE = {"sqs:ReceiveMessage", "sqs:DeleteMessage", "sqs:GetQueueAttributes"
    };

    public void declare(ServiceApi service) {
        service.write(StartMessageMoveTaskRequest.class, this::start)
                .on(QUEUE, "SourceArn")
                .alsoNeeds(MoveTaskApi::permissionsToMove);
        service.write(CancelMessageMoveTaskRequest.class, MoveTaskApi::cancel)
                .on(QUEUE, (_, request) -> List.of(sourceOf(request)))
                .alsoNeeds((scope, request) ->
                        on(scope, sourceOf(request), READ_AND_DELETE).toList());
        service.read(ListMessageMoveTasksRequest.class, MoveTaskApi::list)
                .on(QUEUE, "SourceArn")
                .alsoNeeds((scope, request) ->
                        on(scope, request.sourceArn(), "sqs:GetQueueAttributes").toList());
    }

    private static Stream<Permission> on(Scope scope, @Nullable String queue, String... actions) {
        return Stream.of(actions)
                .map(action -> QUEUE.permission(scope.withAction(action), Objects.toString(queue, "")));
    }

    private static List<Permission> permissionsToMove(Scope scope, StartMessageMoveTaskRequest request) {
        Resource<QueueRow> source = QUEUE.find(scope, Objects.toString(request.sourceArn(), ""));
        String destination = destination(request);
        Stream<String> targets = destination != null
                ? Stream.of(destination)
                : source == null
                        ? Stream.empty()
                        : SqsState.sourcesOf(scope.state(), source.id()).map(Resource::id);
        return Stream.concat(
                        on(scope, request.sourceArn(), READ_AND_DELETE),
                        targets.flatMap(each -> on(scope, each, "sqs:SendMessage")))
                .toList();
    }

    private static @Nullable String destination(StartMessageMoveTaskRequest request) {
        return RequestMembers.isEmpty(request.destinationArn()) ? null : request.destinationArn();
    }

    private static Resource<QueueRow> queue(RequestContext context, String member, String arn) {
        Resource<QueueRow> row = QUEUE.isArn(arn) ? QUEUE.find(context.scope(), arn) : null;
        if (row == null) {
            throw AwsErrors.of(
                    "ResourceNotFoundException",
                    "The resource that you specified for the " + member + " parameter doesn't exist.");
        }
        return row;
    }

    private SdkPojo start(RequestContext context, StartMessageMoveTaskRequest request) {
        Resource<QueueRow> source = queue(context, "SourceArn", request.sourceArn());
        INVALID.unless(
                SqsState.sourcesOf(context.state(), source.id()).findAny().isPresent(),
                "Source queue must be configured as a Dead Letter Queue.");
        String destination = destination(request);
        if (destination != null) {
            Resource<QueueRow> target = queue(context, "DestinationArn", destination);
            INVALID.unless(
                    target.model().isFifo() == source.model().isFifo()
                            && !target.id().equals(source.id()),
                    "The destination must be another queue of the same type.");
        }
        Integer rate = request.maxNumberOfMessagesPerSecond();
        var _ = MessageRules.range("MaxNumberOfMessagesPerSecond", rate, 1, 1, MAX_PER_SECOND);
        String id = "%s/%015d/%s"
                .formatted(
                        source.id(),
                        context.node().clock().nowMillis(),
                        context.node().ids().uuid());
        var task = context.resources(MOVE_TASKS)
                .create(Resource.of(id, new QueueAccess(queues, context, source).newMoveTask(destination, rate)));
        return StartMessageMoveTaskResponse.builder().taskHandle(task.id()).build();
    }

    private static String sourceOf(CancelMessageMoveTaskRequest request) {
        return MoveTask.sourceName(Objects.toString(request.taskHandle(), ""));
    }

    private static SdkPojo cancel(RequestContext context, CancelMessageMoveTaskRequest request) {
        var _ = queue(context, "TaskHandle", context.arn("sqs", sourceOf(request)));
        var task = context.resources(MOVE_TASKS).update(request.taskHandle(), row -> {
            new ErrorType("UnsupportedOperation").unless(row.model().isActive(), "Only active tasks can be cancelled.");
            return row.withModel(row.model().advanced(0, MoveTask.Status.CANCELLING, null));
        });
        return CancelMessageMoveTaskResponse.builder()
                .approximateNumberOfMessagesMoved(task.model().moved())
                .build();
    }

    private static SdkPojo list(RequestContext context, ListMessageMoveTasksRequest request) {
        Resource<QueueRow> source = queue(context, "SourceArn", request.sourceArn());
        return ListMessageMoveTasksResponse.builder()
                .results(context.resources(MOVE_TASKS).list(source.id() + '/').toList().reversed().stream()
                        .filter(row -> row.createdAtMillis() >= source.createdAtMillis())
                        .limit(MessageRules.range("MaxResults", request.maxResults(), 1, 1, MAX_LISTED))
                        .map(row -> describe(context.arn("sqs", source.id()), row))
                        .toList())
                .build();
    }

    private static ListMessageMoveTasksResultEntry describe(String sourceArn, Resource<MoveTask> row) {
        MoveTask task = row.model();
        return ListMessageMoveTasksResultEntry.builder()
                .taskHandle(task.status() == MoveTask.Status.RUNNING ? row.id() : null)
                .status(task.status().name())
                .sourceArn(sourceArn)
                .destinationArn(task.destinationArn())
                .maxNumberOfMessagesPerSecond(task.maxPerSecond())
                .approximateNumberOfMessagesMoved(task.moved())
                .approximateNumberOfMessagesToMove(task.toMove())
                .failureReason(task.failure())
                .startedTimestamp(row.createdAtMillis())
                .build();
    }
}
