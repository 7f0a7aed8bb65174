package io.gantry.worker.dataplane;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.model.VpcNetwork;
import io.gantry.common.net.TestPorts;
import io.gantry.common.time.Await;
import io.gantry.common.traffic.BalancerConfig;
import io.gantry.common.traffic.BalancerConfig.Protocol;
import io.gantry.common.traffic.BalancerNode;
import io.gantry.common.traffic.ListenerRule;
import io.gantry.common.traffic.SharedPort;
import io.gantry.worker.balancer.TestCertificates;
import io.gantry.worker.network.WiredBalancerNode;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Balancers that share the addresses of the loopback, with real sockets. */
@Tag("not-quick")
final class ServedAddressesTest {
    private static final String V4 = "127.0.0.1";
    private static final String V6 = "::1";

    @TempDir
    Path directory;

    private final int port = TestPorts.reserve();
    private final Vertx host = Transports.inHost();
    private final ServedAddresses addresses = new ServedAddresses();
    private final Map<String, ServedBalancerNode> served = new TreeMap<>();
    private final Map<String, WiredBalancerNode> nodes = new TreeMap<>();

    @AfterEach
    void close() {
        addresses.close();
        served.values().forEach(ServedBalancerNode::close);
        host.close().await();
    }

    /** It owns ID.test, answers with its id, and admits the clients of one range. */
    private void add(
            String id, String account, int listenerPort, String admitted, BalancerConfig.Certificate... certificates)
            throws IOException {
        Protocol protocol = certificates.length == 0 ? Protocol.HTTP : Protocol.HTTPS;
        var rule = new ListenerRule(
                "default", List.of(), null, null, new ListenerRule.FixedResponse(200, "text/plain", id));
        var listener = new BalancerConfig.Listener(
                "l", protocol, listenerPort, null, List.of(), List.of(certificates), Map.of(), List.of(rule));
        var config =
                new BalancerConfig(id, BalancerConfig.Type.APPLICATION, "vpc", Map.of(), List.of(listener), List.of());
        var shared = new BalancerNode.Shared(
                account,
                List.of(id + ".test", "*." + id + ".test"),
                List.of(new SharedPort(listenerPort, protocol)),
                admitted.contains(":"));
        nodes.put(
                id,
                new WiredBalancerNode(
                        new BalancerNode(
                                id,
                                "",
                                List.of(new VpcNetwork.Rule(-1, -1, -1, admitted, null)),
                                List.of(id),
                                config,
                                shared),
                        null,
                        null));
        reconcile(Role.ALONE);
    }

    private void reconcile(Role role) throws IOException {
        addresses.prepare(new ServedAddresses.Desired(List.of(V4, V6), false, Map.of()), List.copyOf(nodes.values()));
        for (WiredBalancerNode wired : nodes.values()) {
            served.computeIfAbsent(
                            wired.node().id(),
                            _ -> new ServedBalancerNode(host, new SharedListeners(directory, 1), directory, wired))
                    .reconcile(wired, 1, role, addresses.sharing(wired.node()));
        }
        addresses.reconcile(served.values(), role);
    }

    private Socket connect(String address) throws IOException {
        var socket = new Socket(InetAddress.ofLiteral(address), port);
        socket.setSoTimeout(30_000);
        return socket;
    }

