package io.gantry.worker.balancer;

import static io.gantry.worker.balancer.BalancerFixture.LOOPBACK;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.net.TestPorts;
import io.gantry.common.traffic.BalancerConfig.Protocol;
import io.netty.handler.codec.http2.Http2Exception;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Sends the exchanges of {@code exchanges.txt} through Gantry and HAProxy, and compares what arrives. */
@Tag("proxies")
final class DifferentialTest {
    private static final InetAddress ADDRESS = InetAddress.ofLiteral(LOOPBACK);

    /** What belongs to one hop, and what a load balancer adds. */
    private static final String IGNORED =
            "(connection|keep-alive|te|transfer-encoding|x-forwarded-.*|x-amzn-trace-id):.*";

    @AutoClose
    private final BalancerFixture balancer = new BalancerFixture();

    @AutoClose
    private final ServerSocket target = new ServerSocket(TestPorts.reserve(), 50, ADDRESS);

    @TempDir
    private Path directory;

    private boolean http2Client;
    private boolean http2Target;
    private volatile Map<Character, String> current;
    private volatile Message received;

    private record Outcome(Message target, List<Message> client) {}

    DifferentialTest() throws IOException {}

    @ParameterizedTest
    @ValueSource(strings = {"1>1", "2>1", "1>2", "2>2"})
    void clientAndTargetReceiveTheSame(String versions) throws Exception {
        http2Client = versions.startsWith("2");
        http2Target = versions.endsWith("2");
        if (versions.equals("1>1")) {
            balancer.serveUnchecked(Protocol.HTTP, target.getLocalPort());
        } else {
            balancer.serveAsEndpoint(http2Target ? "HTTP2" : "HTTP1", target.getLocalPort());
        }
        Thread.startVirtualThread(this::serve);
        int peerPort = TestPorts.reserve();
        List<Map<Character, String>> exchanges = exchanges(versions);
        assertThat(exchanges).hasSizeGreaterThan(25);
        var differences = new ArrayList<String>();
        try (var _ = haproxy(peerPort)) {
            for (var each : exchanges) {
                current = each;
                Outcome own = exchange(balancer.port);
                Outcome peer = exchange(peerPort);
                if (each.get('=').equals("plain")) {
                    assertThat(own.client().getFirst().body()).isEqualTo("ok");
                }
                if (own.toString().contains("no answer")
                        || !(each.containsKey('?')
                                ? Pattern.compile(each.get('?'))
                                        .matcher(own.toString())
                                        .find()
                                : own.equals(peer))) {
                    differences.add("%s%n  Gantry:  %s%n  HAProxy: %s%n"
                            .formatted(each.get('='), own, peer)
                            .replaceAll("z{99,}", "..."));
                }
            }
        }
        assertThat(differences).isEmpty();
    }

    private static List<Map<Character, String>> exchanges(String versions) throws IOException {
        var exchanges = new ArrayList<Map<Character, String>>();
        for (String block : Files.readString(Path.of("src/test/resources/balancer/exchanges.txt"))
                .split("\n\n", -1)) {
            var lines = new HashMap<>(Map.of('>', "GET / HTTP/1.1|@||", '<', "HTTP/1.1 200 OK|Content-Length: 2||ok"));
            block.lines().forEach(line -> lines.put(line.charAt(0), line.substring(2)));
            String name = lines.get('=');
            if (name != null && (!name.contains("[") || name.contains(versions))) {
                exchanges.add(lines);
            }
        }
        return exchanges;
    }

    private byte[] bytes(char direction) {
        return Pattern.compile("\\\\x(..)|\\{(\\d+)}")
                .matcher(current.get(direction).replace("@", "Host: a").replace("|", "\r\n"))
                .replaceAll(found -> found.group(1) == null
                        ? "z".repeat(Integer.parseInt(found.group(2)))
                        : Character.toString(Integer.parseInt(found.group(1), 16)))
                .getBytes(ISO_8859_1);
    }

    private PeerServer haproxy(int port) throws IOException {
        Path file = Files.writeString(directory.resolve("haproxy.cfg"), """
        global
          maxconn 100
          tune.bufsize 131072
        listen proxy
          mode http
          timeout connect 30s
          timeout client 30s
          timeout server 30s
          http-reuse never
          bind 127.0.0.1:%d
          server target 127.0.0.1:%d %s
        """.formatted(
                        port, target.getLocalPort(), http2Target ? "proto h2" : ""));
        return PeerServer.start(directory.resolve("log"), port, "haproxy", "-db", "-f", file.toString());
    }

    private void serve() {
        try {
            while (true) {
                Socket socket = target.accept();
                Thread.startVirtualThread(() -> respond(socket));
            }
        } catch (IOException closed) {
            // The test has ended.
        }
    }

    private void respond(Socket socket) {
        try (socket) {
            Http2Peer http2 = http2Target ? new Http2Peer(socket, false) : null;
            while (http2Target) {
                received = http2.read();
                for (var script = new ByteArrayInputStream(bytes('<')); script.available() > 0; ) {
                    http2.write(Message.read(script, isHead()));
                }
            }
            var input = new BufferedInputStream(socket.getInputStream());
            do {
                received = Message.read(input, false);
                socket.getOutputStream().write(bytes('<'));
            } while (!current.get('=').contains("closes"));
        } catch (IOException | Http2Exception closed) {
            // The comparison shows whether the proxy was right to close.
        }
    }

    private boolean isHead() {
        return current.get('>').startsWith("HEAD");
    }

    private Outcome exchange(int port) throws IOException, Http2Exception {
        received = null;
        var responses = new ArrayList<Message>();
        try (var socket = new Socket(ADDRESS, port)) {
            socket.setSoTimeout(20_000);
            Http2Peer http2 = http2Client ? new Http2Peer(socket, true) : null;
            if (http2Client) {
                http2.write(Message.read(new ByteArrayInputStream(bytes('>')), false));
            } else {
                socket.getOutputStream().write(bytes('>'));
            }
            var input = new BufferedInputStream(socket.getInputStream());
            do {
                responses.add(comparable(http2Client ? http2.read() : Message.read(input, isHead())));
            } while (responses.getLast().isInterim());
        } catch (EOFException | SocketException broken) {
            responses.add(new Message("incomplete", List.of(), "", List.of()));
        } catch (SocketTimeoutException silent) {
            responses.add(new Message("no answer from port " + port, List.of(), "", List.of()));
        }
        return new Outcome(received == null ? null : comparable(received), responses);
    }

    /** Of a proxy's own page only the status counts. Only fields of one name have an order. */
    private Message comparable(Message message) {
        if (message.body().startsWith("<html>")) {
            return new Message(message.start().substring(0, 3), List.of(), "", List.of());
        }
        return new Message(
                http2Target && message.isResponse() ? message.start().substring(0, 3) : message.start(),
                message.fields().stream()
                        .filter(each -> !each.matches(IGNORED))
                        .sorted(Comparator.comparing(each -> each.split(":", 2)[0]))
                        .toList(),
                message.body(),
                message.trailers());
    }
}
