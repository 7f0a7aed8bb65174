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
        ",, 10.1.2.3, false, true",
        ",, 127.0.0.1, false, true",
        ",, 169.254.169.254, false, false",
        ",, ::ffff:169.254.170.2, false, false",
        ",, 64:ff9b::169.254.169.254, false, false",
        ",, fe80::1, false, false",
        ",, fd00:ec2::254, false, false",
        ",, 0.0.0.0, false, false",
        ",, 10.1.2.3, true, false",
        "10.0.0.0/8,, 10.1.2.3, true, false",
        "*.example.com,, 169.254.169.254, false, false",
        "169.254.1.1:443,, 169.254.1.1, false, true",
        "169.254.1.1:80,, 169.254.1.1, false, false",
        ", 10.0.0.0/9, 10.127.255.255, false, false",
        ", 10.0.0.0/9, 10.128.0.0, false, true",
        ", [FD00::]/8, fd12::1, false, false",
        ", *.Example.com, 10.1.2.3, false, false",
        ", *.ample.com, 10.1.2.3, false, true",
        ", *, 10.1.2.3, false, false",
        "hook.example.com, *, 10.1.2.3, false, true"
    })
    void thePolicyDecides(String allow, String deny, String address, boolean controlPlane, boolean allowed) {
        String denial =
                policy(allow, deny).denial("Hook.example.com.", InetAddress.ofLiteral(address), 443, controlPlane);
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
                var client = new OutboundClient(
                        policy(null, null),
                        () -> List.of(InetSocketAddress.createUnresolved("127.0.0.1", mock.getLocalPort())))) {
            for (String host : List.of("127.0.0.1", "localhost", "2130706433", "[::ffff:127.0.0.1]")) {
                URI target = URI.create("http://" + host + ':' + mock.getLocalPort());
                assertThatThrownBy(() -> client.post(target, Map.of(), "", LONG).join())
                        .matches(OutboundRejectedException::caused)
                        .hasMessageContaining("a port of the control plane");
            }
        }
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
                var client = new OutboundClient(policy, List::of, () -> Set.of("a", "b"))) {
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
                var client = new OutboundClient(policy(null, null), List::of)) {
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
