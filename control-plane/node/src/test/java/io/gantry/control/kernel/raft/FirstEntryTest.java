package io.gantry.control.kernel.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.control.kernel.raft.RaftConfig.Limits;
import java.io.IOException;
import java.nio.file.Path;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.netty.NettyRpcProxy;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.netty.NettyProtos.RaftNettyServerRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.util.ProtoUtils;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The test plays the leaders n1 and n2, each in the term of its number, to a real node n3. */
@Tag("not-quick")
class FirstEntryTest {
    @TempDir
    Path directory;

    @Test
    void whatTheFirstLeaderNeverCommittedGivesWayToTheEntryOfTheNext() throws Exception {
        try (var nodes = new Nodes(directory, 3, Limits.USUAL);
                var connections = new NettyRpcProxy.PeerMap("leaders", new RaftProperties())) {
            RaftNode follower = nodes.join(3, Group.FOUNDED.getUuid().toString());
            NettyRpcProxy to =
                    connections.computeIfAbsent(Group.peer(nodes.peer(3))).get();
            send(to, from(1).setLeaderCommit(-1).addEntries(firstEntry(nodes, 1)));

            send(to, from(2).setLeaderCommit(0));
            assertThat(follower.stats().commitIndex()).isEqualTo(-1);

            send(to, from(2).setLeaderCommit(0).addEntries(firstEntry(nodes, 2)));
            assertThat(follower.stats().commitIndex()).isZero();
            assertThat(follower.stats().lastTerm()).isEqualTo(2);
        }
    }

    private static AppendEntriesRequestProto.Builder from(int leader) {
        return AppendEntriesRequestProto.newBuilder()
                .setLeaderTerm(leader)
                .setServerRequest(RaftRpcRequestProto.newBuilder()
                        .setRequestorId(RaftPeerId.valueOf("n" + leader).toByteString())
                        .setReplyId(RaftPeerId.valueOf("n3").toByteString())
                        .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(Group.FOUNDED)));
    }

    private static LogEntryProto firstEntry(Nodes nodes, long term) {
        var members = RaftConfigurationProto.newBuilder();
        for (int number = 1; number <= 3; number++) {
            members.addPeers(Group.peer(nodes.peer(number)).getRaftPeerProto());
        }
        return LogEntryProto.newBuilder()
                .setTerm(term)
                .setIndex(0)
                .setConfigurationEntry(members)
                .build();
    }

    private static void send(NettyRpcProxy to, AppendEntriesRequestProto.Builder request) throws IOException {
        var wrapped = RaftNettyServerRequestProto.newBuilder().setAppendEntriesRequest(request);
        var reply = to.send(request.getServerRequest(), wrapped.build()).getAppendEntriesReply();
        assertThat(reply.getResult()).isEqualTo(AppendResult.SUCCESS);
    }
}
