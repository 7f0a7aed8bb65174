package io.gantry.worker.dataplane;

import io.gantry.common.disk.PrivateDirectory;
import io.gantry.common.patch.PatchLog;
import io.gantry.worker.dataplane.DataPlaneFiles.Desired;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Passes the desired state from a worker to its data plane. {@code desired.json} has a whole state, which every release
 * reads. The {@link PatchLog} beside it has the latest one. Its header is the version of {@code desired.json}, so it
 * counts only until anything replaces that file.
 */
final class DesiredFile {
    private final DataPlaneFiles files;
    private final PatchLog.Writer<Desired> writer;
    private final PatchLog.Reader<Desired> reader;
    private String writtenVersion = "";
    private List<String> writtenNodes = List.of();
    private String wholeVersion = "";
    private @Nullable Desired whole;

    DesiredFile(DataPlaneFiles files) {
        this.files = files;
        writer = new PatchLog.Writer<>(files.desiredLog());
        reader = new PatchLog.Reader<>(files.desiredLog(), Desired.class);
    }

    /** For a process of any release. */
    void writeWhole(Desired desired) throws IOException {
        PrivateDirectory.ensure(files.directory());
        DataPlaneFiles.write(files.desired(), desired);
        Files.deleteIfExists(files.desiredLog());
    }

    /** For a process of this build. Private keys do not stay on the disk after their balancer has left. */
    void write(Desired desired) throws IOException {
        List<String> nodes =
                desired.nodes().stream().map(wired -> wired.node().id()).toList();
        if (!nodes.equals(writtenNodes)
                || !writtenVersion.equals(DataPlaneFiles.version(files.desired()))
                || !writer.append(desired)) {
            writeWhole(desired);
            writtenVersion = DataPlaneFiles.version(files.desired());
            writtenNodes = nodes;
            writer.rewrite(writtenVersion, desired);
        }
    }

    /** The same object while the state does not change; null if there is none. */
    @Nullable Desired read() throws IOException {
        String version = DataPlaneFiles.version(files.desired());
        Desired latest = reader.read(version);
        if (latest != null) {
            wholeVersion = "";
            whole = null;
            return latest;
        }
        if (!version.equals(wholeVersion)) {
            whole = DataPlaneFiles.read(files.desired(), Desired.class);
            wholeVersion = version;
        }
        return whole;
    }
}
