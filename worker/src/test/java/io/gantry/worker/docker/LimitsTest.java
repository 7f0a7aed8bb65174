package io.gantry.worker.docker;

import static io.gantry.worker.docker.ContainerEngineFixture.hostConfig;
import static io.gantry.worker.docker.ContainerEngineFixture.shell;
import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.acs.AcsContainer;
import io.gantry.common.acs.AcsContainer.DockerConfig;
import io.gantry.common.acs.AcsTask;
import io.gantry.common.acs.AcsVolume;
import io.gantry.worker.core.AgentAction;
import io.gantry.worker.core.AgentEvent;
import io.gantry.worker.core.FoundContainer.Exit;
import io.gantry.worker.docker.connection.ContainerEngineKind;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks resource limits by reading them inside the container. */
@Tag("docker")
final class LimitsTest {
    private static final long MIB = 1L << 20;
    private static final DockerConfig RESERVATION = hostConfig("{\"MemoryReservation\":" + 32 * MIB + "}");
    private static final String MEMORY_LIMIT =
            "cat /sys/fs/cgroup/memory.max /sys/fs/cgroup/memory/memory.limit_in_bytes 2>/dev/null";

    /** With the limits of the cgroups above it. */
    private static final String REAL_MEMORY_LIMIT =
            "grep hierarchical_memory_limit /sys/fs/cgroup/memory/memory.stat 2>/dev/null";

    @RegisterExtension
    private final ContainerEngineFixture engine = new ContainerEngineFixture();

    @Test
    void memoryAndProcessorSharesAreWhatWasAskedFor() throws Exception {
        String text = engine.output(shell(
                        "web",
                        MEMORY_LIMIT
                                + "; cat /sys/fs/cgroup/cpu/cpu.shares"
                                + " /sys/fs/cgroup/cpu.weight"
                                + " /sys/fs/cgroup/memory.low 2>/dev/null; true")
                .limits(512, 64)
                .dockerConfig(RESERVATION)
                .build());

        // Version 2 has weights instead of shares. Newer kernels take reservations only there.
        boolean unified = Files.exists(Path.of("/sys/fs/cgroup/cgroup.controllers"));
        List<String> rest = unified ? List.of("20", Long.toString(32 * MIB)) : List.of("512");
        assertThat(text.lines()).first().isEqualTo(Long.toString(64 * MIB));
        assertThat(text.lines().skip(1)).isEqualTo(rest);
    }

    @Test
    void aReservationOfMemoryReachesTheEngine() throws Exception {
        AcsContainer container =
                shell("web", "true").limits(0, 64).dockerConfig(RESERVATION).build();

        String id = engine.start(container).runtimeId();

        assertThat(engine.inspect(id).getHostConfig().getMemoryReservation()).isEqualTo(32 * MIB);
    }

    @Test
    void aContainerWithoutMemoryGetsThatOfItsTask() throws Exception {
        AcsContainer container = shell("web", MEMORY_LIMIT + "; true").build();
        AcsTask task = engine.task(container).limits(null, 48).build();

        assertThat(engine.output(task, container).strip()).isEqualTo(Long.toString(48 * MIB));
    }

    @Test
    void theTasksOwnMemoryHoldsForAllItsContainersTogether() throws Exception {
        AcsContainer container = shell("web", REAL_MEMORY_LIMIT + "; cat /proc/self/cgroup")
                .limits(0, 512)
                .build();
        AcsTask task = engine.task(container).limits(0.25, 32).build();
        String text = engine.output(task, container);

        assertThat(text)
                .contains("/ecs/" + engine.key(container).taskId() + "/")
                .contains("hierarchical_memory_limit " + 32 * MIB);
    }

    @Test
    void theTasksOwnProcessorTimeSlowsItsContainersDown() throws Exception {
        String spin = "end=$(($(date +%s) + 2)); while [ $(date +%s) -lt $end ]; do :; done;"
                + " cat /proc/self/stat | cut -d' ' -f14-17;"
                + " cat /sys/fs/cgroup/cpuacct/cpuacct.usage";
        AcsContainer container = shell("web", spin).build();
        AcsTask task = engine.task(container).limits(0.1, 64).build();
        List<String> lines = engine.output(task, container).lines().toList();

        // At least a second has passed, at a tenth of a processor: nanoseconds.
        assertThat(Long.parseLong(lines.getLast())).isBetween(1_000_000L, 500_000_000L);
    }

    @Test
    void whatTheContainersOfATaskUseTogetherIsLimited() throws Exception {
        AcsContainer greedy = shell("web", "dd if=/dev/zero of=/dev/null bs=100M count=1")
                .limits(0, 256)
                .build();
        AcsTask task = engine.task(greedy).limits(null, 32).build();
        engine.start(task, greedy);

        Exit exit = engine.exited(greedy).exit();
        assertThat(exit.code()).isEqualTo(137);
        assertThat(exit.reason()).isEqualTo(DockerFacts.OUT_OF_MEMORY);
    }

    @Test
    void theCgroupOfATaskGoesWithItsLastContainer() throws Exception {
        AcsContainer container = shell("web", "true").build();
        AcsTask task = engine.task(container).limits(0.25, 32).build();
        engine.output(task, container);
        var cgroup = Path.of("/sys/fs/cgroup/memory/ecs", engine.key(container).taskId());
        assertThat(cgroup).isDirectory();
        engine.runtime().release(new AgentAction.Release(task));

        ContainerEngineFixture.until("the cgroup is gone", () -> !Files.exists(cgroup));
        assertThat(Path.of("/sys/fs/cgroup/pids/ecs", engine.key(container).taskId()))
                .doesNotExist();
    }

