package io.gantry.control.services.sqs.core;

import io.gantry.common.model.Arn;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceCommands;
import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Schema;
import io.gantry.control.kernel.state.View;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Declares the rows of SQS. */
public final class SqsState {
    private static final String CURRENT = "current";

    /** A queue of the engine that is to be deleted, after a deletion or purge. */
    public record RetiredQueue(String engineName) {}

    public static final ResourceType<QueueRow> QUEUES = ResourceType.of(
                    "sqs.queues",
                    QueueRow.class,
                    _ -> new Reply.Rejected("QueueDoesNotExist", "The specified queue does not exist."))
            .quota(1_000, "OverLimit")
            .tooManyTags("InvalidParameterValue")
            .build();
    public static final ResourceType<RetiredQueue> RETIRED = ResourceType.of(
                    "sqs.retiredQueues", RetiredQueue.class, "The queue", "PurgeQueueInProgress")
            .quota(10_000, "OverLimit")
            .build();

    public static final ResourceType<MessageStore> STORES = ResourceType.of(
                    "sqs.stores", MessageStore.class, "The store", "AlreadyExists")
            .uniqueName(store -> store.phase() == MessageStore.Phase.DELETED ? null : CURRENT)
            .build();
    public static final ResourceType<MoveTask> MOVE_TASKS = ResourceType.of(
                    "sqs.moveTasks",
                    MoveTask.class,
                    _ -> new Reply.Rejected("ResourceNotFoundException", "Task does not exist."))
            .uniqueName(task -> task.isActive() ? task.sourceEngineName() : null)
            .duplicate(
                    _ -> new Reply.Rejected(
                            "UnsupportedOperation",
                            "There is already a task running. Only one active task is allowed for a source queue at a given time."))
            .quota(10_000, "OverLimit")
            .build();

    public static final ResourceType<UnknownQueues> UNKNOWN = ResourceType.of(
                    "sqs.unknownQueues", UnknownQueues.class, "The store", "AlreadyExists")
            .build();

    private SqsState() {}

    public static void declare(Schema.Builder schema) {
        QUEUES.declarePolicy(schema, QueueRow::policy, QueueRow::withPolicy);
        QUEUES.declare(schema);
        RETIRED.declare(schema);
        STORES.declare(schema);
        MOVE_TASKS.declare(schema);
        UNKNOWN.declare(schema);
    }

    /** The store that is not being deleted, if any. */
    public static @Nullable Resource<MessageStore> store(View view) {
        return STORES.findByName(view, CURRENT);
    }

    /** Null unless the store still imports messages. */
    public static MessageStore.@Nullable Migration migration(View view) {
        Resource<MessageStore> store = store(view);
        return store == null ? null : store.model().migration();
    }

    /** The queue that an ARN ends with, if that exists. */
    public static @Nullable Resource<QueueRow> queueOf(View view, String arn) {
        return QUEUES.find(view, arn.substring(arn.lastIndexOf(':') + 1));
    }

    /** The queues whose dead-letter queue has a name. */
    public static Stream<Resource<QueueRow>> sourcesOf(View view, String name) {
        return QUEUES.list(view, "").filter(row -> row.model().deadLetterArn().endsWith(':' + name));
    }

    public static String arn(AccountRegion region, String name) {
        return new Arn("sqs", region.region(), region.account(), name).toString();
    }

    public static Command retirement(QueueRow queue) {
        return new ResourceCommands.PutResource(Resource.of(queue.engineName(), new RetiredQueue(queue.engineName())));
    }

    public static boolean hasQueues(View view) {
        return view.get(QUEUES.table()).size() > 0;
    }

    public static boolean isUsed(View view) {
        return hasQueues(view)
                || view.get(RETIRED.table()).size() > 0
                || view.get(UNKNOWN.table()).size() > 0
                || view.get(STORES.table()).size() > 0;
    }

    /** Null if it has none, or that was deleted or is full. */
    public static @Nullable Resource<QueueRow> deadLetterQueue(View view, QueueRow queue) {
        Resource<QueueRow> target = queueOf(view, queue.deadLetterArn());
        return target == null || target.model().full() ? null : target;
    }

    /** Some SDKs call the URL's host, so that is the address at which tasks reach the API. */
    public static String url(AccountRegion region, String name) {
        return "http://169.254.170.2/" + region.account() + '/' + name;
    }
}
