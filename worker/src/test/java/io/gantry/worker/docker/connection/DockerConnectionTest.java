package io.gantry.worker.docker.connection;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.dockerjava.core.DefaultDockerClientConfig;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DockerConnectionTest {
    @TempDir
    Path directory;

    private String locate() {
        List<Path> sockets = ContainerEngineDetector.sockets(Map.of("XDG_RUNTIME_DIR", directory.toString())).stream()
                .filter(socket -> socket.startsWith(directory))
                .toList();
        var builder = new DefaultDockerClientConfig.Builder().withDockerConfig(directory.toString());
        return DockerConnection.locate(builder, sockets).getDockerHost().toString();
    }

    private Path write(String name, String content) throws IOException {
        Path file = directory.resolve(name);
        Files.createDirectories(file.getParent());
        return Files.writeString(file, content);
    }

    @Test
    void theCurrentContextComesBeforeAnySocket() throws Exception {
        write("podman/podman.sock", "");
        write("config.json", "{\"currentContext\":\"rootless\"}");
        String hash = HexFormat.of()
                .formatHex(MessageDigest.getInstance("SHA-256").digest("rootless".getBytes(StandardCharsets.UTF_8)));
        write(
                "contexts/meta/" + hash + "/meta.json",
                "{\"Name\":\"rootless\",\"Endpoints\":{\"docker\":{\"Host\":\"unix:///elsewhere/docker.sock\"}}}");

        assertThat(locate()).isEqualTo("unix:///elsewhere/docker.sock");
    }

    @Test
    void rootlessDockerIsFoundWithoutAContext() throws IOException {
        Path podman = write("podman/podman.sock", "");
        assertThat(locate()).isEqualTo("unix://" + podman);

        Path docker = write("docker.sock", "");
        assertThat(locate()).isEqualTo("unix://" + docker);
    }
}
