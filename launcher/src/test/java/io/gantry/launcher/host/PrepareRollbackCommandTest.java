package io.gantry.launcher.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.disk.DirectoryLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

final class PrepareRollbackCommandTest {
    @Test
    void itRemovesTheDataPlanesStateOnceTheWorkerHasStopped(@TempDir Path data) throws Exception {
        Path config = Files.writeString(data.resolve("worker.yaml"), "engine: process\ndata-dir: " + data + '\n');
        List<Path> state = Stream.of(
                        "networks.json",
                        "data-plane/current",
                        "data-plane/desired.json",
                        "data-plane/desired.log",
                        "data-plane/alternate/desired.json",
                        "data-plane/alternate/desired.log",
                        "data-plane/alternate/status.json")
                .map(data::resolve)
                .toList();
        for (Path file : state) {
            Files.createDirectories(file.getParent());
            Files.writeString(file, "{}");
        }
        var command = CommandLine.populateCommand(new PrepareRollbackCommand(), "--config", config.toString());
        assertThatThrownBy(command::call).hasMessageContaining("No worker has run");

        Path journal = Files.createDirectory(data.resolve("journal"));
        Path task = Files.writeString(journal.resolve("task.json"), "{}");
        try (var _ = DirectoryLock.take(journal, "worker")) {
            assertThatThrownBy(command::call).hasMessageContaining("still runs");
            assertThat(state).allMatch(Files::exists);
        }
        assertThat(command.call()).isZero();
        assertThat(state).noneMatch(Files::exists);
        assertThat(task).exists();
    }
}
