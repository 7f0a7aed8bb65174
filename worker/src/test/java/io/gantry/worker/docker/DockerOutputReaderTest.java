package io.gantry.worker.docker;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.acs.AcsContainer;
import io.gantry.worker.docker.output.TornLocalLogs;
import io.gantry.worker.runtime.ContainerStreams.LogsRequest;
import io.gantry.worker.runtime.FakeStreamPeer;
import io.gantry.worker.runtime.OutputReader;
import io.gantry.worker.runtime.StreamPeer.Output;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("docker")
final class DockerOutputReaderTest {
    @RegisterExtension
    private final ContainerEngineFixture engine = new ContainerEngineFixture();

    @ParameterizedTest
    @ValueSource(strings = {"json-file", "local"})
    @Timeout(60)
    @Tag("not-podman")
    void aRotationOfTheLogFileLosesAndDoublesNothing(String driver) throws InterruptedException {
        String id = engine.start(ContainerEngineFixture.shell(
                                "web",
                                "for i in $(seq 0 9); do seq $((i * 2000 + 1)) $((i * 2000 + 2000)); sleep 0.2; done")
                        .dockerConfig(ContainerEngineFixture.hostConfig(
                                """
                {"LogConfig":{"Type":"%s","Config":{"max-size":"%s","max-file":"2","compress":"false"}}}""".formatted(driver, driver.equals("local") ? "400k" : "1m")))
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
        AcsContainer container =
                ContainerEngineFixture.shell("web", "seq 3; exit 255").build();
        String id = engine.start(container).runtimeId();
        engine.exited(container);
        Path file = Path.of(engine.inspect(id).getLogPath());
        List<String> lines = Files.readAllLines(file);
        Files.writeString(file, lines.get(0) + "\n{\"log\":\"2\0\0\0" + lines.get(2) + "\n\0\0");

        assertThat(read(id)).isEqualTo("1\n3\n");
    }

    private String read(String id) throws Exception {
        var text = new StringBuilder();
        try (OutputReader reader = engine.runtime().streams().output(id, Map.of())) {
            while (!reader.ended()) {
                OutputReader.Chunk chunk = reader.poll(Duration.ofSeconds(1));
                text.append(chunk == null ? "" : chunk.bytes());
            }
        }
        return text.toString();
    }

    private String runWithAwsLogs(String script) throws Exception {
        AcsContainer container = ContainerEngineFixture.shell("web", script)
                .dockerConfig(ContainerEngineFixture.hostConfig("{\"LogConfig\":{\"Type\":\"awslogs\"}}"))
                .build();
        String id = engine.start(container).runtimeId();
        engine.exited(container);
        return id;
    }

    @Test
    @Timeout(60)
    @Tag("not-podman")
    void aBinaryRecordThatIsCutAnywhereCostsNoOther() throws Exception {
        String id = runWithAwsLogs("seq 3; exit 255");
        Path file = engine.logFile(id);
        String log = Files.readString(file, StandardCharsets.ISO_8859_1);
        int size = log.length() / 3;
        for (int kept = 1; kept < size; kept++) {
            String damage = log.substring(size, size + kept) + "\0".repeat(kept % 3 * 5);
            Files.writeString(
                    file,
                    log.substring(0, size) + damage + log.substring(2 * size) + damage,
                    StandardCharsets.ISO_8859_1);

            assertThat(read(id)).as("cut after %d bytes", kept).isEqualTo("1\n3\n");
            assertThat(TornLocalLogs.repair(file, false)).isZero();
            var last = new FakeStreamPeer();
            engine.runtime().streams().logs(id, new LogsRequest(false, 1, null, false), last);
            assertThat(last.stdout()).isEqualTo("3\n");
        }
    }

    @Test
    @Timeout(60)
    @Tag("not-podman")
    void longLinesKeepTheirCharactersAndTheirEnds() throws Exception {
        String id = runWithAwsLogs("printf '€%.0s' $(seq 20000); printf '\\n%016384d\\nlast\\n' 0");
        String expected = "€".repeat(20_000) + '\n' + "0".repeat(16_384) + "\nlast\n";

        assertThat(read(id).getBytes(StandardCharsets.ISO_8859_1))
                .asString(StandardCharsets.UTF_8)
                .isEqualTo(expected);
        var plain = new FakeStreamPeer();
        engine.runtime().streams().logs(id, new LogsRequest(true, null, null, false), plain);
        assertThat(plain.stdout()).isEqualTo(expected);
        var stamped = new FakeStreamPeer();
        engine.runtime().streams().logs(id, new LogsRequest(false, 100, 1L, true), stamped);
        assertThat(stamped.stdout().replaceAll("(?m)^\\S{29}Z ", "@")).isEqualTo(expected.replaceAll("(?m)^", "@"));
    }
}
