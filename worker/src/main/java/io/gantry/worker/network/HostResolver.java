package io.gantry.worker.network;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.Type;

/** Chooses the name server to which the host forwards the queries of tasks. */
final class HostResolver {
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    private HostResolver() {}

    /** The first that answers, or else the first; null if there is none. Blocks. */
    static @Nullable String choose(List<String> servers, int port) {
        if (servers.size() < 2) {
            return servers.isEmpty() ? null : servers.getFirst();
        }
        return servers.stream()
                .filter(server -> answers(new InetSocketAddress(server, port)))
                .findFirst()
                .orElse(servers.getFirst());
    }

    /**
     * Any response counts, as a server for internal names may know no others. It asks twice, so that one lost packet
     * changes nothing.
     */
    private static boolean answers(InetSocketAddress server) {
        return IntStream.range(0, 2).anyMatch(_ -> responds(server));
    }

    private static boolean responds(InetSocketAddress server) {
        byte[] query = Message.newQuery(Record.newRecord(Name.fromConstantString("localhost."), Type.A, DClass.IN))
                .toWire();
        try (var socket = new DatagramSocket()) {
            socket.connect(server);
            socket.setSoTimeout((int) TIMEOUT.toMillis());
            var packet = new DatagramPacket(query, query.length);
            socket.send(packet);
            socket.receive(packet);
            return true;
        } catch (IOException | UncheckedIOException silent) {
            return false;
        }
    }
}
