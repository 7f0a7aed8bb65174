package io.gantry.worker.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.time.Await;
import io.gantry.worker.linux.DiskSpace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class StressTest {
    private static final long GIB = 1L << 30;

    @TempDir
    Path root;

    @Test
    void theMemoryLimitIsTheLowestOfTheContainerAndItsTask() throws IOException {
        Path container = Files.createDirectories(root.resolve("task/web"));
        Files.writeString(container.resolve("memory.max"), "max\n");
        Cgroups cgroups = Cgroups.parse(root, "0::/task/web\n");
        assertThat(cgroups.memoryLimit()).isEmpty();
        Files.writeString(root.resolve("task/memory.max"), "536870912\n");
        assertThat(cgroups.memoryLimit()).hasValue(536_870_912);
    }

    @Test
    void version1HasAHierarchyForEachControllerAndNoRootCounts() throws IOException {
        assertThat(Cgroups.parse(root, "5:pids:/a\n4:cpu,cpuacct:/a\n3:blkio:/\n2:memory:/a\n0::/a\n")
                        .directories())
                .containsExactly(root.resolve("cpu,cpuacct/a"), root.resolve("memory/a"));
        assertThatThrownBy(() -> Cgroups.parse(root, "0::/\n")).hasMessageContaining("no cgroup of its own");
    }

    @Test
    void aDiskLoadRespectsTheTasksLimitAndTheDisksReserve() throws IOException {
        var disk = new DiskSpace(100 * GIB, 12 * GIB, 0, 0);
        // Half of 8 GiB, for two workers, in blocks of 64 KiB.
        assertThat(StressLoad.io(disk, Long.MAX_VALUE, 2, 50).script()).contains(" part=32768 ");
        // 95 % of 1 GiB, in whole chunks of 8 MiB.
        assertThat(StressLoad.io(disk, GIB, 1, 100).script()).contains(" part=15488 ");
        assertThatThrownBy(() -> StressLoad.io(new DiskSpace(100 * GIB, 3 * GIB, 0, 0), GIB, 1, 80))
                .hasMessageContaining("no disk space");
    }

    @Test
    void aStressorEndsWithItsContainerItsLifetimeOrAStop() throws Exception {
        var stressor = new Stressor(root.resolve("pid"));
        var cgroups = new Cgroups(List.of(root));
        StressLoad load = StressLoad.cpu(1, 5);
        long self = ProcessHandle.current().pid();

        stressor.start(load, self, cgroups, Duration.ofMinutes(5));
        long busy =
                Long.parseLong(Files.readString(root.resolve("cgroup.procs")).strip());
        assertThat(stressor.loads(self)).isTrue();
        stressor.stop();
        Await.PROCESSES.until("the stop", () -> isGone(busy));

        stressor.start(load, self, cgroups, Duration.ofSeconds(3));
        Await.PROCESSES.until("the deadline", () -> !stressor.loads(self));

        Process container = new ProcessBuilder("sleep", "300").start();
        stressor.start(load, container.pid(), cgroups, Duration.ofMinutes(5));
        container.destroyForcibly();
        Await.PROCESSES.until("the container's end", () -> !stressor.loads(container.pid()));
    }

    @Test
    void aLoadThatCannotJoinTheCgroupsDoesNotRun() {
        var stressor = new Stressor(root.resolve("pid"));
        long self = ProcessHandle.current().pid();
        assertThatThrownBy(() -> stressor.start(
                        StressLoad.cpu(1, 100),
                        self,
                        new Cgroups(List.of(root.resolve("gone"))),
                        Duration.ofMinutes(5)))
                .hasMessageContaining("gone/cgroup.procs");
        Await.PROCESSES.until("its end", () -> !stressor.loads(self));
    }

    /** A zombie has no command line. */
    private static boolean isGone(long pid) {
        try {
            return Files.readAllBytes(Path.of("/proc/" + pid + "/cmdline")).length == 0;
        } catch (IOException reaped) {
            return true;
        }
    }
}
