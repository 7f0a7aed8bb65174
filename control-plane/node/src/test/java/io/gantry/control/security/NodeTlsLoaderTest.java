package io.gantry.control.security;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class NodeTlsLoaderTest {
    @Test
    void hostsAreThePeerAddressTheUrlsAndTheLoopback() {
        assertThat(NodeTlsLoader.hosts(
                        "10.0.0.1", "https://my_lb.example/", "http://[fd00::1]:7000", "http://10.0.0.1:7000"))
                .containsExactly("10.0.0.1", "my_lb.example", "fd00::1", "localhost", "127.0.0.1", "::1");
    }
}
