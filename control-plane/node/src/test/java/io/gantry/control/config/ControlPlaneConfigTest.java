package io.gantry.control.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.config.Settings;
import io.gantry.common.config.SettingsException;
import io.gantry.control.kernel.state.Policy;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ControlPlaneConfigTest {
    private static ControlPlaneConfig config(Map<String, String> environment) {
        var all = new HashMap<>(environment);
        all.put("GANTRY_DATA_DIR", "data");
        return ControlPlaneConfig.from(Settings.of(null, all));
    }

    @ParameterizedTest
    @CsvSource({"1s,,1000,75", "200ms,,200,40", "5s,500ms,5000,500"})
    void theHeartbeatFitsTheElectionTimeout(
            String timeout, String heartbeat, long timeoutMillis, long heartbeatMillis) {
        var settings = new HashMap<>(Map.of("GANTRY_ELECTION_TIMEOUT", timeout));
        if (heartbeat != null) {
            settings.put("GANTRY_HEARTBEAT_INTERVAL", heartbeat);
        }
        assertThat(config(settings).raftTiming().election()).hasMillis(timeoutMillis);
        assertThat(config(settings).raftTiming().heartbeat()).hasMillis(heartbeatMillis);
    }

    @ParameterizedTest
    @CsvSource({
        "GANTRY_ELECTION_TIMEOUT,99ms,must be from 100ms to 1m",
        "GANTRY_ELECTION_TIMEOUT,61s,must be from 100ms to 1m",
        "GANTRY_HEARTBEAT_INTERVAL,0,must be from 10ms to 200ms",
        "GANTRY_HEARTBEAT_INTERVAL,201ms,must be from 10ms to 200ms"
    })
    void electionSettingsOutOfRangeAreRejected(String name, String value, String message) {
        assertThatThrownBy(() -> config(Map.of(name, value))).hasMessageContaining(name + ' ' + message);
    }

    @Test
    void stoppedTasksAreKeptForAnHourUnlessToldOtherwise() {
        assertThat(config(Map.of()).policy()).isEqualTo(Policy.DEFAULT.withSelectiveFencing(true));
    }

    @ParameterizedTest
    @CsvSource({"1h,1", "90m,1.5", "14d,336", "30d,720"})
    void theyMayBeKeptForWeeks(String told, double hours) {
        ControlPlaneConfig config = config(Map.of("GANTRY_STOPPED_TASK_RETENTION", told));
        assertThat(config.policy().stoppedTaskRetentionMillis())
                .isEqualTo((long) (hours * Duration.ofHours(1).toMillis()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"59m", "31d", "0s"})
    void aRetentionOutOfRangeIsRefusedByName(String told) {
        assertThatThrownBy(() -> config(Map.of("GANTRY_STOPPED_TASK_RETENTION", told)))
                .isInstanceOf(SettingsException.class)
                .hasMessageContaining("GANTRY_STOPPED_TASK_RETENTION must be from 1h to 30d");
    }
}
