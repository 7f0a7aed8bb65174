package io.gantry.worker.dataplane;

import io.gantry.worker.linux.SocketTable;
import io.gantry.worker.linux.SocketTable.Row;
import io.gantry.worker.network.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Asks the kernel whether a process has clients, which works for a process of any release. */
final class OpenConnections {
    private static final List<String> TABLES = Stream.of("/proc/net/tcp", "/proc/net/tcp6")
            .filter(table -> Files.exists(Path.of(table)))
            .toList();

    private OpenConnections() {}

    /**
     * Whether it has a connection on a port that it listens on, in the host or these namespaces.
     *
     * @param released the ports in the host that it has stopped listening on
     */
    static boolean exist(long pid, List<Path> namespaces, IntPredicate released) throws IOException {
        Set<String> sockets = SocketTable.descriptors(pid);
        for (String table : TABLES) {
            if (hasClient(Files.readString(Path.of(table)), sockets, released)) {
                return true;
            }
            for (Path namespace : namespaces) {
                if (Files.exists(namespace)
                        && hasClient(new Shell(namespace).run("", "cat", table), sockets, _ -> false)) {
                    return true;
                }
            }
        }
        return false;
    }

    private static boolean hasClient(String table, Set<String> sockets, IntPredicate released) {
        List<Row> own = table.lines()
                .skip(1)
                .map(Row::parse)
                .filter(row -> sockets.contains(row.link()))
                .toList();
        Set<Integer> ports = own.stream().filter(Row::listens).map(Row::port).collect(Collectors.toSet());
        return own.stream()
                .anyMatch(row -> !row.listens() && (ports.contains(row.port()) || released.test(row.port())));
    }
}
