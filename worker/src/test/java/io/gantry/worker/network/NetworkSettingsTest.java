package io.gantry.worker.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.config.Settings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class NetworkSettingsTest {
    private static NetworkSettings read(Map<String, String> environment) {
        Settings settings = Settings.of(null, environment);
        return settings.build(() -> NetworkSettings.from(settings));
    }

    @Test
    void awsvpcIsDisabledUnlessItIsSet() {
        assertThat(read(Map.of()).mode()).isEqualTo(NetworkSettings.Mode.DISABLED);
        assertThat(read(Map.of(
                        "GANTRY_AWSVPC",
                        "auto",
                        "GANTRY_TUNNEL_ADDRESS",
                        "192.0.2.7",
                        "GANTRY_PUBLIC_RANGE",
                        "192.0.2.192/28")))
                .isEqualTo(new NetworkSettings(
                        NetworkSettings.Mode.AUTO, "192.0.2.7", 8703, 1500, "192.0.2.192/28", null, List.of(), null));
    }

    @ParameterizedTest
    @CsvSource({
        "AWSVPC, enforced, other workers reach this machine",
        "TUNNEL_MTU, 576, 1280",
        "TUNNEL_ADDRESS, worker1, not an IPv4 address",
        "TUNNEL_ADDRESS, 192.0.2.7/24, not an IPv4 address",
        "TUNNEL_ADDRESS, 192.0.2.256, not an IPv4 address",
        "PUBLIC_RANGE, 192.0.2.7/24, expected a network",
        "DNS_LISTENER, 0.0.0.0:53, expected one IPv4 address",
        "DNS_LISTENER, 192.0.2.7:70000, expected one IPv4 address",
        "DNS_LISTENER, 192.0.2.7, needs the setting awsvpc",
        "BALANCER_ADDRESSES, 192.0.2.7, needs the setting awsvpc",
        "BALANCER_ADDRESSES, 0.0.0.0, expected one address",
        "BALANCER_ADDRESSES, 192.0.2.7/24, expected one address",
        "BALANCER_ADDRESSES, fe80::1, expected one address",
        "BALANCER_ADDRESSES, shop.example.com, expected one address",
        "BALANCER_ADDRESSES, 192.0.2.7=2001:db8::7, both be IPv4",
        "PUBLIC_RANGE, 10.0.0.0/8, expected a network",
        "PUBLIC_RANGE, 127.0.0.0/24, used by the machine",
        "PUBLIC_RANGE, 192.0.2.0/24; flush ruleset, not an IPv4 address",
    })
    void invalidSettingsAreRejectedWithTheCause(String name, String value, String cause) {
        assertThatThrownBy(() -> read(Map.of("GANTRY_" + name, value))).hasMessageContaining(cause);
    }

    @Test
    void theResolversAreTheIpv4NameServers(@TempDir Path directory) throws Exception {
        Path file = directory.resolve("resolv.conf");
        assertThat(HostNetwork.nameServers(file)).isEmpty();
        Files.writeString(
                file,
                "# nameserver 192.0.2.1\r\nnameserver 2001:db8::1\r\nnameserver\t192.0.2.53 # é\r\nnameserver 192.0.2.9");
        assertThat(HostNetwork.nameServers(file)).containsExactly("192.0.2.53", "192.0.2.9");
    }

    @Test
    void balancerAddressesAreReadAsPeopleTypeThem() {
        assertThat(
                        NetworkSettings.balancerAddresses(
                                " 192.0.2.7 = 10.0.0.7 ,[2001:DB8:0:0:1:0:0:0], ::1,, 2001:db8:0:1:1:1:1:1, 2001:0:0:1:0:0:1:1"))
                .map(Object::toString)
                .containsExactly(
                        "192.0.2.7=10.0.0.7", "2001:db8:0:0:1::", "::1", "2001:db8:0:1:1:1:1:1", "2001::1:0:0:1:1");
    }
}
