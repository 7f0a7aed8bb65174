package io.gantry.control.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The policy is tested as a pure function; the client only calls a socket of this test. */
class OutboundTest {
    private static final Duration LONG = Duration.ofSeconds(30);

    private static OutboundPolicy policy(String allow, String deny) {
        return new OutboundPolicy(rules(allow), rules(deny), 1024, 1);
    }

    private static List<AddressRule> rules(String rule) {
        return rule == null ? List.of() : List.of(AddressRule.parse(rule));
    }

    @ParameterizedTest
    @CsvSource({
        ",, 10.1.2.3, OTHER, true",
        ",, 127.0.0.1, MACHINE, false",
        ",, 10.1.2.3, MACHINE, false",
        "*,, 10.1.2.3, MACHINE, false",
        "*.example.com,, 127.0.0.1, MACHINE, false",
        "hook.example.com,, 127.0.0.1, MACHINE, true",
        "10.0.0.0/8,, 10.1.2.3, MACHINE, true",
        ",, 169.254.169.254, OTHER, false",
        ",, ::ffff:169.254.170.2, OTHER, false",
        ",, 64:ff9b::169.254.169.254, OTHER, false",
        ",, fe80::1, OTHER, false",
        ",, fd00:ec2::254, OTHER, false",
        ",, 0.0.0.0, OTHER, false",
        ",, 10.1.2.3, NODE_PORT, false",
        "10.0.0.0/8,, 10.1.2.3, NODE_PORT, false",
        "*.example.com,, 169.254.169.254, OTHER, false",
        "169.254.1.1:443,, 169.254.1.1, OTHER, true",
        "169.254.1.1:80,, 169.254.1.1, OTHER, false",
        ", 10.0.0.0/9, 10.127.255.255, OTHER, false",
        ", 10.0.0.0/9, 10.128.0.0, OTHER, true",
        ", [FD00::]/8, fd12::1, OTHER, false",
        ", *.Example.com, 10.1.2.3, OTHER, false",
        ", *.ample.com, 10.1.2.3, OTHER, true",
        ", *, 10.1.2.3, OTHER, false",
        "hook.example.com, *, 10.1.2.3, OTHER, true"
    })
    void thePolicyDecides(String allow, String deny, String address, Destination destination, boolean allowed) {
        String denial = policy(allow, deny)
                .denial("Hook.example.com.", InetAddress.ofLiteral(address), 443, destination, false);
        assertThat(denial == null).isEqualTo(allowed);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "10.0/8", "10.0.0.0/33", "300.0.0.1", "http://a", "a/8", "a:70000", "fd00::/8"})
    void aMalformedEntryIsRejected(String entry) {
        assertThatThrownBy(() -> AddressRule.parse(entry)).isInstanceOf(IllegalArgumentException.class);
    }

    private static ServerSocket mock() throws IOException {
        var mock = new ServerSocket(0, 5, InetAddress.ofLiteral("127.0.0.1"));
        mock.setSoTimeout(20_000);
        return mock;
    }

    private static URI url(ServerSocket mock) {
        return URI.create("http://127.0.0.1:" + mock.getLocalPort());
    }

    @Test
    void aNodesPortIsDeniedUnderAnyName() throws IOException {
        try (var mock = mock();
                var client = new OutboundClient(policy(null, null), new OutboundClient.Installation() {
                    @Override
                    public OwnAddresses addresses() {
                        return new OwnAddresses(
                                List.of(InetSocketAddress.createUnresolved("127.0.0.1", mock.getLocalPort())),
                                Set.of(),
                                Set.of());
                    }
                })) {
            for (String host : List.of("127.0.0.1", "localhost", "2130706433", "[::ffff:127.0.0.1]")) {
                URI target = URI.create("http://" + host + ':' + mock.getLocalPort());
                assertThatThrownBy(() -> client.post(target, Map.of(), "", LONG).join())
                        .matches(OutboundRejectedException::caused)
                        .hasMessageContaining("a port of the control plane");
            }
        }
    }

    @Test
    void theLoopbackIsDeniedUnlessTheOperatorChoseTheUrl() throws IOException {
        var ofUsers = new OutboundClient.Installation() {
            @Override
            public boolean isOfOperator(String account, URI target) {
                return false;
            }
        };
        try (var mock = mock();
                var client = new OutboundClient(policy(null, null), ofUsers)) {
            for (String host : List.of("127.0.0.1", "LOCALHOST", "2130706433", "[::ffff:127.0.0.1]")) {
                URI target = URI.create("http://" + host + ':' + mock.getLocalPort());
                assertThat(client.needsOperator(target)).as(host).isTrue();
                assertThatThrownBy(() -> client.post(target, Map.of(), "", LONG).join())
                        .hasMessageContaining("is on a machine of this installation");
            }
        }
    }

    @Test
    void anAllowedPortOfTheLoopbackNeedsNoOperator() {
        try (var client = new OutboundClient(policy("127.0.0.1:9000", null), OutboundClient.Installation.NONE)) {
            assertThat(client.needsOperator(URI.create("http://localhost:9000/a")))
                    .isFalse();
            assertThat(client.needsOperator(URI.create("http://localhost:9001/a")))
                    .isTrue();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "203.0.113.1, 8700, NODE_PORT",
        "203.0.113.1, 22, MACHINE",
        "203.0.113.2, 443, MACHINE",
        "203.0.113.3, 443, OTHER",
        "203.0.113.3, 22, MACHINE",
        "203.0.113.4, 22, OTHER",
        "127.9.9.9, 80, MACHINE"
    })
    void onlyTheWebPortsOfBalancersAreOpenAmongOwnAddresses(String address, int port, Destination expected)
            throws IOException {
        var own = new OwnAddresses(
                List.of(InetSocketAddress.createUnresolved("203.0.113.1", 8700)),
                Set.of(InetAddress.ofLiteral("203.0.113.2"), InetAddress.ofLiteral("203.0.113.3")),
                Set.of(InetAddress.ofLiteral("203.0.113.3")));
        assertThat(own.destinationOf(InetAddress.ofLiteral(address), port)).isEqualTo(expected);
    }

    private static void respond(Socket call, String response) throws IOException {
        call.setSoTimeout(20_000);
        assertThat(call.getInputStream().readNBytes(7))
                .asString(StandardCharsets.US_ASCII)
                .isEqualTo("POST / ");
        call.getOutputStream().write(response.getBytes(StandardCharsets.US_ASCII));
    }

    @Test
    void anAccountLeavesCallsForAnother() throws IOException {
        var policy = new OutboundPolicy(List.of(), List.of(), 1024, 2);
        try (var slow = mock();
                var fast = mock();
                var client = new OutboundClient(policy, new OutboundClient.Installation() {
                    @Override
                    public Set<String> accounts() {
                        return Set.of("a", "b");
                    }
                })) {
            var _ = client.forAccount("a").post(url(slow), Map.of(), "", LONG);
            assertThatThrownBy(() -> client.forAccount("a")
                            .post(url(slow), Map.of(), "", LONG)
                            .join())
                    .hasMessageContaining("share of outbound-max-calls");
            var other = client.forAccount("b").post(url(fast), Map.of(), "", LONG);
            try (Socket call = fast.accept()) {
                respond(call, "HTTP/1.1 200 OK\r\ncontent-length: 0\r\n\r\n");
                assertThat(other.join().status()).isEqualTo(200);
            }
        }
    }

    @Test
    void aRedirectIsNotFollowedAndAnUnfinishedResponseTimesOut() throws IOException {
        try (var mock = mock();
                var client = new OutboundClient(policy(null, null), OutboundClient.Installation.NONE)) {
            var redirected = client.post(url(mock), Map.of(), "", LONG);
            try (Socket call = mock.accept()) {
                assertThatThrownBy(
                                () -> client.post(url(mock), Map.of(), "", LONG).join())
                        .hasMessageContaining("outbound-max-calls");
                respond(call, "HTTP/1.1 303 See Other\r\nlocation: /next\r\ncontent-length: 0\r\n\r\n");
                assertThat(redirected.join().status()).isEqualTo(303);
            }
            var slow = client.post(url(mock), Map.of(), "", Duration.ofSeconds(1));
            try (Socket call = mock.accept()) {
                respond(call, "HTTP/1.1 200 OK\r\ncontent-length: 9\r\n\r\n{");
                assertThatThrownBy(slow::join).hasCauseInstanceOf(TimeoutException.class);
                // Returns only once the client has closed the connection.
                assertThat(call.getInputStream().readAllBytes()).isNotEmpty();
            }
        }
    }
}
