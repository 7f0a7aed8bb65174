package io.gantry.control.services.ecs.core.command;

import io.gantry.common.model.TaskId;
import io.gantry.common.model.WorkerId;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Token;
import io.gantry.control.services.ecs.core.state.DisconnectPolicy;
import io.gantry.control.services.ecs.core.state.Footprint;
import io.gantry.control.services.ecs.core.state.Job;
import io.gantry.control.services.ecs.core.state.Provision;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.TaskDefinitionKey;
import java.util.List;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.NetworkBinding;
import software.amazon.awssdk.services.ecs.model.Tag;
import software.amazon.awssdk.services.ecs.model.TaskOverride;

/** The commands about tasks. */
public sealed interface TaskCommand extends EcsCommand {
    /**
     * Starts tasks on the workers that the proposer chose. Each start is validated separately. Answered by
     * {@link EcsReply.Started}, or {@link Reply.Refused}.
     *
     * @param token null if the caller gave none
     * @param fingerprint of the request, to tell another use of the token
     * @param continuing whether this places what an earlier command of the same request could not
     */
    record RunTasks(
            String cluster,
            TaskDefinitionKey taskDefinition,
            @Nullable Token token,
            String fingerprint,
            boolean continuing,
            Launch launch,
            List<Start> starts)
            implements TaskCommand {}

    /**
     * The settings that all tasks of one request share.
     *
     * @param distinctInstance no two of these tasks, nor of their group, on one container instance
     * @param loss when the tasks are given up because nothing is heard of their worker, if that worker knows of leases;
     *     null for never
     * @param memberOf queries that a container instance has to meet all of
     * @param launchedBy as in the origin of a task
     */
    record Launch(
            String group,
            @Nullable String startedBy,
            String launchType,
            @Nullable TaskOverride overrides,
            boolean executeCommand,
            List<Tag> tags,
            boolean distinctInstance,
            Footprint footprint,
            @Nullable DisconnectPolicy loss,
            List<String> memberOf,
            @Nullable String launchedBy) {
        public Launch {
            memberOf = List.copyOf(memberOf);
        }

        /** Tasks of a service or of an account's own key. */
        public Launch(
                String group,
                @Nullable String startedBy,
                String launchType,
                @Nullable TaskOverride overrides,
                boolean executeCommand,
                List<Tag> tags,
                boolean distinctInstance,
                Footprint footprint,
                @Nullable DisconnectPolicy loss,
                List<String> memberOf) {
            this(
                    group,
                    startedBy,
                    launchType,
                    overrides,
                    executeCommand,
                    tags,
                    distinctInstance,
                    footprint,
                    loss,
                    memberOf,
                    null);
        }

        /** The same tasks with a launching principal: a user or a session. */
        public Launch by(@Nullable String launchingPrincipal) {
            return new Launch(
                    group,
                    startedBy,
                    launchType,
                    overrides,
                    executeCommand,
                    tags,
                    distinctInstance,
                    footprint,
                    loss,
                    memberOf,
                    launchingPrincipal);
        }

        /** Tasks for any container instance. */
        public Launch(
                String group,
                @Nullable String startedBy,
                String launchType,
                @Nullable TaskOverride overrides,
                boolean executeCommand,
                List<Tag> tags,
                boolean distinctInstance,
                Footprint footprint,
                @Nullable DisconnectPolicy loss) {
            this(
                    group,
                    startedBy,
                    launchType,
                    overrides,
                    executeCommand,
                    tags,
                    distinctInstance,
                    footprint,
                    loss,
                    List.of());
        }

        /** Tasks for any container instance that are never given up. */
        public Launch(
                String group,
                @Nullable String startedBy,
                String launchType,
                @Nullable TaskOverride overrides,
                boolean executeCommand,
                List<Tag> tags,
                boolean distinctInstance,
                Footprint footprint) {
            this(group, startedBy, launchType, overrides, executeCommand, tags, distinctInstance, footprint, null);
        }
    }