    @Test
    void aKilledChildIsNamedOutOfMemoryToo() throws Exception {
        AcsContainer container = shell("web", "dd if=/dev/zero of=/dev/null bs=200M count=1; exit $?")
                .limits(0, 8)
                .build();
        engine.start(container);

        Exit exit = engine.exited(container).exit();
        assertThat(exit.code()).isEqualTo(137);
        assertThat(exit.reason()).isEqualTo(DockerFacts.OUT_OF_MEMORY);
    }

    @Test
    void swapAndUlimitsAndSharedMemoryAreSet() throws Exception {
        String text = engine.output(shell(
                        "web",
                        "ulimit -Sn; ulimit -Hn; ulimit -c;"
                                + " df -k /dev/shm | tail -1 | awk '{print $2}';"
                                + " cat /sys/fs/cgroup/memory/memory.swappiness")
                .limits(0, 64)
                .dockerConfig(hostConfig("{\"Ulimits\":[{\"Name\":\"nofile\",\"Soft\":100,"
                        + "\"Hard\":200},{\"Name\":\"core\","
                        + "\"Soft\":0,\"Hard\":0}],\"ShmSize\":"
                        + 3 * MIB
                        + ",\"MemorySwap\":"
                        + 80 * MIB
                        + ",\"MemorySwappiness\":7}"))
                .build());

        assertThat(text.lines()).containsExactly("100", "200", "0", "3072", "7");
    }

    @Test
    void aFargateTaskHasBoundedProcessesAndNoSwap() throws Exception {
        AcsContainer container = shell("web", "cat /sys/fs/cgroup/pids/pids.max; ulimit -Sn; ulimit -Hn")
                .build();
        AcsTask task =
                engine.task(container).launchType("FARGATE").limits(0.25, 512).build();
        String id = engine.start(task, container).runtimeId();
        engine.exited(container);

        // A host may deny even root more than its hard limit.
        Process host = new ProcessBuilder("sh", "-c", "ulimit -n 65535; ulimit -Hn").start();
        String files = host.inputReader().readLine();
        assertThat(engine.log(id).lines()).containsExactly("2048", files, files);
        assertThat(Path.of("/sys/fs/cgroup/pids/ecs", engine.key(container).taskId(), "pids.max"))
                .hasContent("2048");
        assertThat(engine.inspect(id).getHostConfig().getMemorySwap()).isIn(512 * MIB, -1L);
    }

    @ParameterizedTest
    @ValueSource(strings = {"{}", "{\"LogConfig\":{\"Type\":\"awslogs\"}}"})
    void theLogOfAFargateTaskIsBounded(String logging) throws Exception {
        AcsContainer container = shell("web", "yes $(printf %08000d 0) | head -n 40000")
                .dockerConfig(hostConfig(logging))
                .build();
        AcsTask task = engine.task(container).launchType("FARGATE").build();
        String id = engine.start(task, container).runtimeId();
        assertThat(engine.exited(container).exit().code()).isZero();

        File log = engine.logFile(id).toFile();
        File[] files = log.getParentFile().listFiles((_, name) -> name.startsWith(log.getName()));
        assertThat(Stream.of(files).mapToLong(File::length).sum()).isBetween(1L, 256 * MIB);
    }

    @Test
    void theOpenFilesOfAFargateDefinitionWin() throws Exception {
        AcsContainer container = shell("web", "ulimit -Sn; ulimit -Hn")
                .dockerConfig(hostConfig("{\"Ulimits\":[{\"Name\":\"nofile\",\"Soft\":100,\"Hard\":200}]}"))
                .build();
        AcsTask task =
                engine.task(container).launchType("FARGATE").limits(0.25, 512).build();

        assertThat(engine.output(task, container).lines()).containsExactly("100", "200");
    }

    @Test
    void layersVolumesAndDeletedFilesCountAsEphemeralStorage() throws Exception {
        AcsContainer container = shell(
                        "web",
                        "exec 3>/gone 4>/sparse; truncate -s 1G /sparse; rm /gone /sparse; fill() { head -c 3145728 /dev/zero; }; fill >&3; fill >/tmp/layer; fill >/data/volume; sleep 60")
                .mountPoints(List.of(new AcsContainer.MountPoint("scratch", "/data", false)))
                .build();
        AcsTask task = engine.task(container)
                .volumes(List.of(AcsVolume.scratch("scratch")))
                .ephemeralStorageMib(8)
                .build();
        String id = engine.start(task, container).runtimeId();
        engine.restart();

        assertThat(engine.next(AgentEvent.LimitExceeded.class).reason())
                .isEqualTo("EphemeralStorageError: the task uses 9 MiB of ephemeral storage, and its limit is 8 MiB");
        ContainerEngineFixture.until("the container is killed", () -> !engine.runs(id));
        Path file = Path.of(engine.inspect(id).getMounts().getFirst().getSource(), "volume");
        assertThat(file).exists();
        if (ContainerEngineKind.of(engine.client()) != ContainerEngineKind.DOCKER_CONTAINERD) {
            assertThat(Path.of(DockerStorage.writableLayer(engine.inspect(id)), "tmp/layer"))
                    .exists();
        }
        engine.runtime().release(new AgentAction.Release(task));
        ContainerEngineFixture.until("the space is free", () -> !Files.exists(file));
        engine.runtime().remove(new AgentAction.RemoveTask(task, List.of(id)));
        ContainerEngineFixture.until("the volume is removed", () -> !Files.exists(file.getParent()));
    }
}
