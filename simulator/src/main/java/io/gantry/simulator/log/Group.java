package io.gantry.simulator.log;

import io.gantry.control.kernel.state.Transition;
import io.gantry.simulator.net.Network;
import io.gantry.simulator.time.Agenda;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The nodes of a control plane that keep one log, and the network between them. */
public final class Group {
    private final Agenda agenda;
    private final Network network;
    private final List<String> ids;
    private final Map<String, LogNode> running = new TreeMap<>();
    private final SharedOutcomes outcomes = new SharedOutcomes();
    private final Vows vows = new Vows();

    /**
     * A group of which nobody runs yet.
     *
     * @param ids of its members
     */
    public Group(Agenda agenda, Network network, List<String> ids) {
        this.agenda = agenda;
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

    Agenda agenda() {
        return agenda;
    }

    Vows vows() {
        return vows;
    }

    /** By which a member makes its state, in one of its lives. */
    Transition transition() {
        return outcomes.forNode();
    }

    void add(LogNode node) {
        running.put(node.id(), node);
    }

    void remove(LogNode node) {
        running.remove(node.id(), node);
    }

    /** Has something done by a member once a message gets there; it may be down, or another life. */
    void send(String from, String to, Consumer<LogNode> arrival) {
        network.send(from, to, () -> {
            LogNode node = running.get(to);
            if (node != null) {
                node.program().act(() -> arrival.accept(node));
            }
        });
    }
}
