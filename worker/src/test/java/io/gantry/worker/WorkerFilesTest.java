package io.gantry.worker;

import static java.nio.charset.StandardCharsets.UTF_16;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.config.Settings;
import io.gantry.common.model.HostPort;
import io.gantry.worker.session.AccessKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A worker's settings and credentials as people write them. */
final class WorkerFilesTest {
    @TempDir
    private Path directory;

    private WorkerConfig config(String line) throws IOException {
        return WorkerConfig.from(Settings.of(
                Files.writeString(directory.resolve("a.yaml"), "data-dir: /data\n" + line),
                Map.of("HOME", "/home/me")));
    }

    @Test
    void letterCaseAndSpacingDoNotMatter() throws IOException {
        WorkerConfig config = config(
                "region: EU-WEST-1\ncapacity-type: SPOT\nattributes: rack = r1\nreserved-ports: 53/UDP\nendpoints: HTTP://host:1\n");
        assertThat(config.region()).isEqualTo("eu-west-1");
        assertThat(config.attributes())
                .isEqualTo(Map.of("ecs.availability-zone", "eu-west-1a", "gantry.capacity-type", "spot", "rack", "r1"));
        assertThat(config.reservedPorts()).containsExactly(HostPort.parse("53/udp"));
        assertThat(config.endpoints().getFirst()).hasToString("http://host:1");
        assertThat(config("capacity-type: ON_DEMAND").attributes()).containsValue("on-demand");
    }

    @Test
    void memoryMayHaveAUnit() throws IOException {
        assertThat(config("memory: 512Mi").resources().memoryMib()).isEqualTo(512);
        assertThat(config("memory: 2 GiB\nreserved-memory: 1m").resources().memoryMib())
                .isEqualTo(2_048);
        assertThatThrownBy(() -> config("memory: 512k")).hasMessageStartingWith("memory");
    }

    @Test
    void aTildeInAListOfDirectoriesIsTheHomeDirectory() throws IOException {
        assertThat(config("environment-files-dir: [~/env]").lookups().environmentFiles())
                .containsExactly(Path.of("/home/me/env"));
    }

    @Test
    void loginsMustBeAJsonObject() {
        assertThatThrownBy(() -> config("engine-auth-data: '[{\"username\": \"a\"}]'"))
                .hasMessageContaining("JSON object");
    }

    @Test
    void theKeyIsThatOfTheDefaultProfileAlone() throws IOException {
        String text =
                "[work]\naws_access_key_id=B\naws_secret_access_key=b\naws_session_token=t\n[default]\naws_access_key_id=A\naws_secret_access_key=a\n";
        Path file = Files.writeString(directory.resolve("credentials"), text);
        assertThat(new CredentialsFile(file).get()).isEqualTo(new AccessKey("A", "a", null));
        Files.writeString(file, text, UTF_16);
        assertThat(new CredentialsFile(file).get()).isEqualTo(new AccessKey("A", "a", null));
    }
}
