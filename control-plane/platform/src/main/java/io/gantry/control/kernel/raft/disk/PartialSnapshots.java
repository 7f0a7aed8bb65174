package io.gantry.control.kernel.raft.disk;

import java.io.File;
import java.io.IOException;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.FileUtils;

/** Deletes the files of failed snapshot transfers, which Ratis 3.3.0 keeps forever. */
final class PartialSnapshots {
    private PartialSnapshots() {}

    /** Does nothing unless {@code request} starts a transfer from the current leader. */
    static void deleteBefore(InstallSnapshotRequestProto request, RaftServer.Division division)
            throws IOException {
        // Ratis writes and publishes a snapshot under this lock.
        synchronized (division) {
            if (request.getSnapshotChunk().getRequestIndex() > 0
                    || request.getLeaderTerm() < division.getInfo().getCurrentTerm()) {
                return;
            }
            File directory = division.getRaftStorage().getStorageDir().getTmpDir();
            File[] transfers = directory.listFiles((_, name) -> name.startsWith("snapshot-"));
            if (transfers != null) {
                for (File transfer : transfers) {
                    FileUtils.deleteFully(transfer);
                }
            }
        }
    }
}
