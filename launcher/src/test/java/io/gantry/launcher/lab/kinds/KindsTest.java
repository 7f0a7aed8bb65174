package io.gantry.launcher.lab.kinds;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.launcher.lab.file.Fields;
import io.gantry.launcher.text.Failure;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.json.JsonMapper;

class KindsTest {
    private static PathFault degrade(String keys) {
        return PathFault.degradation(Fields.parse("x.yaml", "kind: degrade-path\n" + keys.replace("; ", "\n")));
    }

    @Test
    void aDegradedPathCombinesEffects() {
        assertThat(degrade("peer: db; loss: 0.0005%; delay: 1s; jitter: 20ms").parameters())
                .isEqualTo(Map.of(
                        "lossPercent",
                        "0.00050",
                        "delayMilliseconds",
                        "1000",
                        "jitterMilliseconds",
                        "20",
                        "bitsPerSecond",
                        "0"));
    }

    @ParameterizedTest
    @CsvSource({"8kbit, 8000", "1.5 Mbit/s, 1500000", "20mbps, 20000000", "10Gbit, 10000000000"})
    void bandwidthIsInBits(String text, String bits) {
        assertThat(degrade("peer: db; bandwidth: " + text).parameters()).containsEntry("bitsPerSecond", bits);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        loss: 5% | peer is missing
        peer: db; loss: 0% | needs loss, delay, jitter or bandwidth
        peer: db; delay: 5m | line 3: delay must be from
        peer: db; bandwidth: 1MB/s | line 3: bandwidth must be from 8kbit
        peer: db; bandwidth: 1000 | line 3: bandwidth must be from 8kbit
        peer: db; bandwidth: 11Gbit | line 3: bandwidth must be from 8kbit
        """)
    void invalidKeysAreNamed(String keys, String message) {
        assertThatThrownBy(() -> degrade(keys)).isInstanceOf(Failure.class).hasMessageContaining(message);
    }

    @Test
    void aTemplateLastsAsLongAsItsLongestChain() {
        String actions = """
            {"last": {"parameters": {"duration": "PT5S"}, "startAfter": ["stop", "short"]},
             "stop": {"startAfter": ["long"]},
             "long": {"parameters": {"duration": "PT1M"}},
             "short": {"parameters": {"duration": "PT10S"}}}
            """;
        assertThat(FisTemplate.duration(JsonMapper.shared().readTree(actions))).isEqualTo(Duration.ofSeconds(65));
    }
}
