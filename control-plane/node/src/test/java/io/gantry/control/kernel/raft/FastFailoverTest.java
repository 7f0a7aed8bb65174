package io.gantry.control.kernel.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.time.Await;
import io.gantry.control.kernel.log.LogTiming;
import io.gantry.control.kernel.raft.RaftConfig.Limits;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.raftlog.RaftLogBase;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

@Execution(ExecutionMode.CONCURRENT)
@Tag("not-quick")
class FastFailoverTest {
    private static final Duration LONG_SILENCE = Duration.ofSeconds(60);

    @TempDir
    private Path directory;

    private static RaftConfig patient(RaftConfig config) {
        var timing = new LogTiming(
                LONG_SILENCE, config.timing().heartbeat(), config.timing().submit());
        return new RaftConfig(
                config.id(),
                config.peers(),
                config.bindHost(),
                config.dataDirectory(),
                timing,
                config.limits(),
                config.clock());
    }

    @Test
    void nobodyWaitsForALeaderThatHasEnded() throws Exception {
        try (var nodes = new Nodes(directory, 3, Limits.USUAL)) {
            nodes.start(1);
            nodes.start(2, patient(nodes.config(2)));
            nodes.start(3, patient(nodes.config(3)));
            assertThat(nodes.leader()).isEqualTo(1);
            Await.THREADS.until(
                    "the others know it",
                    () -> nodes.running().stream()
                            .allMatch(n -> n.role().leader().equals("n1")));
            nodes.crash(1);
            assertThat(nodes.leader()).isNotEqualTo(1);
        }
    }

    @Test
    void aFollowerTellsTheOthersForAsLongAsItsLeaderIsSilent() throws Exception {
        try (var nodes = Nodes.started(directory, 3, Limits.USUAL)) {
            RaftNode leader = nodes.node(nodes.leader());
            Group follower = nodes.node(nodes.follower()).group();
            MembershipTest.write(leader, "before");
            // With the other follower gone, no election can end the state that is awaited.
            nodes.numbers().stream()
                    .filter(n -> !nodes.node(n).equals(leader)
                            && !nodes.node(n).group().equals(follower))
                    .forEach(nodes::crash);
            var machine = (ReplicaStateMachine) follower.division().getStateMachine();
            Await.THREADS.until(
                    "it follows",
                    () -> follower.leader() != null && !machine.standing().deserted());
            try (var _ = ((RaftLogBase) leader.group().division().getRaftLog()).writeLock()) {
                Await.THREADS.until("it finds out", () -> machine.standing().deserted());
            }
            Await.THREADS.until(
                    "it hears a leader again", () -> !machine.standing().deserted());
        }
    }

    @Test
    void aNodeAloneDeposesNobody() {
        assertThat(heir("1 2 3", "2:5.9!", "3:5.9")).isNull();
        assertThat(heir("1 2 3", "2:5.9!")).isNull();
        assertThat(heir("1 2 3 4 5", "2:5.9!", "3:5.9!", "4:5.9")).isNull();
    }

    @Test
    void whoeverHasMostOfTheLogSucceeds() {
        assertThat(heir("1 2 3", "2:5.8!", "3:5.9!")).isEqualTo("3");
        assertThat(heir("1 2 3", "2:6.1!", "3:5.9!")).isEqualTo("2");
        assertThat(heir("1 2 3 4 5", "2:5.7!", "3:5.9", "4:5.8!", "5:5.1!")).isEqualTo("4");
    }

    @Test
    void ofEqualsOnlyOneStands() {
        assertThat(heir("1 2 3", "2:5.9!", "3:5.9!")).isEqualTo("2");
    }

    /** Answers are {@code id:term.index}, with a mark from those who found the port deserted. */
    private static @Nullable String heir(String members, String... answers) {
        var standings = new HashMap<RaftPeerId, PeerStatus>();
        for (String answer : answers) {
            String[] parts = answer.split("[:.!]", -1);
            standings.put(
                    RaftPeerId.valueOf(parts[0]),
                    new PeerStatus(
                            "FOLLOWER",
                            6,
                            0,
                            0,
                            Long.parseLong(parts[1]),
                            Long.parseLong(parts[2]),
                            -1,
                            List.of(),
                            false,
                            answer.endsWith("!")));
        }
        RaftPeerId heir = FastFailover.heir(members(members), Map.copyOf(standings));
        return heir == null ? null : heir.toString();
    }

    private static RaftMembers members(String ids) {
        return new RaftMembers(
                3,
                Stream.of(ids.split(" "))
                        .map(id -> RaftPeer.newBuilder()
                                .setId(id)
                                .setAddress("a:1")
                                .build())
                        .toList(),
                List.of());
    }
}
