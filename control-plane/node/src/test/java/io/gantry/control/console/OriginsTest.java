package io.gantry.control.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.wire.HttpReply;
import io.gantry.common.wire.HttpRequest;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class OriginsTest {
    private static Origins of(String... hosts) {
        List<InetSocketAddress> members = IntStream.range(0, hosts.length)
                .mapToObj(i -> InetSocketAddress.createUnresolved(hosts[i], 8700 + i))
                .toList();
        return new Origins(hosts[0], () -> members, "https://ecs.example.org/");
    }

    private static HttpRequest request(String host, String origin) {
        return new HttpRequest("POST", "/", null, Map.of("host", host, "origin", origin)::get, new byte[0]);
    }

    @Test
    void nodesOfOneMachineAreReachedUnderTheBrowsersNameForIt() {
        HttpRequest request = request("localhost:8700", "http://localhost:8701");
        Origins origins = of("127.0.0.1", "127.0.0.1", "10.0.0.3");
        assertThat(origins.nodes(request)).containsExactly("http://localhost:8700", "http://localhost:8701");
        assertThat(origins.allows(request)).isTrue();
        assertThat(origins.cookieDomain(request)).isNull();
    }

    @Test
    void nodesOfOneDomainShareTheCookie() {
        Origins origins = of("n1.example.com", "n2.example.com", "n3.example.net");
        HttpRequest request = request("n1.example.com:8700", "http://n2.example.com:8701");
        assertThat(origins.cookieDomain(request)).isEqualTo("example.com");
        assertThat(origins.allows(request)).isTrue();
        assertThat(origins.allows(request("n1.example.com:8700", "http://app.example.com:8701")))
                .isFalse();
        assertThat(origins.allows(request("n1.example.com:8700", "https://ecs.example.org")))
                .isTrue();
        assertThat(of("10.0.0.1", "10.0.0.2").cookieDomain(request("10.0.0.1:8700", "")))
                .isNull();
    }

    @Test
    void aMalformedHostReachesNoHeader() {
        assertThat(of("n1").nodes(request("n1; script-src *", ""))).isEmpty();
    }

    @Test
    void aBuildWithoutTheConsoleSaysHowToAddIt() {
        HttpReply reply = new ConsoleFiles("absent/", of("n1")).get(request("n1", ""), "");
        assertThat(new String(reply.body(), StandardCharsets.UTF_8)).contains("Install Node.js");
    }
}
