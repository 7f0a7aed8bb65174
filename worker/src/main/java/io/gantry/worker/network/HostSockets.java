package io.gantry.worker.network;

import io.gantry.common.model.HostPort;
import io.gantry.worker.core.ContainerKey;
import io.gantry.worker.linux.SocketTable;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongPredicate;

/** Finds the ports on which containers listen that share this machine's network. They need not declare them. */
final class HostSockets {

    /** The ports that take packets from other machines, by whose they are. */
    record Ports(Set<HostPort> ofTasks, Set<HostPort> ofOthers) {}

    /** Whether a socket belongs to one of the {@link #containers}, by its link. */
    private final Map<String, Boolean> owned = new HashMap<>();

    private Set<ContainerKey> containers = Set.of();

    /** The server sockets that are not on the loopback, by their links. */
    static Map<String, HostPort> servers() throws IOException {
        var servers = new HashMap<String, HostPort>();
        for (HostPort.Protocol protocol : HostPort.Protocol.values()) {
            SocketTable.servers(protocol == HostPort.Protocol.UDP).stream()
                    .filter(row -> !row.address().isLoopbackAddress())
                    .forEach(row -> servers.put(row.link(), new HostPort(row.port(), protocol)));
        }
        return servers;
    }

    /** Reads processes only when there is a new socket or container. */
    Ports find(Set<ContainerKey> running, Function<Set<ContainerKey>, LongPredicate> processes) throws IOException {
        if (!running.equals(containers)) {
            owned.clear();
            containers = running;
        }
        Map<String, HostPort> servers = running.isEmpty() ? Map.of() : servers();
        owned.keySet().retainAll(servers.keySet());
        if (owned.size() < servers.size()) {
            Set<String> links = descriptors(processes.apply(running));
            servers.keySet().forEach(link -> owned.merge(link, links.contains(link), Boolean::logicalOr));
        }
        var ports = new Ports(new HashSet<>(), new HashSet<>());
        servers.forEach(
                (link, port) -> (owned.getOrDefault(link, false) ? ports.ofTasks() : ports.ofOthers()).add(port));
        return ports;
    }

    private static Set<String> descriptors(LongPredicate ofTasks) {
        var links = new HashSet<String>();
        for (long pid : ProcessHandle.allProcesses()
                .mapToLong(ProcessHandle::pid)
                .filter(ofTasks)
                .toArray()) {
            try {
                links.addAll(SocketTable.descriptors(pid));
            } catch (IOException exited) {
                // Its sockets are closed, or another process has them too.
            }
        }
        return links;
    }
}
