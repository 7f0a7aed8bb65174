package io.gantry.control.kernel.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.model.TaskId;
import io.gantry.control.kernel.raft.codec.DeduplicationTable;
import io.gantry.control.kernel.raft.codec.LogCodec;
import io.gantry.control.kernel.raft.snapshot.SnapshotFile;
import io.gantry.control.kernel.raft.snapshot.SnapshotTables;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Outcome;
import io.gantry.control.kernel.state.State;
import io.gantry.control.kernel.state.Transitions;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.Task;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SnapshotFileTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void statesComeBackAsTheyWere(long seed) throws IOException {
        State state = stateAfter(seed, 3_000);
        assertThat(ClusterState.of(state).tasks().size()).isPositive();
        assertThat(ClusterState.of(state).tasksByService().size()).isPositive();
        assertThat(ClusterState.of(state).tokens().size()).isPositive();
        assertThat(ClusterState.of(state).deadlines().size()).isPositive();

        Path file = directory.resolve("snapshot");
        SnapshotFile.write(file, 3, 77, state, DeduplicationTable.NONE);
        SnapshotFile.Loaded loaded = SnapshotFile.read(file);

        assertThat(loaded.term()).isEqualTo(3);
        assertThat(loaded.index()).isEqualTo(77);
        assertThat(Tables.of(loaded.state())).isEqualTo(Tables.of(state));
        assertThat(loaded.state().realm()).isEqualTo(state.realm());
    }

    /** One has the commands as they were made, the other as the log and its snapshots give them. */
    @ParameterizedTest
    @ValueSource(longs = {11, 12, 14})
    void aReplicaThatBeganAnewNowAndThenAgreesWithOneThatDidNot(long seed) throws IOException {
        var random = new RandomCommands(seed);
        State steady = State.EMPTY;
        State restarted = State.EMPTY;
        boolean pinned = false;
        boolean gpus = false;
        for (int i = 1; i <= 12_000; i++) {
            Command command = random.next(steady);
            var batch = ByteBuffer.wrap(LogCodec.batch(List.of(LogCodec.encode(command))));
            Command read = LogCodec.decodeBatch(batch).getFirst();
            long now = 1_000_000L + i * 100L;
            Outcome one = Transitions.apply(steady, command, now);
            Outcome other = Transitions.apply(restarted, read, now);
            assertThat(other.reply()).isEqualTo(one.reply());
            steady = one.state();
            restarted = other.state();
            pinned |= ClusterState.of(steady).services().values().anyMatch(SnapshotFileTest::isPinned);
            gpus |= ClusterState.of(steady)
                    .tasks()
                    .values()
                    .anyMatch(task -> !task.gpus().isEmpty());
            if (i % 1_000 == 0) {
                Path file = directory.resolve("snapshot" + i);
                SnapshotFile.write(file, 1, i, restarted, DeduplicationTable.NONE);
                restarted = SnapshotFile.read(file).state();
                assertThat(Tables.of(restarted)).isEqualTo(Tables.of(steady));
            }
        }
        assertThat(pinned).as("pinned images").isTrue();
        assertThat(gpus).as("tasks with GPUs").isTrue();
    }

    private static boolean isPinned(Service service) {
        return service.deployments().stream()
                .anyMatch(each -> !each.imageDigests().isEmpty());
    }

    @Test
    void aStateThatIsLargeEnoughForSeveralThreadsComesBack() throws IOException {
        State small = stateAfter(1, 3_000);
        Task sample = ClusterState.of(small).tasks().values().findFirst().orElseThrow();
        var tables = new SnapshotTables();
        var tasks = new ArrayList<Task>();
        for (int i = 1; i <= 12_000; i++) {
            tasks.add(new Task(new TaskId(1, i), sample.origin(), sample.tags(), sample.progress(), i));
            tables.add("tasks", tasks.getLast());
        }
        State state = tables.state(SnapshotFile.Header.of(1, 1, small, DeduplicationTable.NONE));
        Path file = directory.resolve("snapshot");
        SnapshotFile.write(file, 1, 1, state, DeduplicationTable.NONE);
        assertThat(Files.size(file)).isGreaterThan(4 << 20);
        ClusterState read = ClusterState.of(SnapshotFile.read(file).state());
        assertThat(read.tasks().values().toList()).isEqualTo(tasks);
        assertThat(read.tasksOn(sample.worker()).toList()).isEqualTo(tasks);
        assertThat(read.tasksByCluster().size()).isEqualTo(tasks.size());
    }

    @Test
    void equalStatesMakeEqualFiles() throws IOException {
        State state = stateAfter(9, 500);
        Path one = directory.resolve("one");
        Path two = directory.resolve("two");
        SnapshotFile.write(one, 1, 1, state, DeduplicationTable.NONE);
        SnapshotFile.write(two, 1, 1, SnapshotFile.read(one).state(), DeduplicationTable.NONE);
        assertThat(two).hasSameBinaryContentAs(one);
    }

    @Test
    void anEmptyStateComesBack() throws IOException {
        Path file = directory.resolve("snapshot");
        SnapshotFile.write(file, 0, 0, State.EMPTY, DeduplicationTable.NONE);
        assertThat(Tables.of(SnapshotFile.read(file).state())).isEqualTo(Tables.of(State.EMPTY));
    }

    @Test
    void damageIsNoticedWhereverItIs() throws IOException {
        Path file = directory.resolve("snapshot");
        SnapshotFile.write(file, 1, 1, stateAfter(1, 300), DeduplicationTable.NONE);
        byte[] good = Files.readAllBytes(file);
        for (int at = 12; at < good.length - 12; at += 97) {
            byte[] bad = good.clone();
            bad[at] ^= 0x10;
            Files.write(file, bad);
            assertThatThrownBy(() -> SnapshotFile.read(file))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("damaged");
        }
    }

    @Test
    void filesCutShortAreNoticed() throws IOException {
        Path file = directory.resolve("snapshot");
        SnapshotFile.write(file, 1, 1, stateAfter(1, 300), DeduplicationTable.NONE);
        byte[] good = Files.readAllBytes(file);
        for (int length = 0; length < good.length; length += 211) {
            Files.write(file, Arrays.copyOf(good, length));
            assertThatThrownBy(() -> SnapshotFile.read(file))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("cut short");
        }
    }

    @Test
    void newerFormatsAreRefusedByNumber() throws IOException {
        Path file = directory.resolve("snapshot");
        SnapshotFile.write(file, 1, 1, State.EMPTY, DeduplicationTable.NONE);
        byte[] bytes = Files.readAllBytes(file);
        bytes[11] = 99;
        Files.write(file, bytes);
        assertThatThrownBy(() -> SnapshotFile.read(file))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("format 99, written by a newer release");
    }

    private static State stateAfter(long seed, int commands) {
        var random = new RandomCommands(seed);
        State state = State.EMPTY;
        for (int i = 0; i < commands; i++) {
            state = Transitions.apply(state, random.next(state), 1_000_000L + i * 100L)
                    .state();
        }
        return state;
    }
}
