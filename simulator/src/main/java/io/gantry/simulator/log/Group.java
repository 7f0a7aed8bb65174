package io.gantry.simulator.log;

import io.gantry.control.kernel.state.Transition;
import io.gantry.simulator.net.Network;
import io.gantry.simulator.time.EventQueue;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The nodes of a control plane that keep one log, and the network between them. */
public final class Group {
    private final EventQueue eventQueue;
    private final Network network;
    private final List<String> ids;
    private final Map<String, LogNode> running = new TreeMap<>();
    private final OutcomeCache outcomes = new OutcomeCache();
    private final RaftInvariants invariants = new RaftInvariants();

    /**
     * Creates a group with no running node.
     *
     * @param ids of its nodes
     */
    public Group(EventQueue eventQueue, Network network, List<String> ids) {
        this.eventQueue = eventQueue;
        this.network = network;
        this.ids = List.copyOf(ids);
    }

    public List<String> ids() {
        return ids;
    }

    /** The nodes that run, in the order of their ids. */
    public List<LogNode> running() {
        return List.copyOf(running.values());
    }

    /** The node with this id, if it runs. */
    public @Nullable LogNode node(String id) {
        return running.get(id);
    }

    EventQueue eventQueue() {
        return eventQueue;
    }

    RaftInvariants invariants() {
        return invariants;
    }

    /** The transition function for one incarnation of a node. */
    Transition transition() {
        return outcomes.forNode();
    }

    void add(LogNode node) {
        running.put(node.id(), node);
    }

    void remove(LogNode node) {
        running.remove(node.id(), node);
    }

    /**
     * Runs {@code arrival} on the target node when the message arrives. The node may have restarted; if it is down, the
     * message is dropped.
     */
    void send(String from, String to, Consumer<LogNode> arrival) {
        network.send(from, to, () -> {
            LogNode node = running.get(to);
            if (node != null) {
                node.program().act(() -> arrival.accept(node));
            }
        });
    }
}
