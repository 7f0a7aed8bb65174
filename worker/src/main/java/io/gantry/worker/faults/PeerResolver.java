package io.gantry.worker.faults;

import io.gantry.common.model.IpRange;
import io.gantry.worker.dataplane.NetworkNamespace;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.xbill.DNS.ARecord;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/**
 * Resolves the peers of a fault as its task would, so that private zones count. Use it on a platform thread.
 *
 * @param server the address of the VPC's name server
 */
record PeerResolver(Path namespace, String server) {
    private static final int PORT = 53;
    private static final int ATTEMPTS = 3;
    private static final int TIMEOUT_MILLIS = 1_000;
    private static final int MAX_ANSWER_BYTES = 4_096;

    static boolean isName(String peer) {
        return !peer.matches("[0-9./]*") && !peer.contains(":");
    }

    List<IpRange> resolve(List<String> peers) throws IOException {
        var ranges = new ArrayList<IpRange>();
        for (String peer : peers) {
            List<IpRange> found = isName(peer) ? lookUp(peer) : List.of(IpRange.parse(peer));
            if (found.isEmpty()) {
                throw new IOException("The name %s has no IPv4 address in the task's VPC.".formatted(peer));
            }
            ranges.addAll(found);
        }
        return ranges;
    }

    private List<IpRange> lookUp(String name) throws IOException {
        Message query = Message.newQuery(Record.newRecord(Name.fromString(name, Name.root), Type.A, DClass.IN));
        query.addRecord(new OPTRecord(MAX_ANSWER_BYTES, 0, 0), Section.ADDITIONAL);
        byte[] wire = query.toWire();
        try (var task = new NetworkNamespace(namespace.toString());
                DatagramSocket socket = task.call(PeerResolver::socket)) {
            socket.connect(InetAddress.ofLiteral(server), PORT);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
                var answer = new DatagramPacket(new byte[MAX_ANSWER_BYTES], MAX_ANSWER_BYTES);
                socket.send(new DatagramPacket(wire, wire.length));
                try {
                    socket.receive(answer);
                } catch (SocketTimeoutException lost) {
                    continue;
                }
                return new Message(answer.getData())
                        .getSection(Section.ANSWER).stream()
                                .flatMap(record -> record instanceof ARecord a
                                        ? Stream.of(IpRange.of(a.getAddress()))
                                        : Stream.empty())
                                .toList();
            }
        }
        throw new IOException("The name server of the task's VPC does not answer for %s.".formatted(name));
    }

    private static DatagramSocket socket() {
        try {
            return new DatagramSocket();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }
}
