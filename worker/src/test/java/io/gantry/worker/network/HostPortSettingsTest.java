package io.gantry.worker.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.config.Settings;
import io.gantry.common.model.IpRange;
import java.net.URI;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HostPortSettingsTest {
    private static List<IpRange> read(String text) {
        Settings settings = Settings.of(null, text == null ? Map.of() : Map.of("GANTRY_HOST_PORT_RANGES", text));
        return settings.build(() -> HostPortSettings.ranges(settings));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                                   |          | false | filtered
            10.0.0.0/8, 2001:db8::5 |          | true  | filtered
                                   | nftables | false | unavailable
            10.0.0.0/8             | root     | true  | unavailable
                                   | root     | true  | loopback
            127.0.0.0/8            | nftables | false | loopback
            0.0.0.0/0              | root     | false | open
            """)
    void withoutAFilterPortsAreOpenOnlyIfTheOperatorSaysSo(String ranges, String lacks, boolean trial, String mode) {
        Map<String, String> attributes =
                HostPortSettings.of(read(ranges), lacks, trial).attributes(URI.create("http://127.0.0.1:8700"));
        assertThat(attributes).containsEntry("gantry.network.host-ports", mode);
        assertThat(attributes.get("gantry.lacks.host-port-filter"))
                .isEqualTo(mode.equals("unavailable") ? lacks : null);
    }

    @Test
    void aMalformedRangeIsNamed() {
        assertThatThrownBy(() -> read("10.0.0.0/8, office")).hasMessageContaining("'office'");
    }
}
