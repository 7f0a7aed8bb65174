package io.gantry.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

@Tag("release")
class RaftBenchIT {
    @Test
    void etcdStandsBesideWritesAndReadsOfAClient(@TempDir Path directory) throws Exception {
        Path figures = directory.resolve("figures.json");
        Path output = directory.resolve("output");
        var command = new ProcessBuilder(
                System.getProperty("gantry.script"),
                "bench",
                "raft",
                "--clients-only",
                "--runs=1",
                "--seconds=1",
                "--warm-up=2",
                "--json=" + figures);
        command.environment().put("GANTRY_HOME", directory.toString());
        command.environment().put("GANTRY_DISTRIBUTION", System.getProperty("gantry.distribution"));
        Process bench = command.redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(bench.waitFor(4, TimeUnit.MINUTES)).isTrue();
        } finally {
            bench.destroy();
        }
        System.out.println(Files.readString(output));
        assertThat(bench.exitValue()).as(Files.readString(output)).isZero();
        List<JsonNode> rates = JsonMapper.shared().readTree(figures).findParents("unit").stream()
                .filter(figure -> figure.path("unit").asString().equals("1/s"))
                .toList();
        assertThat(rates).hasSize(7).allSatisfy(figure -> {
            assertThat(figure.path("what").asString()).startsWith("client ");
            assertThat(figure.path("gantry").asDouble()).isPositive();
            assertThat(figure.path("peer").asDouble()).isPositive();
        });
    }
}
