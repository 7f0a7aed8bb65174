package io.gantry.control.kernel.raft.disk;

import java.io.File;
import java.io.IOException;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.FileUtils;
import org.apache.ratis.util.ProtoUtils;

/** Deletes the files of failed snapshot transfers when the next one starts; Ratis 3.3.1 keeps them. */
final class PartialSnapshots {
    private String currentId = "";

    /** Passes a chunk to Ratis. Synchronized, so that no file is deleted while Ratis uses it. */
    synchronized InstallSnapshotReplyProto install(RaftServer server, InstallSnapshotRequestProto request)
            throws IOException {
        RaftServer.Division division = server.getDivision(
                ProtoUtils.toRaftGroupId(request.getServerRequest().getRaftGroupId()));
        String id = request.getSnapshotChunk().getRequestId();
        // Ratis rejects the chunks of an earlier leader.
        if (request.getLeaderTerm() >= division.getInfo().getCurrentTerm()) {
            if (request.getSnapshotChunk().getRequestIndex() == 0) {
                currentId = id;
                deleteAll(division.getRaftStorage().getStorageDir().getTmpDir());
            } else if (!id.equals(currentId)) {
                // Ratis' error for the missing file would log the chunk's content.
                throw new IOException("snapshot transfer " + id + " is not the current one");
            }
        }
        return server.installSnapshot(request);
    }

    private static void deleteAll(File directory) throws IOException {
        File[] transfers = directory.listFiles((_, name) -> name.startsWith("snapshot-"));
        if (transfers != null) {
            for (File transfer : transfers) {
                FileUtils.deleteFully(transfer);
            }
        }
    }
}
