package io.gantry.control.services.ecs.core.state;

import io.gantry.common.model.TaskId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The structured content of a service event, from which EventBridge's events are derived.
 *
 * @param reason of a placement failure or of a failed deployment
 * @param taskSet the number of the task set that the action concerns
 * @param failed the id of a deployment that has failed
 * @param rollbackTo the id of the deployment that the service returns to
 */
public record EventDetail(
        @Nullable Action action,
        @Nullable String reason,
        List<TaskId> tasks,
        @Nullable Integer desiredCount,
        @Nullable Long taskSet,
        @Nullable String failed,
        @Nullable String rollbackTo) {
    public EventDetail {
        tasks = List.copyOf(tasks);
    }

    public static EventDetail of(Action action) {
        return of(action, List.of());
    }

    public static EventDetail of(Action action, List<TaskId> tasks) {
        return new EventDetail(action, null, tasks, null, null, null, null);
    }

    public static EventDetail ofTaskSet(Action action, long taskSet, @Nullable Integer desiredCount) {
        return new EventDetail(action, null, List.of(), desiredCount, taskSet, null, null);
    }

    public static EventDetail placementFailure(String reason) {
        return new EventDetail(Action.SERVICE_TASK_PLACEMENT_FAILURE, reason, List.of(), null, null, null, null);
    }

    public static EventDetail deploymentFailure(String deployment, String reason) {
        return new EventDetail(null, reason, List.of(), null, null, deployment, null);
    }

    public static EventDetail rollback(String deployment) {
        return new EventDetail(null, null, List.of(), null, null, null, deployment);
    }

    /** The {@code eventType} of an event. */
    public enum Severity {
        INFO,
        WARN,
        ERROR
    }

    /**
     * The {@code eventName} of a service action. The names are stored.
     *
     * @see <a href="https://docs.aws.amazon.com/AmazonECS/latest/developerguide/ecs_service_events.html">Service action
     *     events</a>
     */
    public enum Action {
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
