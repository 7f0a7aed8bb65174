package io.gantry.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class InstallationTest {
    @TempDir Path home;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "cpu: 7\ntunnel-port: 9\n",
                "cpu: 7\r\ntunnel-port: 9",
                "cpu: 7\n# awsvpc: disabled\n'tunnel-port' : 9"
            })
    void aWorkerGetsTheNetworkSettingsThatItLacks(String before) throws Exception {
        var layout = new Layout(home);
        layout.create();
        var installation = new Installation(layout, 8700, 1, 1, Installation.EngineKind.PROCESS);
        Member worker = installation.member("w1");
        Files.writeString(layout.config(worker), before);

        installation.addMissingSettings(worker);
        installation.addMissingSettings(worker);

        assertThat(layout.config(worker))
                .content()
                .isEqualTo(
                        before.strip()
                                + "\nawsvpc: auto\ntunnel-address: 127.0.0.1\npublic-range: 127.77.1.0/24\n");
    }
}
