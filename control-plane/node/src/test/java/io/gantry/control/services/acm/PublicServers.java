package io.gantry.control.services.acm;

import com.sun.net.httpserver.HttpServer;
import io.gantry.common.dns.RecordSet;
import io.gantry.common.net.TestPorts;
import io.gantry.control.TestNode;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.acm.core.Challenge;
import io.gantry.control.services.route53.core.ZoneRenderer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/** Public DNS and a worker's port 80, on the loopback. They serve what a node renders for its workers. */
final class PublicServers implements AutoCloseable {
    static final String WORKER = "127.80.0.1";

    final int dnsPort = TestPorts.reserve();

    /** The records of another DNS provider. */
    final List<RecordSet> external = new CopyOnWriteArrayList<>();

    volatile boolean delegated;

    /** Whether only Gantry's own check gets the challenges, as behind a firewall. */
    volatile boolean blocksAuthority;

    private final Supplier<State> state;
    private final DatagramSocket dns =
            new DatagramSocket(new InetSocketAddress(InetAddress.getLoopbackAddress(), dnsPort));
    private final HttpServer http = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral(WORKER), 80), 0);

    PublicServers(Supplier<State> state) throws IOException {
        this.state = state;
        http.createContext("/.well-known/acme-challenge/", exchange -> {
            try (exchange) {
                String token = exchange.getRequestURI().getPath().replaceFirst(".*/", "");
                boolean blocked =
                        blocksAuthority && exchange.getRequestHeaders().containsKey("User-Agent");
                String body =
                        blocked ? "blocked" : Challenge.httpTokens(state.get()).getOrDefault(token, "unknown");
                exchange.sendResponseHeaders(200, body.length());
                exchange.getResponseBody().write(body.getBytes(StandardCharsets.US_ASCII));
            }
        });
        http.start();
        Thread.startVirtualThread(this::serveNames);
    }

    Stream<RecordSet> published() {
        return new ZoneRenderer(state.get(), TestNode.ACCOUNT, List.of())
                .published("127.0.0.1").stream().flatMap(zone -> zone.zone().records().stream());
    }

    private void serveNames() {
        try {
            while (!dns.isClosed()) {
                var packet = new DatagramPacket(new byte[4_096], 4_096);
                dns.receive(packet);
                packet.setData(answer(new Message(packet.getData())).toWire());
                dns.send(packet);
            }
        } catch (IOException failed) {
            if (!dns.isClosed()) {
                throw new UncheckedIOException(failed);
            }
        }
    }

    private Message answer(Message query) throws IOException {
        Record question = query.getQuestion();
        var response = new Message(query.getHeader().getID());
        response.getHeader().setFlag(Flags.QR);
        response.addRecord(question, Section.QUESTION);
        for (RecordSet set : delegated ? published().toList() : external) {
            if (set.name().equals(question.getName().toString()) && Type.value(set.type()) == question.getType()) {
                for (String value : set.values()) {
                    response.addRecord(
                            Record.fromString(
                                    question.getName(), question.getType(), DClass.IN, set.ttl(), value, Name.root),
                            Section.ANSWER);
                }
            }
        }
        return response;
    }

    @Override
    public void close() {
        dns.close();
        http.stop(0);
    }
}
