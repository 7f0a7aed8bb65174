package io.gantry.launcher.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.launcher.sample.SampleImage;
import io.gantry.launcher.text.Failure;
import io.gantry.worker.docker.connection.DockerConnection;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.UUID;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("docker")
final class ImageCheckTest {
    private static final String LABEL = "io.gantry.test";
    private final String name = "gantry.invalid/test:" + UUID.randomUUID();

    private static InputStream context(String shell) throws IOException {
        var bytes = new ByteArrayOutputStream();
        try (var tar = new TarArchiveOutputStream(bytes)) {
            for (var file : Map.of("Dockerfile", "FROM " + SampleImage.NAME + "\nCOPY bash /bin/\n", "bash", shell)
                    .entrySet()) {
                var entry = new TarArchiveEntry(file.getKey());
                entry.setSize(file.getValue().length());
                entry.setMode(0755);
                tar.putArchiveEntry(entry);
                tar.write(file.getValue().getBytes(StandardCharsets.US_ASCII));
                tar.closeArchiveEntry();
            }
        }
        return new ByteArrayInputStream(bytes.toByteArray());
    }

    @Test
    void anImageThatDoesNotRunDoesNotReplaceOneThatDoes() throws Exception {
        String shell = "#!/bin/busybox sh\nexec /bin/busybox sh \"$@\"\n";
        try (ContainerEngine engine = ContainerEngine.open();
                var client = DockerConnection.open()) {
            assertThat(SampleImage.build(engine)).isTrue();
            engine.buildAndCheck(name, LABEL, "good", context(shell), "exit 0");
            try {
                assertThatThrownBy(() -> engine.buildAndCheck(name, LABEL, "bad", context(shell), "no-such-program"))
                        .isInstanceOf(Failure.class)
                        .hasMessageContaining("no-such-program: not found");
                assertThatThrownBy(() -> engine.buildAndCheck(name, LABEL, "bad", context("#!/missing\n"), "exit 0"))
                        .hasMessageContaining("does not work");
                assertThat(engine.hasImage(name, LABEL, "good")).isTrue();
            } finally {
                client.removeImageCmd(name).exec();
            }
        }
    }
}
