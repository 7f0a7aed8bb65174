package io.gantry.launcher.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.config.Settings;
import io.gantry.launcher.client.Credentials;
import io.gantry.launcher.text.Failure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class InstallationTest {
    @TempDir
    Path home;

    private Installation installation;
    private Path worker;
    private Path node;

    @BeforeEach
    void describe() {
        var layout = new Layout(home);
        layout.create();
        installation = new Installation(layout, 8700, 1, 1, Installation.ContainerEngineKind.PROCESS);
        worker = home.resolve("conf/w1.yaml");
        node = home.resolve("conf/n1.yaml");
    }

    private static String edit(Path file, String from, String to) throws IOException {
        assertThat(file).content().contains(from);
        Files.writeString(file, Files.readString(file).replace(from, to));
        return Files.readString(file);
    }

    private static String value(Path file, String name) {
        return Settings.of(file, Map.of()).text(name, "unset");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "cpu: 7\ntunnel-port: 9\n",
                "cpu: 7\r\ntunnel-port: 9",
                "cpu: 7\n# awsvpc: disabled\n'tunnel-port' : 9",
                "cpu: 7\nawsvpc:\ntunnel:\n  port: 9"
            })
    void aFileOfAnEarlierReleaseGetsTheSettingsThatItLacks(String before) throws IOException {
        Files.writeString(worker, before);
        installation.save();
        installation.save();
        assertThat(value(worker, "CPU")).isEqualTo("7");
        assertThat(value(worker, "TUNNEL_PORT")).isEqualTo("9");
        assertThat(value(worker, "AWSVPC")).isEqualTo("auto");
        assertThat(value(worker, "PUBLIC_RANGE")).isEqualTo("127.77.1.0/24");
    }

    @Test
    void changedAddedAndRemovedSettingsStay() throws IOException {
        installation.save();
        edit(worker, "cluster: default", "cluster: mine # why\nstop-timeout: 5s");
        String edited = edit(worker, "image-pull-behavior: prefer-local\n", "");
        installation.save();
        assertThat(worker).hasContent(edited);
    }

    @Test
    void aChangeOfMembersReachesEditedFiles() throws IOException {
        installation.save();
        edit(node, "node-id: n1", "node-id: n1\n# mine\nauth: none");
        edit(worker, "127.0.0.1:8700", "localhost:8700");
        Files.setPosixFilePermissions(node, PosixFilePermissions.fromString("rw-------"));
        installation.with("n2").save();
        assertThat(value(node, "AUTH")).isEqualTo("none");
        assertThat(value(node, "PEERS")).isEqualTo("unset");
        assertThat(value(node, "JOIN")).isEqualTo("127.0.0.1:8720");
        assertThat(node).content().contains("# mine");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(node)))
                .isEqualTo("rw-------");
        assertThat(value(worker, "ENDPOINTS")).isEqualTo("http://127.0.0.1:8700,http://127.0.0.1:8720");
        assertThat(worker).content().contains("#   - http://localhost:8700");
    }

    @ParameterizedTest
    @ValueSource(strings = {"cpu: [7\n", "{cpu: 7}\n"})
    void aFileThatCannotBeUpdatedIsNamedAndKept(String content) throws IOException {
        Files.writeString(worker, content);
        assertThatThrownBy(installation::save).isInstanceOf(Failure.class).hasMessageContaining("w1.yaml");
        assertThat(worker).hasContent(content);
    }

    @Test
    void theRegionIsInLowerCase() throws IOException {
        installation.save();
        edit(home.resolve("installation.yaml"), installation.region(), "EU-WEST-1");
        assertThat(Installation.open(installation.layout()).region()).isEqualTo("eu-west-1");
    }

    @Test
    void commandsUseTheDefaultProfile() throws IOException {
        Path file = Files.writeString(
                home.resolve("key"),
                "[default]\naws_access_key_id=A\naws_secret_access_key=a\n[work]\naws_access_key_id=B\naws_secret_access_key=b\n");
        assertThat(Credentials.read(file)).isEqualTo(new Credentials("A", "a"));
    }
}
