package io.gantry.control.kernel.raft.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.control.kernel.tls.NodeTls;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.netty.NettyProtos.RaftNettyServerReplyProto;
import org.apache.ratis.proto.netty.NettyProtos.RaftNettyServerRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.api.Test;

class PendingPreVotesTest {
    private final Queue<Runnable> work = new ArrayDeque<>();
    private final AtomicBoolean isFirst = new AtomicBoolean(true);
    private final PendingPreVotes preVotes = new PendingPreVotes(_ -> reply(isFirst.getAndSet(false), 0), work::add);

    @Test
    void onlyARepeatedRequestSharesTheResultInProgress() {
        var first = preVotes.submit(request("a", 1, 10));
        var repeated = preVotes.submit(request("a", 1, 11));
        var otherTerm = preVotes.submit(request("a", 2, 12));
        var otherCandidate = preVotes.submit(request("b", 1, 13));
        work.remove().run();
        var later = preVotes.submit(request("a", 1, 14));
        work.forEach(Runnable::run);

        assertThat(first).isCompletedWithValue(reply(true, 10));
        assertThat(repeated).isCompletedWithValue(reply(true, 11));
        assertThat(otherTerm).isCompletedWithValue(reply(false, 12));
        assertThat(otherCandidate).isCompletedWithValue(reply(false, 13));
        assertThat(later).isCompletedWithValue(reply(false, 14));
    }

    @Test
    void aRepeatedRequestOnTheSameConnectionSharesTheResultToo() {
        var server = Proxies.proxy(RaftServer.class, (_, _, _) -> RaftPeerId.valueOf("voter"));
        var channel = new EmbeddedChannel(new RpcHandler(server, new ChannelTls(NodeTls.off()), work::add, preVotes));
        var message = RaftNettyServerRequestProto.newBuilder();
        channel.writeInbound(message.setRequestVoteRequest(request("a", 1, 10)).build());
        channel.writeInbound(message.setRequestVoteRequest(request("a", 1, 11)).build());
        while (!work.isEmpty()) {
            work.remove().run();
        }

        assertThat(channel.outboundMessages())
                .map(sent -> ((RaftNettyServerReplyProto) sent).getRequestVoteReply())
                .containsExactly(reply(true, 10), reply(true, 11));
    }

    @Test
    void aFailedRequestIsDecidedAgain() {
        var failure = new IOException("not ready");
        var failing = new PendingPreVotes(
                _ -> {
                    throw failure;
                },
                work::add);
        var first = failing.submit(request("a", 1, 10));
        work.remove().run();

        assertThat(first.exceptionNow()).isSameAs(failure);
        assertThat(failing.submit(request("a", 1, 11))).isNotDone();
    }

    private static RequestVoteRequestProto request(String candidate, long term, long callId) {
        return RequestVoteRequestProto.newBuilder()
                .setServerRequest(RaftRpcRequestProto.newBuilder()
                        .setRequestorId(ByteString.copyFromUtf8(candidate))
                        .setReplyId(ByteString.copyFromUtf8("voter"))
                        .setCallId(callId))
                .setCandidateTerm(term)
                .setPreVote(true)
                .build();
    }

    private static RequestVoteReplyProto reply(boolean granted, long callId) {
        return RequestVoteReplyProto.newBuilder()
                .setServerReply(
                        RaftRpcReplyProto.newBuilder().setSuccess(granted).setCallId(callId))
                .build();
    }
}
