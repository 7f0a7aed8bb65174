package io.gantry.control.services.ecs.agent;

import static io.gantry.common.acs.AcsMessage.IAMRoleCredentialsMessage.TASK_APPLICATION;
import static io.gantry.common.acs.AcsMessage.IAMRoleCredentialsMessage.TASK_EXECUTION;

import io.gantry.common.acs.AcsTask;
import io.gantry.common.acs.AcsTask.RoleCredentials;
import io.gantry.common.check.Check;
import io.gantry.common.model.TaskId;
import io.gantry.common.wire.AssumedRole;
import io.gantry.control.aws.auth.RoleKeys;
import io.gantry.control.kernel.state.InstallationIdentity;
import io.gantry.control.kernel.state.RootKeys;
import io.gantry.control.services.ecs.agent.payload.EfsPayloads;
import io.gantry.control.services.ecs.agent.payload.Payloads;
import io.gantry.control.services.ecs.agent.payload.TaskRoles;
import io.gantry.control.services.ecs.core.command.TaskCommand;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.TaskDefinitionRow;
import io.gantry.control.services.ecs.core.volume.TaskVolumes;
import io.gantry.control.services.efs.auth.MountDeniedException;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Sends one session's agent the tasks that it has to start or stop, and their credentials. */
final class TaskDelivery {
    private static final int TASKS_PER_MESSAGE = 10;

    private final WorkerSession owner;
    private final SessionContext context;
    private final Outbound agent;
    private final Messages messages;
    private final TaskOrderTracker orders = new TaskOrderTracker();
    private final CredentialPushes pushes = new CredentialPushes();
    private final EfsPayloads efs = new EfsPayloads();

    /** Whether each of the agent's tasks has been reconciled or marked dirty. */
    private boolean complete;

    TaskDelivery(WorkerSession owner, SessionContext context, Outbound agent, Messages messages) {
        this.owner = owner;
        this.context = context;
        this.agent = agent;
        this.messages = messages;
    }

    void markDirty(TaskId task) {
        orders.markDirty(task);
    }

    void markAllDirty() {
        complete = false;
    }

    boolean sentStart(TaskId task) {
        return orders.sentStart(task);
    }

    /** Sends what has changed for the dirty tasks. */
    void deliver(ClusterState state, WorkerStates states) {
        if (pushes.resetIfRotated(
                Check.present(state.realm(), "realm").rootKey().id())) {
            complete = false;
        }
        List<Task> alive = complete ? List.of() : states.alive().toList();
        if (!complete) {
            orders.markAllDirty(alive);
        }
        sendInBatches(states, orders.next(states));
        complete = complete || pushCredentials(states, alive);
    }

    /** Orders the stop of tasks that have already stopped, which makes the agent report their end again. */
    void requestReports(WorkerStates states, List<Task> stopped) {
        if (stopped.isEmpty()) {
            return;
        }
        if (messages.areUsedUp()) {
            owner.close("the numbers of this session are used up");
        } else {
            agent.send(messages.payload(
                    states.own(),
                    stopped.stream()
                            .map(task ->
                                    context.payloads(states.stateOf(task.id())).stop(task))
                            .toList()));
        }
    }

    private void sendInBatches(WorkerStates states, List<Task> changed) {
        for (int from = 0; from < changed.size() && !owner.isClosed(); from += TASKS_PER_MESSAGE) {
            if (messages.areUsedUp()) {
                owner.close("the numbers of this session are used up");
            } else {
                int to = Math.min(changed.size(), from + TASKS_PER_MESSAGE);
                send(states, changed.subList(from, to));
            }
        }
    }

    private void send(WorkerStates states, List<Task> changed) {
        List<AcsTask> tasks = changed.stream()
                .filter(task -> admit(states, task))
                .flatMap(task -> Stream.ofNullable(payload(states, task)))
                .toList();
        if (!tasks.isEmpty()) {
            agent.send(messages.payload(states.own(), tasks));
        }
    }

