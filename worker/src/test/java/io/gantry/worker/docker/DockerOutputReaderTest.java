package io.gantry.worker.docker;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.acs.AcsContainer;
import io.gantry.worker.runtime.OtherEnd.Output;
import io.gantry.worker.runtime.OutputReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("docker")
final class DockerOutputReaderTest {
    @RegisterExtension private final Engine engine = new Engine();

    @Test
    @Timeout(60)
    @Tag("not-podman")
    void aRotationOfTheLogFileLosesAndDoublesNothing() throws InterruptedException {
        String id =
                engine.start(
                                Engine.shell(
                                                "web",
                                                "for i in $(seq 0 9); do seq $((i * 2000 + 1)) $((i * 2000 + 2000)); sleep 0.2; done")
                                        .dockerConfig(
                                                Engine.hostConfig(
                                                        """
                {"LogConfig":{"Type":"json-file","Config":{"max-size":"1m","max-file":"2"}}}"""))
                                        .build())
                        .runtimeId();
        var text = new StringBuilder();
        Map<Output, OutputReader.Position> positions = new HashMap<>();
        // As in the shipper, a second pass follows the container's exit.
        int passes = 0;
        while (passes < 2) {
            try (OutputReader reader = engine.runtime().streams().output(id, positions)) {
                while (!reader.ended()) {
                    OutputReader.Chunk chunk = reader.poll(Duration.ofSeconds(1));
                    if (chunk != null) {
                        text.append(chunk.bytes());
                        positions.put(chunk.output(), chunk.end());
                    }
                }
                passes++;
            } catch (IOException reconnect) {
                assertThat(reconnect).hasMessageContaining("the engine");
            }
        }
        assertThat(text.toString().lines().map(Integer::valueOf).toList())
                .isEqualTo(IntStream.rangeClosed(1, 20_000).boxed().toList());
    }

    @Test
    @Timeout(60)
    @Tag("not-podman")
    void theLinesBeforeAndAfterATornRecordAreRead() throws Exception {
        // The engine records this exit code for the containers that a power cut has ended.
        AcsContainer container = Engine.shell("web", "seq 3; exit 255").build();
        String id = engine.start(container).runtimeId();
        engine.exited(container);
        Path file = Path.of(engine.inspect(id).getLogPath());
        List<String> lines = Files.readAllLines(file);
        Files.writeString(file, lines.get(0) + "\n{\"log\":\"2\0\0\0" + lines.get(2) + "\n\0\0");

        var text = new StringBuilder();
        try (OutputReader reader = engine.runtime().streams().output(id, Map.of())) {
            while (!reader.ended()) {
                OutputReader.Chunk chunk = reader.poll(Duration.ofSeconds(1));
                text.append(chunk == null ? "" : chunk.bytes());
            }
        }
        assertThat(text).hasToString("1\n3\n");
    }
}
