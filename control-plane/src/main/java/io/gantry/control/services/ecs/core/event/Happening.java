package io.gantry.control.services.ecs.core.event;

import io.gantry.common.model.TaskId;
import io.gantry.control.services.ecs.core.state.Deployment;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Worker;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Something that ECS tells in an event. */
public sealed interface Happening {

    /** A task is there, or has another version. */
    record TaskChanged(Task task) implements Happening {}

    /** A machine is there, or has another version. */
    record WorkerChanged(Worker worker) implements Happening {}

    /** A roll-out of a service has begun, is complete, or has failed. */
    record DeploymentMoved(ServiceKey service, Deployment deployment) implements Happening {}

    /**
     * The scheduler has done something for a service, or could not.
     *
     * @param reason as events have it, such as {@code RESOURCE:CPU}
     * @param tasks that it is about
     * @param desiredCount how many tasks there should be from now on, where that is the news
     * @param taskSet number of the task set that is meant; null for the whole service
     */
    record ServiceActed(
            ServiceKey service,
            Action action,
            @Nullable String reason,
            List<TaskId> tasks,
            @Nullable Integer desiredCount,
            @Nullable Long taskSet)
            implements Happening {
        public ServiceActed {
            tasks = List.copyOf(tasks);
        }
    }

    /** How serious something is, in ECS's words. */
    enum Severity {
        INFO,
        WARN,
        ERROR
    }

    /**
     * What events say of a service's scheduler.
     *
     * @see <a
     *     href="https://docs.aws.amazon.com/AmazonECS/latest/developerguide/ecs_service_events.html">Service
     *     action events</a>
     */
    enum Action {
        SERVICE_STEADY_STATE(Severity.INFO),
        TASKSET_STEADY_STATE(Severity.INFO),
        SERVICE_DESIRED_COUNT_UPDATED(Severity.INFO),
        TASKS_STARTED(Severity.INFO),
        TASKS_STOPPED(Severity.INFO),
        SERVICE_REBALANCING_STARTED(Severity.INFO),
        SERVICE_REBALANCING_COMPLETED(Severity.INFO),
        SERVICE_TASK_START_IMPAIRED(Severity.WARN),
        SERVICE_TASK_PLACEMENT_FAILURE(Severity.ERROR);

        private final Severity severity;

        Action(Severity severity) {
            this.severity = severity;
        }

        public Severity severity() {
            return severity;
        }
    }
}
