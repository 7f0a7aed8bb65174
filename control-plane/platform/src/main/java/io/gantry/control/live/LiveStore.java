package io.gantry.control.live;

import io.gantry.common.model.WorkerId;
import java.io.Serializable;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Volatile knowledge shared by the nodes. Everything in it may be missing, old or lost. */
public interface LiveStore extends AutoCloseable {

    /**
     * An agent's connection was alive.
     *
     * @param session number of the connection
     * @param node the node that holds it
     * @param seenAtMillis by that node's clock
     */
    record Heartbeat(long session, String node, long seenAtMillis) implements Serializable {}

    /**
     * How the parts of a machine feel, as its agent has told.
     *
     * @param atMillis when it was told, by the node that heard it
     */
    record MachineHealth(List<PartHealth> parts, long atMillis) implements Serializable {
        public MachineHealth {
            parts = List.copyOf(parts);
        }
    }

    /**
     * How a part of a machine feels. Times are milliseconds since the epoch, 0 for not told.
     *
     * @param type as ECS names it, such as CONTAINER_RUNTIME
     * @param status OK, IMPAIRED, INSUFFICIENT_DATA or INITIALIZING
     */
    record PartHealth(String type, String status, @Nullable String reason, long updatedAtMillis, long changedAtMillis)
            implements Serializable {}

    /**
     * Something to tell a worker, for whichever node holds its connection.
     *
     * @param frame of the agents' command channel
     */
    record Notice(String worker, String frame) implements Serializable {}

    /**
     * Requests that a node has let through lately.
     *
     * @param tokens how many, by the class of their operations
     */
    record Taken(String node, Map<String, Integer> tokens) implements Serializable {
        public Taken {
            tokens = Map.copyOf(tokens);
        }
    }

    /**
     * The metric samples that a node recorded within about a second.
     *
     * @param origin a node, from its start to its stop
     */
    @SuppressWarnings("ArrayRecordComponent") // Batches are sent, never compared.
    record MetricBatch(String origin, long number, byte[] content) implements Serializable {}

    /** Tells of many at once, since thousands of agents are connected to a node. */
    void heartbeats(Map<WorkerId, Heartbeat> seen);

    /** Those that are known of these workers. */
    Map<WorkerId, Heartbeat> heartbeats(Set<WorkerId> workers);

    /** Forgets a worker's heartbeat if it is of this session. */
    void remove(WorkerId worker, long session);

    void health(WorkerId worker, MachineHealth health);

    @Nullable MachineHealth health(WorkerId worker);

    /**
     * Passes a notice on to all nodes, or loses it without a word: whoever needs an answer waits for it, and not for
     * ever. False if the store is not there.
     */
    boolean publish(Notice notice);

    /** Hears of all notices from now on, on a thread that must not be held. */
    void subscribe(Consumer<Notice> listener);

    /** Tells all nodes, this one included, or nobody. */
    void publish(Taken taken);

    /** Hears what is told from now on, on a thread that must not be held. */
    void subscribeTaken(Consumer<Taken> listener);

    /** Sends a batch to all nodes without waiting. It may be lost or repeated. */
    void publish(MetricBatch batch);

    /** Receives batches from now on, on a thread that must not be blocked. */
    void subscribeMetrics(Consumer<MetricBatch> listener);

    /** How many nodes share this store, this one included; 0 while it is not there. */
    int nodes();

    @Override
    void close();
}
