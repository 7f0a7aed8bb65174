package io.gantry.control.kernel.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.disk.DiskException;
import io.gantry.common.time.Await;
import io.gantry.control.kernel.raft.RaftConfig.Limits;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ecs.core.state.ClusterState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Each node has a small disk of its own, which really is full at times. */
@EnabledIfSystemProperty(
        named = "user.name",
        matches = "root",
        disabledReason = "only root can mount a small file system")
@Execution(ExecutionMode.CONCURRENT)
@Tag("not-quick")
class FullDiskTest {
    private static final int MIB = 1 << 20;
    private static final int DISK_MIB = 24;

    /** Without a watch, so that the disk is really hit; files are small, so that it is hit soon. */
    private static final Limits UNWATCHED =
            new Limits(50_000, 64 << 20, 1_000, 1 << 19, 20_000, 5_000, 1 << 16).withFreeBytes(0);

    private static final Limits WATCHED = UNWATCHED.withFreeBytes(8 * MIB);

    @TempDir
    Path directory;

    @Test
    void whatWasAcknowledgedIsKeptWhenAFollowersDiskIsFull() throws Exception {
        try (var disks = new Disks();
                var nodes = disks.nodes(UNWATCHED)) {
            var load = new Load(nodes, 4);
            for (int round = 0; round < 2; round++) {
                load.await(50);
                int full = nodes.follower();
                int leader = nodes.leader();
                disks.of(full).fill();
                assertFull(nodes.node(full), disks.directory(full));
                nodes.crash(full);
                load.await(100);

                // What only the full one and the leader had would be lost with the leader.
                nodes.crash(leader);
                disks.of(full).free();
                nodes.start(full);
                load.await(50);
                nodes.start(leader);
            }
            load.stop();
            assertKept(nodes, load);
        }
    }

    @Test
    void leadershipMovesAndNothingIsLostWhenTheLeadersDiskIsFull() throws Exception {
        try (var disks = new Disks();
                var nodes = disks.nodes(UNWATCHED)) {
            var load = new Load(nodes, 4);
            for (int round = 0; round < 2; round++) {
                load.await(50);
                int full = nodes.leader();
                disks.of(full).fill();
                assertFull(nodes.node(full), disks.directory(full));
                nodes.crash(full);
                load.await(100);
                disks.of(full).free();
                nodes.start(full);
            }
            load.stop();
            assertKept(nodes, load);
            nodes.crashAll();
            nodes.startAll();
            nodes.leader();
            assertKept(nodes, load);
        }
    }

    @Test
    void aLeaderHandsOverAndANodeStopsBeforeTheDiskIsFull() throws Exception {
        try (var disks = new Disks();
                var nodes = disks.nodes(WATCHED)) {
            int first = nodes.leader();
            disks.of(first).leave(6 * MIB);
            Await.THREADS.until("seen", () -> nodes.node(first).freeBytes() < 7 * MIB);
            Await.THREADS.until("handed over", () -> !nodes.node(first).role().leading());
            int next = nodes.leader();
            assertThat(next).isNotEqualTo(first);
            assertThat(nodes.node(first).failure()).isNotDone();

            disks.of(first).leave(MIB);
            assertThat(nodes.node(first).failure().get(10, TimeUnit.SECONDS))
                    .isInstanceOf(DiskException.class)
                    .hasMessageContaining("min-free-space");
            nodes.crash(first);
            MembershipTest.write(nodes.node(next), "served");
            assertThatThrownBy(() -> nodes.start(first)).hasMessageContaining("make room and start again");
            disks.of(first).free();
            RaftNode back = nodes.start(first);
            back.catchUp().get(10, TimeUnit.SECONDS);
            assertThat(ClusterState.of(back.state()).clusters().get("served")).isNotNull();
        }
    }

    @Test
    void aVoteThatAFullDiskLeftEmptyIsNotTakenForDamage() throws Exception {
        try (var disks = new Disks();
                var nodes = disks.nodes(UNWATCHED)) {
            int full = nodes.follower();
            Path place = disks.directory(full);
            disks.of(full).fill();
            Files.write(LogCheckTest.group(place).resolve("current/raft-meta"), new byte[0]);
            assertFull(nodes.node(full), place);
        }
    }

    @Test
    void aNodeThatCannotStoreTheNewMembersNamesItsDisk() throws Exception {
        try (var disks = new Disks();
                var nodes = disks.nodes(UNWATCHED)) {
            int leader = nodes.leader();
            int full = nodes.follower();
            nodes.node(full).catchUp().get(10, TimeUnit.SECONDS);
            disks.of(full).fill();
            // The entry still fits into the log's preallocated file.
            assertThat(nodes.node(leader).membership().remove("n" + (6 - leader - full)))
                    .isNull();
            assertFull(nodes.node(full), disks.directory(full));

            nodes.crash(full);
            disks.of(full).free();
            nodes.start(full);
            MembershipTest.write(nodes.node(nodes.leader()), "served");
        }
    }

    private static void assertFull(RaftNode node, Path place) throws Exception {
        assertThat(node.failure().get(20, TimeUnit.SECONDS))
                .isInstanceOf(DiskException.class)
                .hasMessageContaining(place + " is full; make room");
    }

    private static void assertKept(Nodes nodes, Load load) {
        for (RaftNode node : nodes.running()) {
            // One that was away may have much to catch up with; until then it refuses to answer.
            Await.atMost(Duration.ofSeconds(30))
                    .everyMillis(2)
                    .until(
                            "up to date",
                            () -> node.catchUp()
                                    .handle((_, refusal) -> refusal == null)
                                    .join());
            State state = node.state();
            assertThat(load.acknowledged)
                    .allSatisfy(
                            name -> assertThat(ClusterState.of(state).families().get(name))
                                    .isNotNull());
        }
    }

    /** One for each node of three. */
    private final class Disks implements AutoCloseable {
        private final List<TinyDisk> disks = new ArrayList<>();

        Disks() throws Exception {
            for (int number = 1; number <= 3; number++) {
                disks.add(TinyDisk.at(directory(number), DISK_MIB));
            }
        }

        Nodes nodes(Limits limits) throws Exception {
            var nodes = Nodes.started(directory, 3, limits);
            nodes.leader();
            nodes.node(1).submit(RandomCommands.found()).get(5, TimeUnit.SECONDS);
            return nodes;
        }

        Path directory(int number) {
            return directory.resolve("n" + number);
        }

        TinyDisk of(int number) {
            return disks.get(number - 1);
        }

        @Override
        public void close() throws IOException {
            for (TinyDisk disk : disks) {
                disk.close();
            }
        }
    }
}
