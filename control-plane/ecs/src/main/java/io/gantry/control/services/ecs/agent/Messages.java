package io.gantry.control.services.ecs.agent;

import io.gantry.common.acs.AcsMessage.HeartbeatMessage;
import io.gantry.common.acs.AcsMessage.IAMRoleCredentialsMessage;
import io.gantry.common.acs.AcsMessage.PayloadMessage;
import io.gantry.common.acs.AcsMessage.TaskIdentifier;
import io.gantry.common.acs.AcsMessage.TaskManifestMessage;
import io.gantry.common.acs.AcsTask;
import io.gantry.common.acs.AcsTask.RoleCredentials;
import io.gantry.common.check.Check;
import io.gantry.common.model.WorkerId;
import io.gantry.control.services.ecs.agent.payload.Payloads;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Task.Status;
import io.gantry.control.services.ecs.core.state.Worker;
import java.util.List;

/** Builds the messages of one session, with their ids, sequence numbers and ARNs. */
final class Messages {
    private static final int SEQUENCE_BITS = 16;

    /** Numbers of one session: below the next session's, with one set aside for the manifest. */
    private static final long SEQUENCE_NUMBERS = (1L << SEQUENCE_BITS) - 1;

    private final WorkerId worker;
    private final long session;
    private final SessionContext context;
    private long messages;
    private long numbers;

    Messages(WorkerId worker, long session, SessionContext context) {
        this.worker = worker;
        this.session = session;
        this.context = context;
    }

    /** Whether there is no number left for another payload. */
    boolean areUsedUp() {
        return numbers == SEQUENCE_NUMBERS;
    }

    HeartbeatMessage heartbeat() {
        return new HeartbeatMessage(nextId(), true);
    }

    PayloadMessage payload(ClusterState state, List<AcsTask> tasks) {
        Names names = names(state);
        return new PayloadMessage(
                nextId(), names.cluster, names.instance, context.clock().nowMillis(), nextSequence(), null, tasks);
    }

    /** Lists what should run, so that the agent asks about everything else it has. */
    TaskManifestMessage manifest(WorkerStates states) {
        Names names = names(states.own());
        List<TaskIdentifier> tasks = states.alive()
                .filter(task -> !task.mustStop())
                .map(task -> new TaskIdentifier(
                        context.payloads(states.stateOf(task.id())).arn(task), names.cluster, Status.RUNNING.name()))
                .toList();
        return new TaskManifestMessage(
                nextId(), names.cluster, names.instance, context.clock().nowMillis(), nextSequence(), tasks);
    }

    /**
     * New credentials of a running task.
     *
     * @param type whether they are for its containers or for the agent
     */
    IAMRoleCredentialsMessage credentials(ClusterState state, Task task, String type, RoleCredentials credentials) {
        Payloads payloads = context.payloads(state);
        return new IAMRoleCredentialsMessage(
                nextId(), payloads.arn(task), payloads.arn("cluster/" + task.cluster()), type, credentials);
    }

    private record Names(String cluster, String instance) {}

    private Names names(ClusterState state) {
        Payloads payloads = context.payloads(state);
        Worker row = Check.present(state.workers().get(worker), worker);
        return new Names(
                payloads.arn("cluster/" + row.cluster()),
                payloads.arn("container-instance/" + row.cluster() + '/' + worker));
    }

    private String nextId() {
        return worker + "-" + session + "-" + messages++;
    }

    /** Grows over all sessions of the worker, also those on other nodes. */
    private long nextSequence() {
        return (session << SEQUENCE_BITS) + numbers++;
    }
}
