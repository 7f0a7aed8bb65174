package io.gantry.worker.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.worker.runtime.OutputReader;
import io.gantry.worker.runtime.StreamPeer.Output;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SparseOutputTest {
    @Test
    void trimmingKeepsOffsetsAndTheLatestBytes(@TempDir Path path) throws Exception {
        var directory = new ProcessDirectory(path);
        Path file = Files.writeString(path.resolve("out"), "a".repeat(8_192) + "b".repeat(4_096));

        SparseOutput.of(directory, Output.STDOUT).trim(4_096);

        assertThat(Files.readString(file)).isEqualTo("\0".repeat(8_192) + "b".repeat(4_096));
        try (var reader = new ProcessOutputReader(directory, Map.of(), () -> false)) {
            OutputReader.Chunk chunk = reader.poll(Duration.ZERO);
            assertThat(chunk.bytes())
                    .isEqualTo("\n[gantry] dropped 8192 bytes of output: the worker's log files were full\n"
                            + "b".repeat(4_096));
            assertThat(chunk.end().mark()).isEqualTo(12_288);
        }
    }
}
