package io.gantry.worker.streams;

import io.gantry.worker.linux.SocketTable;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** Finds the TCP ports that the processes of a task listen on. */
@NullMarked
final class TaskListeners {
    private static final int MAX_PORTS = 8;

    private TaskListeners() {}

    /** Takes the first process of each container, and returns words such as "ports 80, 8080". */
    static String describe(List<Long> pids) throws IOException {
        var reachable = new TreeMap<Integer, Boolean>();
        for (long pid : pids) {
            Set<String> own = descriptors(pid);
            SocketTable.servers(Path.of("/proc/" + pid + "/net"), false).stream()
                    .filter(row -> own.contains(row.link()))
                    .forEach(
                            row -> reachable.merge(row.port(), !row.address().isLoopbackAddress(), Boolean::logicalOr));
        }
        if (reachable.isEmpty()) {
            return "no port";
        }
        return reachable.entrySet().stream()
                .limit(MAX_PORTS)
                .map(port -> port.getKey() + (port.getValue() ? "" : " (only on its loopback address)"))
                .collect(Collectors.joining(
                        ", ",
                        reachable.size() == 1 ? "port " : "ports ",
                        reachable.size() > MAX_PORTS ? " and others" : ""));
    }

    private static Set<String> descriptors(long pid) throws IOException {
        var all = new HashSet<>(SocketTable.descriptors(pid));
        for (ProcessHandle child : ProcessHandle.of(pid).stream()
                .flatMap(ProcessHandle::descendants)
                .toList()) {
            try {
                all.addAll(SocketTable.descriptors(child.pid()));
            } catch (NoSuchFileException exited) {
                // Its sockets are closed.
            }
        }
        return all;
    }
}
