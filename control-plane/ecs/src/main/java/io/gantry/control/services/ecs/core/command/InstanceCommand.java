package io.gantry.control.services.ecs.core.command;

import io.gantry.common.model.HostPort;
import io.gantry.common.model.Resources;
import io.gantry.common.model.TaskId;
import io.gantry.common.model.WorkerId;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.services.ecs.core.state.Rate;
import io.gantry.control.services.ecs.core.state.Worker;
import io.gantry.control.services.ecs.core.state.Worker.AgentVersion;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.Tag;

/** The commands about container instances. */
public sealed interface InstanceCommand extends EcsCommand {
    /**
     * Registers a container instance, or registers it once more under the id it has. Answered by
     * {@link EcsReply.WorkerRegistered} or {@link Reply.Refused}.
     *
     * @param again whether the container instance claims to be known already
     * @param gpus ids of its GPUs, each once
     */
    record RegisterWorker(
            WorkerId worker,
            boolean again,
            String cluster,
            Map<String, String> attributes,
            List<Tag> tags,
            Resources total,
            List<HostPort> reservedPorts,
            @Nullable String clientToken,
            List<String> gpus)
            implements InstanceCommand {}

    /** Answered by {@link Reply.Done} or {@link Reply.Refused}. */
    record DeregisterWorker(WorkerId worker, boolean force) implements InstanceCommand {}

    /**
     * An agent has connected to {@code node}, which begins a session; later ones have higher numbers. Answered by
     * {@link EcsReply.Connected} or {@link Reply.Refused}.
     */
    record ConnectWorker(WorkerId worker, String node, AgentVersion agent) implements InstanceCommand {}

    /**
     * The session is over. One that is not the latest changes nothing.
     *
     * @param silentMillis for how long nothing had been heard of the agent, at the least. Only the node that held the
     *     session may say more than 0: others cannot know what it has promised.
     */
    record DisconnectWorker(WorkerId worker, long session, long silentMillis) implements InstanceCommand {

        /** A session that ends for other reasons than silence. */
        public DisconnectWorker(WorkerId worker, long session) {
            this(worker, session, 0);
        }
    }

    /**
     * Tasks that are believed to run on a worker are gone, as its agent does not know of them. Stale unless
     * {@code session} is the worker's latest.
     */
    record ReconcileWorker(WorkerId worker, long session, List<TaskId> missing) implements InstanceCommand {}

    /**
     * Makes container instances ACTIVE or DRAINING; inactive ones stay as they are. Answered by {@link Reply.Done} or
     * {@link Reply.Refused}.
     */
    record SetWorkerStatus(List<WorkerId> workers, Worker.Status status) implements InstanceCommand {}

    /**
     * Gives up tasks of a worker that has been silent for too long. Stale if it has connected since. Answered by
     * {@link Reply.Done} or {@link Reply.Refused}.
     *
     * @param session the latest, which is over
     * @param silentMillis how long it has been silent, at the least
     */
    record LoseWorker(WorkerId worker, long session, long silentMillis) implements InstanceCommand {}

    /**
     * An attribute of a container instance.
     *
     * @param value empty for none
     */
    record NamedAttribute(WorkerId worker, String name, String value) {}

    /**
     * Sets custom attributes of container instances, all or none. Answered by {@link Reply.Done} or
     * {@link Reply.Refused}.
     */
    record PutAttributes(List<NamedAttribute> attributes) implements InstanceCommand {}

    /**
     * Removes custom attributes of container instances, whatever their values; those that are not there are passed
     * over. Answered by {@link Reply.Done} or {@link Reply.Refused}.
     */
    record DeleteAttributes(List<NamedAttribute> attributes) implements InstanceCommand {}

    /**
     * The capacity of a container instance is taken back: it drains, and what runs on it by then is stopped. An earlier
     * interruption keeps its time. Answered by {@link Reply.Done} or {@link Reply.Refused}.
     *
     * @param noticeMillis how long its tasks may go on
     */
    record InterruptWorker(WorkerId worker, long noticeMillis) implements InstanceCommand {}

    /**
     * Empties a container instance: it is set to DRAINING. Answered by {@link Reply.Done} or {@link Reply.Refused}.
     *
     * @param deadlineMillis after which whatever still runs there is stopped; 0 for never
     * @param pace how many tasks of services may be moved in which time; null for any number
     */
    record DrainWorker(
            WorkerId worker, long deadlineMillis, @Nullable Rate pace) implements InstanceCommand {}
}
