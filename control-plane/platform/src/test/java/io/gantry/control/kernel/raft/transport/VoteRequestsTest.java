package io.gantry.control.kernel.raft.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.time.Await;
import io.gantry.common.time.VirtualTime;
import io.gantry.control.kernel.raft.election.ElectionTimeouts;
import io.gantry.control.kernel.raft.election.LeaderContact;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;
import org.junit.jupiter.api.Test;

class VoteRequestsTest {
    private final VirtualTime time = new VirtualTime();
    private final LeaderContact n2 =
            new LeaderContact("n2", new ElectionTimeouts(Duration.ofSeconds(1), Duration.ofMillis(100)), time);
    private final List<Duration> sleeps = new ArrayList<>();
    private Runnable afterSleep = () -> {};

    @Test
    void aPreVoteIsRepeatedAndCountsWhenTheChoiceOfALowerIdHasExpired() throws Exception {
        assertThat(requestAfterGranting("n1", reply(1, true), reply(1, true))).isEqualTo(reply(1, true));
        assertThat(sleeps).containsExactly(Duration.ofMillis(800));
        assertThat(n2.choice().tryGrantPreVote(1, "n1", () -> true)).isFalse();
    }

    @Test
    void aVoterMayRejectTheRepeatedPreVote() throws Exception {
        assertThat(requestAfterGranting("n1", reply(1, true), reply(1, false))).isEqualTo(reply(1, false));
        assertThat(n2.choice().tryGrantPreVote(1, "n1", () -> true)).isTrue();
    }

    @Test
    void aNodeThatIsServingAVoteRepeatsNothing() {
        var granted = new CompletableFuture<Boolean>();
        var vote = new FutureTask<>(() -> n2.serveCandidate(2, granted::get, reply -> reply));
        afterSleep = () -> {
            Thread.ofVirtual().start(vote);
            Await.THREADS.until("it serves the vote", n2::isServing);
        };
        assertThatThrownBy(() -> requestAfterGranting("n1", reply(1, true)))
                .isInstanceOf(ServerNotReadyException.class);
        granted.complete(true);
        assertThat(sleeps).hasSize(1);
    }

    @Test
    void aLaterTermIsReportedAtOnce() throws Exception {
        assertThat(requestAfterGranting("n1", reply(2, true))).isEqualTo(reply(2, true));
        assertThat(sleeps).isEmpty();
    }

    @Test
    void theChoiceOfAHigherIdDelaysNothing() throws Exception {
        assertThat(requestAfterGranting("n3", reply(1, true))).isEqualTo(reply(1, true));
        assertThat(sleeps).isEmpty();
    }

    private RequestVoteReplyProto requestAfterGranting(String candidate, RequestVoteReplyProto... replies)
            throws Exception {
        time.advance(Duration.ofSeconds(1));
        assertThat(n2.choice().tryGrantPreVote(1, candidate, () -> true)).isTrue();
        time.advance(Duration.ofMillis(200));
        var pending = new ArrayDeque<>(List.of(replies));
        return VoteRequests.requestPreVote(n2, 1, true, pending::remove, duration -> {
            sleeps.add(duration);
            time.advance(duration);
            afterSleep.run();
        });
    }

    private static RequestVoteReplyProto reply(long term, boolean granted) {
        return RequestVoteReplyProto.newBuilder()
                .setTerm(term)
                .setServerReply(RaftRpcReplyProto.newBuilder().setSuccess(granted))
                .build();
    }
}
