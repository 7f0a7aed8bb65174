package io.gantry.worker.linux;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Reads the kernel's lists of sockets in {@code /proc}. */
public final class SocketTable {
    private static final String TCP_LISTENING = "0A";
    /** The others are FIN_WAIT2 and TIME_WAIT. */
    private static final Set<String> TCP_WITHOUT_OUTPUT = Set.of(TCP_LISTENING, "05", "06");

    private static final String UDP_UNCONNECTED = "07";

    /**
     * The local end of a socket.
     *
     * @param link the target of its file descriptors
     */
    public record Row(InetAddress address, int port, String state, String link) {
        public static Row parse(String line) {
            String[] fields = line.strip().split("[ :]+", -1);
            return new Row(
                    decode(fields[1]), HexFormat.fromHexDigits(fields[2]), fields[5], "socket:[" + fields[13] + ']');
        }

        /** Of a TCP socket. */
        public boolean listens() {
            return state.equals(TCP_LISTENING);
        }
    }

    private SocketTable() {}

    /** The kernel prints an address as words of 32 bits, in the machine's byte order. */
    private static InetAddress decode(String hex) {
        ByteBuffer bytes = ByteBuffer.allocate(hex.length() / 2).order(ByteOrder.nativeOrder());
        for (int start = 0; start < hex.length(); start += 8) {
            bytes.putInt(HexFormat.fromHexDigits(hex, start, start + 8));
        }
        try {
            return InetAddress.getByAddress(bytes.array());
        } catch (UnknownHostException malformed) {
            throw new IllegalArgumentException(hex, malformed);
        }
    }

    /** The sockets of this network namespace that take packets from any client. */
    public static List<Row> servers(boolean udp) throws IOException {
        return servers(Path.of("/proc/net"), udp);
    }

    /** The same for the namespace that has these tables, such as {@code /proc/1/net}. */
    public static List<Row> servers(Path tables, boolean udp) throws IOException {
        var servers = new ArrayList<Row>();
        for (String name : udp ? List.of("udp", "udp6") : List.of("tcp", "tcp6")) {
            try (Stream<String> lines = Files.lines(tables.resolve(name))) {
                Stream<Row> rows = lines.skip(1).map(Row::parse);
                // The listeners come before the connections, which can be many.
                (udp ? rows.filter(row -> row.state().equals(UDP_UNCONNECTED)) : rows.takeWhile(Row::listens))
                        .forEach(servers::add);
            } catch (NoSuchFileException withoutIpv6) {
                // Then there is no such socket.
            }
        }
        return servers;
    }

    /** Whether a TCP connection on one of these local ports may still carry a response, in this thread's namespace. */
    public static boolean hasConnection(List<Integer> ports) {
        for (String name : List.of("tcp", "tcp6")) {
            try (Stream<String> lines = Files.lines(Path.of("/proc/thread-self/net", name))) {
                if (lines.skip(1)
                        .map(Row::parse)
                        .anyMatch(row -> ports.contains(row.port()) && !TCP_WITHOUT_OUTPUT.contains(row.state()))) {
                    return true;
                }
            } catch (NoSuchFileException withoutIpv6) {
                // Then there is no such socket.
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
        }
        return false;
    }

    /** The targets of a process's file descriptors. */
    public static Set<String> descriptors(long pid) throws IOException {
        var targets = new HashSet<String>();
        try (DirectoryStream<Path> links = Files.newDirectoryStream(Path.of("/proc/" + pid + "/fd"))) {
            for (Path link : links) {
                try {
                    targets.add(Files.readSymbolicLink(link).toString());
                } catch (NoSuchFileException closed) {
                    // It is no descriptor any more.
                }
            }
        } catch (DirectoryIteratorException exited) {
            throw exited.getCause();
        }
        return targets;
    }
}
