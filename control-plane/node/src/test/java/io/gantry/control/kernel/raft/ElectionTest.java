package io.gantry.control.kernel.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.time.Await;
import io.gantry.control.kernel.log.LogTiming;
import io.gantry.control.kernel.raft.RaftConfig.Limits;
import io.gantry.control.services.ecs.core.state.ClusterState;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.FutureTask;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.server.raftlog.RaftLogBase;
import org.apache.ratis.util.AutoCloseableLock;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.apache.ratis.util.ProtoUtils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

@Execution(ExecutionMode.CONCURRENT)
@Tag("not-quick")
class ElectionTest {
    /** Delays by Ratis' injection point and the prefix of a node's threads. */
    private static final Map<String, Map<String, Duration>> DELAYS = new ConcurrentHashMap<>();

    /** The prefixes of the threads that have been delayed. */
    private static final Set<String> DELAYED = ConcurrentHashMap.newKeySet();

    private static final String VOTE = "RaftServerImpl.requestVote";
    private static final String APPEND = "RaftServerImpl.appendEntries.logComplete";

    @TempDir
    Path directory;

    private final Set<String> ownPrefixes = new HashSet<>();

    @AfterEach
    void removeDelays() {
        DELAYS.values().forEach(delays -> delays.keySet().removeAll(ownPrefixes));
        DELAYED.removeAll(ownPrefixes);
    }

    @Test
    void anElectionEndsAlthoughVotesTakeLongerThanACandidateWaitsAtFirst() throws Exception {
        try (var nodes = Nodes.started(directory, 3, Limits.USUAL)) {
            int leader = settled(nodes);
            long term = nodes.node(leader).stats().term();
            delay(nodes, VOTE, Duration.ofMillis(3_500));
            nodes.crash(leader);
            writeAfterSlowElection(nodes);
            assertThat(nodes.node(nodes.leader()).stats().term()).isGreaterThan(term + 1);
        }
    }

    @Test
    void anElectionEndsAlthoughItStartsWithPreVotesThatTakeLongerThanACandidateWaits() throws Exception {
        try (var nodes = Nodes.started(directory, 3, Limits.USUAL)) {
            settled(nodes);
            delay(nodes, VOTE, Duration.ofMillis(3_500));
            nodes.crashAll();
            // Nodes that have seen no leader cannot skip the pre-vote.
            nodes.start(1);
            nodes.start(2);
            writeAfterSlowElection(nodes);
            assertThat(DELAYED).contains(threadPrefix(nodes, nodes.follower()));
        }
    }

    @Test
    void anElectionEndsAlthoughTheOnlyVoterIsSlowAndCannotWinItself() throws Exception {
        try (var nodes = Nodes.started(directory, 3, Limits.USUAL)) {
            int candidate = settled(nodes);
            int voter = nodes.follower();
            nodes.crash(voter);
            MembershipTest.write(nodes.node(candidate), "missed");
            nodes.crashAll();
            nodes.start(voter);
            delay(nodes, VOTE, Duration.ofMillis(3_500));
            nodes.start(candidate);
            writeAfterSlowElection(nodes);
            assertThat(nodes.leader()).isEqualTo(candidate);
            assertThat(DELAYED).contains(threadPrefix(nodes, voter));
        }
    }

    @Test
    void aLeaderStaysWhileItsFollowersTakeLongerToAcknowledgeThanTheTimeout() throws Exception {
        try (var nodes = Nodes.started(directory, 3, Limits.USUAL)) {
            RaftNode leader = nodes.node(settled(nodes));
            long term = leader.stats().term();
            delay(nodes, APPEND, Duration.ofMillis(1_800));
            var first = leader.submit(RandomCommands.createCluster("first"));
            Thread.sleep(1_500);
            assertThat(first).as("the delay is in effect").isNotDone();
            var _ = leader.submit(RandomCommands.createCluster("second"));
            Await.THREADS.until(
                    "both are applied on all nodes",
                    () -> nodes.running().stream()
                            .allMatch(node ->
                                    ClusterState.of(node.state()).clusters().size() == 3));
            assertThat(leader.role().leading()).isTrue();
            assertThat(nodes.running()).allMatch(node -> node.stats().term() == term);
        }
    }

    @Test
    void aLeaderStaysThroughStallsOfHalfASecond() throws Exception {
        try (var nodes = Nodes.started(directory, 3, Limits.USUAL)) {
            RaftNode leader = nodes.node(settled(nodes));
            long term = leader.stats().term();
            for (int i = 0; i < 4; i++) {
                try (var _ = stall(leader)) {
                    Thread.sleep(500);
                }
                MembershipTest.write(leader, "after-" + i);
            }
            assertThat(nodes.running()).allMatch(node -> node.stats().term() == term);
        }
    }