    /** Stops a pending task whose roles, volume or networks cannot be provided, and returns false for it. */
    private boolean admit(WorkerStates states, Task task) {
        if (!task.wanted() || task.last() != Task.Status.PENDING) {
            return true;
        }
        ClusterState state = states.stateOf(task.id());
        TaskDefinitionRow row = definition(state, task);
        String violation =
                context.roles().violation(TaskRoles.assumedBy(Check.present(state.realm(), "realm"), task, row));
        String volume = row.definition().volumes().isEmpty() ? null : TaskVolumes.nameIn(row.definition());
        if (volume != null && task.footprint().volume() == null) {
            // Task sets have no member for it.
            violation = "The volume '" + volume + "' is configuredAtLaunch, but has no volume configuration.";
        }
        if (violation == null) {
            violation = context.volumeRights().violation(state.state(), task);
        }
        if (violation == null) {
            violation = owner.refusal();
        }
        if (violation == null) {
            return true;
        }
        failToStart(states, task, violation);
        return false;
    }

    private static TaskDefinitionRow definition(ClusterState state, Task task) {
        return Check.present(state.taskDefinitions().get(task.taskDefinition()), task.taskDefinition());
    }

    private void failToStart(WorkerStates states, Task task, String violation) {
        ClusterState state = states.stateOf(task.id());
        var _ = states.log(context.commands(), state)
                .submit(new TaskCommand.StopTask(task.id(), "TaskFailedToStart", violation))
                .whenComplete((_, failure) -> {
                    if (failure != null) {
                        // The next session validates the task again.
                        context.timers().run(() -> owner.close("a task could not be stopped"));
                    }
                });
    }

    /** Null for a task that is stopped because it may not mount an EFS volume. */
    private @Nullable AcsTask payload(WorkerStates states, Task task) {
        ClusterState state = states.stateOf(task.id());
        Payloads payloads = context.payloads(state);
        if (!task.wanted()) {
            return payloads.stop(task);
        }
        try {
            AcsTask run = efs.resolve(
                    context.root().state(),
                    state,
                    task,
                    payloads.run(state, task, context.publicEndpoint().get()));
            return withCredentials(state, task, run);
        } catch (MountDeniedException denied) {
            failToStart(states, task, String.valueOf(denied.getMessage()));
            return null;
        }
    }

    private AcsTask withCredentials(ClusterState state, Task task, AcsTask payload) {
        TaskRoles roles = roles(state, task);
        if (roles.isNone()) {
            return payload;
        }
        pushes.sent(task.id(), context.clock().nowMillis());
        return payload.withCredentials(roles.application(), roles.execution());
    }

    private TaskRoles roles(ClusterState state, Task task) {
        List<AssumedRole> roles = TaskRoles.issuedFor(state, task, definition(state, task));
        if (roles.isEmpty()) {
            return TaskRoles.NONE;
        }
        InstallationIdentity identity = Check.present(state.realm(), "realm");
        return TaskRoles.of(
                roles,
                RoleKeys.of(identity, RootKeys.at(state.state(), task.times().createdAt())),
                context.clock().now());
    }

    /** False if some did not fit into the socket: these are sent when it has room again. */
    private boolean pushCredentials(WorkerStates states, List<Task> alive) {
        long now = context.clock().nowMillis();
        pushes.keep(alive);
        for (Task task : alive) {
            ClusterState state = states.stateOf(task.id());
            TaskRoles roles = pushes.isDue(task.id(), now) ? roles(state, task) : TaskRoles.NONE;
            if (roles.isNone()) {
                continue;
            }
            if (!agent.writable()) {
                return false;
            }
            push(state, task, TASK_APPLICATION, roles.application());
            push(state, task, TASK_EXECUTION, roles.execution());
            pushes.sent(task.id(), now);
        }
        return true;
    }

    private void push(ClusterState state, Task task, String type, @Nullable RoleCredentials credentials) {
        if (credentials != null) {
            agent.send(messages.credentials(state, task, type, credentials));
        }
    }
}
