package io.gantry.control.services.ecs.core.command;

import io.gantry.common.model.TaskId;
import io.gantry.common.model.WorkerId;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.services.ecs.core.state.TaskDefinitionKey;
import java.util.List;

/** A reply that only commands of ECS give. */
public sealed interface EcsReply extends Reply {
    record Registered(TaskDefinitionKey key) implements EcsReply {}

    /** The id of the container instance: its earlier one if it has registered before. */
    record WorkerRegistered(WorkerId worker) implements EcsReply {}

    /** The number of the session that has begun. */
    record Connected(long session) implements EcsReply {}

    /**
     * The tasks that were started, and those that were rejected.
     *
     * @param started in the order of the request; the tasks of the first request when a client token is used again
     * @param refused starts that no longer fitted
     */
    record Started(List<TaskId> started, List<TaskId> refused) implements EcsReply {}

    /** The client token was first used for another request, which started these tasks. */
    record Conflict(List<TaskId> tasks) implements EcsReply {}

    /**
     * The tasks whose protection was changed, and those for which it was rejected.
     *
     * @param set those whose protection is as the command said
     * @param blocked those whose service has more protected tasks than it should have tasks
     */
    record Protected(List<TaskId> set, List<TaskId> blocked) implements EcsReply {}

    /** The number of the task set that has been made, or that the request made the first time. */
    record TaskSetMade(long number) implements EcsReply {}
}
