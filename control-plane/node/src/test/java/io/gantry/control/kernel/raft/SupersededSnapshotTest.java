package io.gantry.control.kernel.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.control.kernel.raft.RaftConfig.Limits;
import java.io.IOException;
import java.nio.file.Path;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.ProtoUtils;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("not-quick")
class SupersededSnapshotTest {
    @Test
    void onlyTheLatestTransferOfTheCurrentTermIsKept(@TempDir Path directory) throws Exception {
        try (var nodes = Nodes.founded(directory, 3, 3, Limits.USUAL)) {
            Group from = nodes.node(nodes.leader()).group();
            Group to = nodes.node(nodes.follower()).group();
            long term = from.division().getInfo().getCurrentTerm();

            send(from, to, term, "a", 0);
            send(from, to, term, "b", 0);
            assertThatThrownBy(() -> send(from, to, term, "a", 1))
                    .hasMessageContaining("transfer a is not the current one");
            assertThat(send(from, to, term - 1, "c", 0)).isEqualTo(InstallSnapshotResult.NOT_LEADER);
            assertThat(send(from, to, term, "b", 1)).isEqualTo(InstallSnapshotResult.SUCCESS);

            assertThat(to.division()
                            .getRaftStorage()
                            .getStorageDir()
                            .getTmpDir()
                            .list())
                    .containsExactly("snapshot-b");
        }
    }

    private static InstallSnapshotResult send(Group from, Group to, long term, String id, int index)
            throws IOException {
        var request = InstallSnapshotRequestProto.newBuilder().setLeaderTerm(term);
        request.getServerRequestBuilder()
                .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(from.id()))
                .setRequestorId(from.self().toByteString())
                .setReplyId(to.self().toByteString());
        var chunk = request.getSnapshotChunkBuilder().setRequestId(id).setRequestIndex(index);
        chunk.getTermIndexBuilder().setTerm(term).setIndex(1_000);
        chunk.addFileChunksBuilder().setFilename("sm/snapshot").setOffset(index).setData(ByteString.copyFromUtf8("x"));
        return from.division()
                .getRaftServer()
                .getServerRpc()
                .installSnapshot(request.build())
                .getResult();
    }
}
