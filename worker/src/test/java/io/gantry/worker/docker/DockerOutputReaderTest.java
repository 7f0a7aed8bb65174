package io.gantry.worker.docker;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.worker.runtime.OtherEnd.Output;
import io.gantry.worker.runtime.OutputReader;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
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
}