    /**
     * A task and where it goes.
     *
     * @param containers as they are before anything is known of them
     * @param provision its capacity beyond the launch type; null for nothing special
     */
    record Start(
            TaskId task,
            WorkerId worker,
            List<Task.Container> containers,
            @Nullable Provision provision) {

        /** A task of a plain launch type. */
        public Start(TaskId task, WorkerId worker, List<Task.Container> containers) {
            this(task, worker, containers, null);
        }

        /** Its capacity beyond the launch type. */
        public Provision provided() {
            return provision == null ? Provision.NONE : provision;
        }
    }

    /** Answered by {@link Reply.Done} or {@link Reply.Refused}. */
    record StopTask(TaskId task, String stopCode, String reason) implements TaskCommand {}

    /** Records the task reports of one or more agents. Answered by {@link Reply.Done}. */
    record ObserveTasks(List<Observation> observations) implements TaskCommand {}

    /**
     * A report on one task. Times are milliseconds since the epoch, 0 if not reported.
     *
     * @param status null if only containers changed
     */
    record Observation(
            TaskId task,
            Task.@Nullable Status status,
            @Nullable String reason,
            List<ContainerSeen> containers,
            long pullStartedAt,
            long pullStoppedAt,
            long executionStoppedAt) {}

    /** A report on one container; null values were not reported. */
    record ContainerSeen(
            String name,
            Task.@Nullable Status status,
            @Nullable Integer exitCode,
            @Nullable String reason,
            @Nullable String runtimeId,
            @Nullable String imageDigest,
            @Nullable List<NetworkBinding> bindings,
            Task.@Nullable Health health) {}

    /**
     * Protects tasks of services against their schedulers, or no longer. Tasks that are gone, stop or belong to no
     * service are left out. Answered by {@link EcsReply.Protected}.
     *
     * @param forMillis how long from now on; 0 ends the protection
     */
    record ProtectTasks(List<TaskId> tasks, long forMillis) implements TaskCommand {}

    /**
     * Submits jobs: tasks whose tags ask for waiting, a timeout, retries or a queue. Each is placed if it fits, waits
     * if it may, and is otherwise rejected. Answered by {@link EcsReply.Started}, where waiting tasks count as started,
     * or {@link Reply.Refused}.
     *
     * @param token null if the caller gave none
     * @param fingerprint of the request, to tell another use of the token
     * @param continuing whether this is about what an earlier command of the same request could not place
     */
    record RunJobs(
            String cluster,
            Job.Ask ask,
            @Nullable Token token,
            String fingerprint,
            boolean continuing,
            List<Newcomer> newcomers)
            implements TaskCommand {}

    /**
     * One submitted job.
     *
     * @param worker the proposed container instance; null if none has room
     * @param provision its capacity beyond the launch type; null for nothing special
     */
    record Newcomer(
            TaskId task,
            List<Task.Container> containers,
            @Nullable WorkerId worker,
            @Nullable Provision provision) {}

    /**
     * Places waiting tasks. Each placement is validated separately. Answered by {@link EcsReply.Started}.
     *
     * @param placings in the order in which the tasks should be placed
     */
    record PlaceJobs(String cluster, List<Placing> placings) implements TaskCommand {}

    /** A task that waits and where it goes. */
    record Placing(TaskId task, WorkerId worker) {}

    /**
     * Room for one task on a container instance.
     *
     * @param victims tasks there that have to stop for it, perhaps none as others stop anyway
     */
    record Eviction(WorkerId worker, List<TaskId> victims) {
        public Eviction {
            victims = List.copyOf(victims);
        }
    }

    /**
     * Preempts lower-priority tasks for tasks that are about to start. Each eviction is validated separately. Answered
     * by {@link Reply.Done} or {@link Reply.Refused}.
     *
     * @param launch what will be started; its tags say how important it is
     * @param count how many tasks lack room, those included for which it is made already
     */
    record MakeRoom(String cluster, Launch launch, int count, List<Eviction> evictions) implements TaskCommand {
        public MakeRoom {
            evictions = List.copyOf(evictions);
        }
    }
}
