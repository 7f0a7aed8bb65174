package io.gantry.worker.dataplane;

import io.gantry.worker.network.Shell;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Asks the kernel whether a process has clients, which works for a process of any release. */
final class OpenConnections {
    private static final String TABLE = "/proc/net/tcp";
    private static final String LISTEN = "0A";

    private record Row(String port, boolean listens, String link) {
        static Row parse(String line) {
            String[] fields = line.strip().split(" +", -1);
            return new Row(
                    fields[1].substring(fields[1].indexOf(':') + 1),
                    fields[3].equals(LISTEN),
                    "socket:[" + fields[9] + ']');
        }
    }

    private OpenConnections() {}

    /** Whether it has a connection on a port that it listens on, in the host or these namespaces. */
    static boolean exist(long pid, List<Path> namespaces) throws IOException {
        Set<String> sockets = descriptors(pid);
        if (hasClient(Files.readString(Path.of(TABLE)), sockets)) {
            return true;
        }
        for (Path namespace : namespaces) {
            if (Files.exists(namespace) && hasClient(new Shell(namespace).run("", "cat", TABLE), sockets)) {
                return true;
            }
        }
        return false;
    }

    private static boolean hasClient(String table, Set<String> sockets) {
        List<Row> own = table.lines()
                .skip(1)
                .map(Row::parse)
                .filter(row -> sockets.contains(row.link()))
                .toList();
        Set<String> ports = own.stream().filter(Row::listens).map(Row::port).collect(Collectors.toSet());
        return own.stream().anyMatch(row -> !row.listens() && ports.contains(row.port()));
    }

    private static Set<String> descriptors(long pid) throws IOException {
        var targets = new HashSet<String>();
        try (DirectoryStream<Path> links = Files.newDirectoryStream(Path.of("/proc/" + pid + "/fd"))) {
            for (Path link : links) {
                try {
                    targets.add(Files.readSymbolicLink(link).toString());
                } catch (NoSuchFileException closed) {
                    // It is no connection any more.
                }
            }
        }
        return targets;
    }
}
