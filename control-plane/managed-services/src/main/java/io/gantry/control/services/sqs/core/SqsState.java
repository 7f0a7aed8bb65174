package io.gantry.control.services.sqs.core;

import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceCommands;
import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Schema;
import io.gantry.control.kernel.state.View;
import org.jspecify.annotations.Nullable;

/** Declares the rows of SQS. */
public final class SqsState {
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

    private SqsState() {}

    public static void declare(Schema.Builder schema) {
        QUEUES.declare(schema);
        RETIRED.declare(schema);
    }

    public static Command retirement(QueueRow queue) {
        return new ResourceCommands.PutResource(Resource.of(queue.engineName(), new RetiredQueue(queue.engineName())));
    }

    public static boolean hasQueues(View view) {
        return view.get(QUEUES.table()).size() > 0;
    }

    public static boolean isUsed(View view) {
        return hasQueues(view) || view.get(RETIRED.table()).size() > 0;
    }

    /** Null if it has none, or that was deleted. */
    public static @Nullable Resource<QueueRow> deadLetterQueue(View view, QueueRow queue) {
        String arn = queue.deadLetterArn();
        return QUEUES.find(view, arn.substring(arn.lastIndexOf(':') + 1));
    }

    /** Some SDKs call the URL's host, so that is the address at which tasks reach the API. */
    public static String url(AccountRegion region, String name) {
        return "http://169.254.170.2/" + region.account() + '/' + name;
    }
}
