package io.gantry.control.services.ecs.agent;

import io.gantry.common.acs.AcsTask;
import io.gantry.common.check.Check;
import io.gantry.common.model.TaskId;
import io.gantry.common.model.WorkerId;
import io.gantry.control.aws.auth.RoleKeys;
import io.gantry.control.kernel.state.InstallationIdentity;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ecs.agent.payload.LogDefaults;
import io.gantry.control.services.ecs.agent.payload.Payloads;
import io.gantry.control.services.ecs.agent.payload.TaskRoles;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Task;
import java.time.Instant;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Builds the task payloads that a session would send to an agent. */
public final class AgentPayloads {

    private AgentPayloads() {}

    /** The payload that runs a task, without its secrets. */
    public static AcsTask of(ClusterState state, Task task) {
        InstallationIdentity identity = Check.present(state.realm(), "realm");
        var row = Check.present(state.taskDefinitions().get(task.taskDefinition()), task);
        TaskRoles roles = TaskRoles.of(TaskRoles.issuedFor(state, task, row), RoleKeys.of(identity), Instant.EPOCH);
        return new Payloads(identity)
                .run(task, LogDefaults.of(state, identity, row), state.imageDigests(task))
                .withCredentials(named(roles.application()), named(roles.execution()));
    }

    /** The desired statuses that a new session would send to an agent. */
    public static Map<TaskId, String> orders(State state, WorkerId worker) {
        WorkerStates states = WorkerStates.of(state, worker);
        var orders = new TaskOrderTracker();
        orders.markAllDirty(states.alive().toList());
        var statuses = new TreeMap<TaskId, String>();
        orders.next(states)
                .forEach(task -> statuses.put(task.id(), task.desired().name()));
        return statuses;
    }

    private static AcsTask.@Nullable RoleCredentials named(AcsTask.@Nullable RoleCredentials issued) {
        return issued == null ? null : new AcsTask.RoleCredentials("", issued.roleArn(), null, null, null, null, null);
    }
}
