package io.gantry.control.services.ecs.core.command;

import io.gantry.common.model.TaskId;
import io.gantry.common.model.WorkerId;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Token;
import io.gantry.control.services.ecs.core.command.TaskCommand.Eviction;
import io.gantry.control.services.ecs.core.command.TaskCommand.Launch;
import io.gantry.control.services.ecs.core.command.TaskCommand.Start;
import io.gantry.control.services.ecs.core.state.Footprint;
import io.gantry.control.services.ecs.core.state.ServiceDeployment;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.Staging;
import io.gantry.control.services.ecs.core.state.TaskDefinitionKey;
import java.util.List;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.Scale;
import software.amazon.awssdk.services.ecs.model.Service;
import software.amazon.awssdk.services.ecs.model.Tag;
import software.amazon.awssdk.services.ecs.model.TaskSet;

/** The commands about services, their deployments and task sets. */
public sealed interface ServiceCommand extends EcsCommand {
    /**
     * Answered by {@link Reply.Done} or {@link Reply.Refused}.
     *
     * @param spec what was configured, without counts, deployments, events and tags
     * @param taskDefinition null if its task sets are to have their own
     * @param deployment number of its first deployment, 0 if it begins without task sets
     * @param token null if the caller gave none
     */
    record CreateService(
            ServiceKey service,
            Service spec,
            int desiredCount,
            List<Tag> tags,
            @Nullable TaskDefinitionKey taskDefinition,
            long deployment,
            @Nullable Token token,
            String fingerprint)
            implements ServiceCommand {}

    /**
     * Changes a service. Answered by {@link Reply.Done} or {@link Reply.Refused}.
     *
     * @param basedOn version of the service that {@code spec} was made from
     * @param taskDefinition null if its task sets have their own
     * @param deployment number of the deployment that this starts, 0 if it starts none
     */
    record UpdateService(
            ServiceKey service,
            long basedOn,
            Service spec,
            int desiredCount,
            @Nullable TaskDefinitionKey taskDefinition,
            long deployment)
            implements ServiceCommand {}

    /** Answered by {@link Reply.Done} or {@link Reply.Refused}. */
    record DeleteService(ServiceKey service, boolean force) implements ServiceCommand {}

    /**
     * The next step of a service, proposed from some state. Refused as a whole if the service has changed since; single
     * parts that no longer hold are left out. Answered by {@link EcsReply.Started} or {@link Reply.Refused}.
     *
     * @param basedOn version of the service that the plan was made from
     * @param starts tasks of one deployment
     * @param complaint the service event that says what blocks the service, or null
     * @param lane number of the deployment that all this is about, if the service has several side by side; 0 for the
     *     primary one and whatever it replaces. In a rolling deployment, from feature level 2, the earlier deployment
     *     whose ended tasks are replaced
     * @param evictions where more of its tasks could have the room of less important ones
     * @param placementFailure the reason, such as {@code RESOURCE:CPU}, if that event reports a task that could not be
     *     placed
     * @param reservation the room without which one of the stops is left out
     */
    record CommitPlan(
            ServiceKey service,
            long basedOn,
            Launch launch,
            List<Start> starts,
            List<TaskId> stops,
            @Nullable String complaint,
            long lane,
            List<Eviction> evictions,
            @Nullable String placementFailure,
            @Nullable Reservation reservation)
            implements ServiceCommand {
        public CommitPlan {
            evictions = List.copyOf(evictions);
        }

        /** A plan without a placement failure. */
        public CommitPlan(
                ServiceKey service,
                long basedOn,
                Launch launch,
                List<Start> starts,
                List<TaskId> stops,
                @Nullable String complaint,
                long lane,
                List<Eviction> evictions) {
            this(service, basedOn, launch, starts, stops, complaint, lane, evictions, null, null);
        }

        /** A plan for the primary deployment. */
        public CommitPlan(
                ServiceKey service,
                long basedOn,
                Launch launch,
                List<Start> starts,
                List<TaskId> stops,
                @Nullable String complaint) {
            this(service, basedOn, launch, starts, stops, complaint, 0, List.of());
        }
    }

    /** The room on another worker for the replacement of a task whose volume moves there. */
    record Reservation(TaskId task, WorkerId worker, Footprint footprint) {}

    /**
     * Ends a service deployment. Answered by {@link Reply.Done} or {@link Reply.Refused}.
     *
     * @param rollback whether the service goes back to its last completed revision, or else stays as it is
     */
    record StopServiceDeployment(ServiceDeployment.Key deployment, boolean rollback) implements ServiceCommand {}

    /**
     * Decides on a hook that waits for it. Answered by {@link Reply.Done} or {@link Reply.Refused}.
     *
     * @param rollback whether the service goes back, or else on
     */
    record ContinueServiceDeployment(ServiceDeployment.Key deployment, String hook, boolean rollback)
            implements ServiceCommand {}

    /**
     * Records the response of a lifecycle hook, or its failure. A finished hook is not changed. Answered by
     * {@link Reply.Done}.
     *
     * @param status IN_PROGRESS if it is to be called again
     * @param againMillis how long from now on, then
     * @param note what the hook wants to be told with the next call, or null
     */
    record ReportHook(
            ServiceDeployment.Key deployment,
            String hook,
            Staging.HookStatus status,
            long againMillis,
            @Nullable String note)
            implements ServiceCommand {}

    /**
     * Adds a task set to a service with an external deployment controller. Answered by {@link EcsReply.TaskSetMade} or
     * {@link Reply.Refused}.
     *
     * @param number the 19 digits of its id
     * @param spec what was configured: external id, capacity, platform and scale
     * @param token null if the caller gave none
     */
    record CreateTaskSet(
            ServiceKey service,
            long number,
            TaskDefinitionKey taskDefinition,
            TaskSet spec,
            List<Tag> tags,
            @Nullable Token token,
            String fingerprint)
            implements ServiceCommand {}

    /** Answered by {@link Reply.Done} or {@link Reply.Refused}. */
    record ScaleTaskSet(ServiceKey service, long number, Scale scale) implements ServiceCommand {}

    /** Makes a task set the one that serves. Answered by {@link Reply.Done} or {@link Reply.Refused}. */
    record LeadTaskSet(ServiceKey service, long number) implements ServiceCommand {}

    /**
     * Drains a task set, which then goes. Answered by {@link Reply.Done} or {@link Reply.Refused}.
     *
     * @param force whether it may still have a share of the service's tasks
     */
    record DeleteTaskSet(ServiceKey service, long number, boolean force) implements ServiceCommand {}
}
