package io.gantry.common.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.time.VirtualTime;
import java.net.URI;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SigV4SignerTest {
    private final VirtualTime time = new VirtualTime();

    private Map<String, String> sign(URI uri, Map<String, String> headers) {
        return SigV4Signer.sign(
                "GET", uri, headers, new byte[0], "AKID", "secret", null, "eu-west-1", "ecs", time.now());
    }

    private void assertVerifies(URI uri, Map<String, String> signature, Map<String, String> received) {
        Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        headers.putAll(signature);
        headers.putAll(received);
        var request = new HttpRequest("GET", uri.getRawPath(), uri.getRawQuery(), headers::get, new byte[0]);
        assertThat(new SigV4((_, _) -> "secret", time).verify(request).accessKey())
                .isEqualTo("AKID");
    }

    @ParameterizedTest
    @CsvSource({
        "ws://node:80/ws?a=b%3Dc&d=e=f&g=&h, node",
        "wss://node:443/ws, node",
        "wss://node:80/ws?a=b+c%2B, node:80",
        "http://[::1]:8080/, [::1]:8080"
    })
    void theHostComesFromTheUri(URI uri, String host) {
        Map<String, String> added = sign(uri, Map.of("Accept", "*/*"));
        assertThat(added).containsOnlyKeys("Authorization", "X-Amz-Date", "X-Amz-Content-Sha256");
        assertVerifies(uri, added, Map.of("Host", host, "Accept", "*/*"));
    }

    @Test
    void aGivenHostIsSigned() {
        URI uri = URI.create("http://node:80/");
        Map<String, String> headers = Map.of("Host", "node:80");
        assertVerifies(uri, sign(uri, headers), headers);
    }

    @Test
    void aProxyMayAppendToForwardedFor() {
        URI uri = URI.create("http://node/");
        assertVerifies(
                uri,
                sign(uri, Map.of("X-Forwarded-For", "10.0.0.1")),
                Map.of("Host", "node", "X-Forwarded-For", "10.0.0.1, 10.0.0.2"));
    }
}