    @Test
    void aSilentLeaderIsReplacedInOneTerm() throws Exception {
        try (var nodes = Nodes.started(directory, 3, Limits.USUAL)) {
            RaftNode leader = nodes.node(settled(nodes));
            long term = leader.stats().term();
            try (var _ = stall(leader)) {
                Await.THREADS.until(
                        "another node leads",
                        () -> nodes.running().stream()
                                .anyMatch(n -> !n.equals(leader) && n.role().leading()));
            }
            Await.THREADS.until("the old leader follows", () -> !leader.role().leading());
            assertThat(nodes.node(nodes.leader()).stats().term()).isEqualTo(term + 1);
        }
    }

    @Test
    void aCandidateVotesInALaterTermWithoutWaitingForItsOwnVotes() throws Exception {
        Duration timeout = Duration.ofSeconds(20);
        try (var nodes = new Nodes(directory, 3, Limits.USUAL)) {
            nodes.timing(new LogTiming(timeout, LogTiming.DEFAULT.heartbeat(), LogTiming.DEFAULT.submit()));
            nodes.startAll();
            int number = settled(nodes);
            Group leader = nodes.node(number).group();
            Group candidate = nodes.node(nodes.follower()).group();
            delay(nodes, VOTE, timeout.multipliedBy(3));
            try {
                assertThat(candidate.stand(leader.self())).isTrue();
                String voter = threadPrefix(nodes, number);
                Await.THREADS.until("its request has arrived", () -> DELAYED.contains(voter));
                var division = candidate.division();
                long term = division.getInfo().getCurrentTerm();
                var request = RequestVoteRequestProto.newBuilder()
                        .setServerRequest(RaftRpcRequestProto.newBuilder()
                                .setRequestorId(leader.self().toByteString())
                                .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(
                                        division.getMemberId().getGroupId())))
                        .setCandidateTerm(term + 1)
                        .setCandidateLastEntry(
                                division.getRaftLog().getLastEntryTermIndex().toProto())
                        .build();
                assertThat(division.getInfo().isCandidate()).isTrue();
                var vote = new FutureTask<>(() -> division.getRaftServer().requestVote(request));
                Thread.ofVirtual().start(vote);
                // Its own election would last for two timeouts at least.
                assertThat(vote)
                        .succeedsWithin(timeout)
                        .matches(reply -> reply.getServerReply().getSuccess());
            } finally {
                delay(nodes, VOTE, Duration.ZERO);
            }
        }
    }

    @Test
    void aLeaderWithoutAMajorityStepsDownAlsoWhileItAppends() throws Exception {
        try (var nodes = Nodes.started(directory, 3, Limits.USUAL)) {
            int number = settled(nodes);
            RaftNode leader = nodes.node(number);
            nodes.numbers().stream().filter(other -> other != number).forEach(nodes::crash);
            Await.THREADS.until("it steps down", () -> {
                var _ = leader.submit(RandomCommands.createCluster("lost"));
                return !leader.role().leading();
            });
        }
    }

    /** The leader, once all nodes have its entries. */
    private static int settled(Nodes nodes) throws Exception {
        int leader = nodes.leader();
        MembershipTest.write(nodes.node(leader), "before");
        nodes.running().forEach(node -> node.catchUp().join());
        return leader;
    }

    private static void writeAfterSlowElection(Nodes nodes) throws Exception {
        Await.atMost(Duration.ofMinutes(2))
                .everyMillis(2)
                .until(
                        "a node leads",
                        () -> nodes.running().stream()
                                .anyMatch(node -> node.role().leading()));
        MembershipTest.write(nodes.node(nodes.leader()), "after");
    }

    /** Keeps a node from reading its log, and so from sending heartbeats. */
    private static AutoCloseableLock stall(RaftNode node) {
        return ((RaftLogBase) node.group().division().getRaftLog()).writeLock();
    }

    private static String threadPrefix(Nodes nodes, int number) {
        return "raft-rpc-" + nodes.peer(number).port() + '-';
    }

    /** Delays the requests that the running nodes serve. */
    private void delay(Nodes nodes, String point, Duration time) {
        Map<String, Duration> delays = DELAYS.computeIfAbsent(point, _ -> new ConcurrentHashMap<>());
        for (int number : nodes.numbers()) {
            ownPrefixes.add(threadPrefix(nodes, number));
            delays.put(threadPrefix(nodes, number), time);
        }
        CodeInjectionForTesting.put(point, (_, _, _) -> {
            String thread = Thread.currentThread().getName().replaceFirst("\\d+$", "");
            if (delays.containsKey(thread)) {
                DELAYED.add(thread);
            }
            try {
                Thread.sleep(delays.getOrDefault(thread, Duration.ZERO));
            } catch (InterruptedException closing) {
                Thread.currentThread().interrupt();
            }
            return true;
        });
    }
}
