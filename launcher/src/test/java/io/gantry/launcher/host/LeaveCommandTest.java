package io.gantry.launcher.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

final class LeaveCommandTest {
    @Test
    void aWorkerWithAVolumeStays(@TempDir Path root) throws IOException {
        Path data = root.resolve("var/lib/gantry/worker");
        Path volume = Files.createDirectories(data.resolve("volumes/images/vol-0123456789abcdef0.1"));
        Path config = Files.createDirectories(root.resolve("etc/gantry")).resolve("worker.yaml");
        Files.writeString(config, "engine: process\ndata-dir: " + data + '\n');

        LeaveCommand leave = CommandLine.populateCommand(new LeaveCommand(), "--root", root.toString());
        assertThatThrownBy(leave::call).hasMessageContainingAll("vol-0123456789abcdef0", "--force");
        assertThat(config).exists();
        assertThat(volume).exists();
    }
}
