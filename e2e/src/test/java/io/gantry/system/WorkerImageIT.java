package io.gantry.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("release")
final class WorkerImageIT {
    @Test
    void itHasTheProgramsForTheSystemdCgroupDriver(@TempDir Path directory) throws Exception {
        Images.make(directory);
        Process process = new ProcessBuilder(
                        "docker",
                        "run",
                        "--rm",
                        "--network",
                        "none",
                        "--entrypoint",
                        "sh",
                        Images.WORKER,
                        "-ec",
                        "busctl --version; systemctl --version")
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertThat(process.waitFor()).as(output).isZero();
        assertThat(output).startsWith("systemd ");
    }
}