    /** Sends requests for these hosts at once, and returns each response's body, or its status unless that is 200. */
    private static List<String> get(Socket socket, String header, String... hosts) throws IOException {
        try (socket) {
            var requests = new StringBuilder();
            for (int i = 0; i < hosts.length; i++) {
                requests.append("GET / HTTP/1.1\r\n%sHost: %s\r\n%s\r\n"
                        .formatted(header, hosts[i], i == hosts.length - 1 ? "Connection: close\r\n" : ""));
            }
            socket.getOutputStream().write(requests.toString().getBytes(StandardCharsets.US_ASCII));
            return Stream.of(new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII)
                            .split("HTTP/1.1 ", -1))
                    .skip(1)
                    .map(each -> each.startsWith("200")
                            ? each.substring(each.indexOf("\r\n\r\n") + 4)
                            : each.substring(0, 3))
                    .toList();
        } catch (SocketException reset) {
            return List.of();
        }
    }

    private List<String> get(String... hosts) throws IOException {
        return get(connect(V4), "", hosts);
    }

    @Test
    void aConnectionStaysWithTheBalancerOfItsFirstHost() throws IOException {
        add("a", "1", port, "127.0.0.0/8");
        add("own", "1", TestPorts.reserve(), "127.0.0.0/8");
        add("foreign", "2", TestPorts.reserve(), "127.0.0.0/8");
        assertThat(get("any.test", "own.test", "a.test")).containsExactly("a", "a", "a");
        assertThat(get("foreign.test")).containsExactly("421");

        add("b", "2", port, "127.0.0.0/8");
        add("closed", "1", port, "192.0.2.0/24");
        assertThat(get("B.test.:80", "x.y.b.test", "any.test")).containsExactly("b", "b", "b");
        assertThat(get(connect(V4), "Cookie: " + "x".repeat(60_000) + "\r\n", "b.test", "b.test"))
                .containsExactly("b", "b");
        assertThat(get("any.test")).containsExactly("421");
        assertThat(get("closed.test")).isEmpty();
        assertThat(get("a.test", "closed.test")).containsExactly("a", "421");
    }

    @Test
    void onlyADualStackBalancerIsServedOverIpv6() throws IOException {
        add("a", "1", port, "127.0.0.0/8");
        add("b", "1", port, "::1/128");
        add("c", "1", port, "2001:db8::/32");

        assertThat(get(connect(V6), "", "a.test")).containsExactly("421");
        assertThat(get(connect(V6), "", "b.test")).containsExactly("b");
        assertThat(get(connect(V6), "", "c.test")).isEmpty();
        assertThat(get("b.test")).isEmpty();
    }

    private SSLSocket handshake(String name) throws Exception {
        var context = SSLContext.getInstance("TLS");
        context.init(null, InsecureTrustManagerFactory.INSTANCE.getTrustManagers(), null);
        var socket = (SSLSocket) context.getSocketFactory().createSocket(connect(V4), name, port, true);
        socket.startHandshake();
        return socket;
    }

    @Test
    void theServerNameChoosesCertificateAndBalancer() throws Exception {
        add("a", "1", port, "127.0.0.0/8", TestCertificates.create(directory, "EC", "a.test"));
        add("b", "2", port, "127.0.0.0/8", TestCertificates.create(directory, "RSA", "b.test"));

        SSLSocket socket = handshake("b.test");
        assertThat(socket.getSession().getPeerPrincipal().getName()).isEqualTo("CN=b.test");
        assertThat(get(socket, "", "b.test", "a.test")).containsExactly("b", "421");
        assertThat(get(handshake("a.test"), "", "a.test")).containsExactly("a");
        assertThatThrownBy(() -> handshake("any.test"))
                .isInstanceOf(SSLException.class)
                .hasMessageContaining("unrecognized_name");
    }

    @Test
    void aPortOfAnotherProgramIsReportedAndTakenOnceItIsFree() throws Exception {
        try (var _ = new ServerSocket(port, 1, InetAddress.ofLiteral(V4))) {
            add("a", "1", port, "127.0.0.0/8");
            assertThat(addresses.error(nodes.get("a").node()))
                    .contains("port " + port + " of " + V4, "Another program");
        }
        Await.PROCESSES.until("the port", () -> {
            addresses.reconcile(served.values(), Role.ALONE);
            return addresses.error(nodes.get("a").node()) == null;
        });
        assertThat(get("a.test")).containsExactly("a");
    }

    @Test
    void aPortIsNotTakenFromAProgramThatWouldShareIt() throws Exception {
        Process other = new ProcessBuilder("python3", "-c", """
                import socket, sys
                server = socket.create_server(("127.0.0.1", int(sys.argv[1])), reuse_port=True)
                print("ready", flush=True)
                for _ in range(20):
                    server.accept()[0].send(b"!")
                """, String.valueOf(port)).start();
        try {
            assertThat(other.inputReader().readLine()).isEqualTo("ready");
            add("a", "1", port, "127.0.0.0/8");
            assertThat(addresses.error(nodes.get("a").node()))
                    .contains("port " + port + " of " + V4, "Another program");
            for (int i = 0; i < 20; i++) {
                try (Socket socket = connect(V4)) {
                    assertThat(socket.getInputStream().read()).isEqualTo('!');
                }
            }
        } finally {
            other.destroyForcibly().waitFor();
        }
        Await.PROCESSES.until("the port", () -> {
            reconcile(Role.ALONE);
            return addresses.error(nodes.get("a").node()) == null;
        });
        assertThat(get("a.test")).containsExactly("a");
    }

    @Test
    void aRetiredProcessReleasesItsPortsAndKeepsItsConnections() throws IOException {
        add("a", "1", port, "127.0.0.0/8");
        Socket open = connect(V4);
        assertThat(get("a.test")).containsExactly("a");

        reconcile(Role.RETIRED);

        assertThat(get(open, "", "a.test")).containsExactly("a");
        assertThatThrownBy(() -> connect(V4)).isInstanceOf(ConnectException.class);
    }
}
