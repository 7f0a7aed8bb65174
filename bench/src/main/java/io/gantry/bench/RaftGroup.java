package io.gantry.bench;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Nodes that found a group, each in a process of its own that answers to {@code leads}. */
record RaftGroup(List<Child> nodes, int firstPort, List<String> options) {
    static final int NODES = 3;

    /**
     * Starts a group.
     *
     * @param member takes a directory, an id and the port of the first node
     * @param ports that each node listens on
     * @param options for the JVMs
     */
    static RaftGroup start(Scratch scratch, Class<?> member, int ports, List<String> options) throws IOException {
        var empty = new RaftGroup(List.of(), Scratch.freePorts(ports * NODES), options);
        return empty.restartEnded(scratch, member);
    }

    /** Starts each node that has no running process. */
    RaftGroup restartEnded(Scratch scratch, Class<?> member) throws IOException {
        var running = new ArrayList<Child>();
        for (int i = 0; i < NODES; i++) {
            String name = name(member, i);
            List<String> arguments = List.of(scratch.file(name).toString(), "n" + i, String.valueOf(firstPort));
            boolean alive = i < nodes.size() && nodes.get(i).process().isAlive();
            running.add(alive ? nodes.get(i) : scratch.start(name, member, options, arguments));
        }
        return new RaftGroup(List.copyOf(running), firstPort, options);
    }

    /** The name of a node's process and of its directory. */
    static String name(Class<?> member, int number) {
        return member.getSimpleName() + "-n" + number;
    }

    /** The node that leads, or one that does not; waits until there is one. */
    Child member(boolean leading) {
        return Scratch.await(leading ? "a leader" : "a follower", () -> find(leading));
    }

    private @Nullable Child find(boolean leading) {
        try {
            Child found = null;
            boolean led = false;
            for (Child node : nodes) {
                boolean leads = Boolean.parseBoolean(node.ask("leads"));
                led |= leads;
                found = leads == leading ? node : found;
            }
            return led ? found : null;
        } catch (IOException ended) {
            throw new UncheckedIOException(ended);
        }
    }

    List<Process> processes() {
        return nodes.stream().map(Child::process).toList();
    }
}
