package io.gantry.launcher.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.worker.WorkerConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LeftoversTest {
    @Test
    void tasksAreFoundThroughALinkedDataDirectory(@TempDir Path root) throws IOException {
        Path output =
                Files.createDirectories(root.resolve("disk/processes/task")).resolve("out");
        Path link = Files.createSymbolicLink(root.resolve("data"), root.resolve("disk"));
        Map<String, String> settings = Map.of(
                "GANTRY_DATA_DIR",
                link.toString(),
                "GANTRY_ENDPOINTS",
                "http://127.0.0.1:1",
                "GANTRY_ENGINE",
                "process",
                "GANTRY_ACCESS_KEY_ID",
                "AK",
                "GANTRY_SECRET_ACCESS_KEY",
                "secret");
        Process task = new ProcessBuilder("sleep", "60")
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(Leftovers.of(WorkerConfig.from(settings::get)).running()).isEqualTo(1);
        } finally {
            task.destroy();
        }
    }
}
