package io.gantry.control.services.ecs.core.event;

import io.gantry.common.model.TaskId;
import io.gantry.control.services.ecs.core.state.Deployment;
import io.gantry.control.services.ecs.core.state.EventDetail.Action;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Worker;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A change that ECS publishes as an EventBridge event. */
public sealed interface EcsEvent {

    /** A task was created, or has a new version. */
    record TaskChanged(Task task) implements EcsEvent {}

    /** A container instance was registered, or has a new version. */
    record WorkerChanged(Worker worker) implements EcsEvent {}

    /** A roll-out of a service has begun, is complete, or has failed. */
    record DeploymentChanged(ServiceKey service, Deployment deployment) implements EcsEvent {}

    /**
     * A service action: the scheduler has done something for a service, or failed to.
     *
     * @param reason as events have it, such as {@code RESOURCE:CPU}
     * @param tasks that it is about
     * @param desiredCount how many tasks there should be from now on, where that is the news
     * @param taskSet number of the task set that is meant; null for the whole service
     */
    record ServiceAction(
            ServiceKey service,
            Action action,
            @Nullable String reason,
            List<TaskId> tasks,
            @Nullable Integer desiredCount,
            @Nullable Long taskSet)
            implements EcsEvent {
        public ServiceAction {
            tasks = List.copyOf(tasks);
        }
    }
}
