package io.gantry.launcher.lab.inject;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.launcher.lab.file.Fields;
import io.gantry.launcher.text.Failure;
import io.gantry.worker.network.Impairment.Effect;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.services.ecs.model.Attachment;
import software.amazon.awssdk.services.ecs.model.KeyValuePair;
import software.amazon.awssdk.services.ecs.model.Task;

class InjectedKindsTest {
    private static Fields fields(String keys) {
        return Fields.parse("x.yaml", "kind: degrade-path\n" + keys.replace("; ", "\n"));
    }

    @Test
    void aDegradedPathCombinesEffects() {
        assertThat(new DegradePath().parse(fields("peer: db; loss: 0.5%; delay: 1s; jitter: 20ms")))
                .isEqualTo(new PathFault(null, "db", new Effect(0.5, Duration.ofSeconds(1), Duration.ofMillis(20), 0)));
    }

    @ParameterizedTest
    @CsvSource({"8kbit, 8000", "1.5 Mbit/s, 1500000", "20mbps, 20000000", "10Gbit, 10000000000"})
    void bandwidthIsInBits(String text, long bits) {
        var fault = (PathFault) new DegradePath().parse(fields("peer: db; bandwidth: " + text));

        assertThat(fault.effect().bitsPerSecond()).isEqualTo(bits);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            loss: 5% | peer is missing
            peer: db; loss: 0% | needs loss, delay, jitter or bandwidth
            peer: db; delay: 5m | line 3: delay must be from
            peer: db; bandwidth: 1MB/s | line 3: bandwidth must be from 8kbit
            peer: db; bandwidth: 1000 | line 3: bandwidth must be from 8kbit
            peer: db; bandwidth: 11Gbit | line 3: bandwidth must be from 8kbit
            """)
    void invalidKeysAreNamed(String keys, String message) {
        assertThatThrownBy(() -> new DegradePath().parse(fields(keys)))
                .isInstanceOf(Failure.class)
                .hasMessageContaining(message);
    }

    private static Task task(String service, String address) {
        var detail =
                KeyValuePair.builder().name("privateIPv4Address").value(address).build();
        return Task.builder()
                .group("service:" + service)
                .attachments(Attachment.builder().details(detail).build())
                .build();
    }

    @Test
    void peersAreThePlacedTasksOfTheOtherService() {
        Task web = task("web", "10.0.0.1");
        Task sibling = task("web", "10.0.0.2");
        Task unplaced = Task.builder().group("service:db").build();

        assertThat(PathFault.peers(web, List.of(web, sibling, task("db", "10.0.0.3"), unplaced), List.of("web", "db")))
                .containsExactly("10.0.0.3");
        assertThat(PathFault.peers(web, List.of(web, sibling), List.of("web", "web")))
                .contains("10.0.0.2");
    }

    @Test
    void cgroupVersion1TakesPrecedenceOnAHybridMachine() {
        String membership = "5:pids:/ecs/t/c\n4:cpu,cpuacct:/ecs/t/c\n3:memory:/ecs/t/c\n0::/ecs/t/c\n";

        assertThat(Cgroups.parse(Path.of("/cg"), membership).directories())
                .containsExactly(Path.of("/cg/cpu,cpuacct/ecs/t/c"), Path.of("/cg/memory/ecs/t/c"));
    }

    @Test
    void theMemoryLimitMayBeThatOfTheTask(@TempDir Path root) throws IOException {
        Path container = Files.createDirectories(root.resolve("ecs/t/c"));
        Files.writeString(container.resolve("memory.max"), "max\n");
        Cgroups cgroups = Cgroups.parse(root, "0::/ecs/t/c\n");
        assertThat(cgroups.directories()).containsExactly(container);
        assertThat(cgroups.memoryLimit()).isEmpty();

        Files.writeString(root.resolve("ecs/t/memory.max"), "4096\n");
        assertThat(cgroups.memoryLimit()).hasValue(4096);
    }
}
