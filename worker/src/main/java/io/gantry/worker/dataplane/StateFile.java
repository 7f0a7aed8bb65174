package io.gantry.worker.dataplane;

import io.gantry.common.disk.PrivateDirectory;
import io.gantry.common.patch.PatchLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Passes a state between a worker and its data plane. A JSON file has a whole state. The {@link PatchLog} beside it has
 * the latest one. Its header is the version of the JSON file, so it counts only until anything replaces that file.
 */
final class StateFile<T extends Record> {
    private final Path file;
    private final Path log;
    private final Class<T> type;
    private final Function<T, Object> outline;
    private final PatchLog.Writer<T> writer;
    private final PatchLog.Reader<T> reader;
    private String writtenVersion = "";
    private @Nullable Object writtenOutline;
    private String wholeVersion = "";
    private @Nullable T whole;

    /** The JSON file is kept current in those parts of a state that {@code outline} returns. */
    StateFile(Path file, Path log, Class<T> type, Function<T, Object> outline) {
        this.file = file;
        this.log = log;
        this.type = type;
        this.outline = outline;
        writer = new PatchLog.Writer<>(log);
        reader = new PatchLog.Reader<>(log, type);
    }

    /** Replaces the JSON file, whose version a {@link Replacement} watches. */
    void writeWhole(T state) throws IOException {
        PrivateDirectory.ensure(file.resolveSibling(".").normalize());
        DataPlaneFiles.write(file, state);
        Files.deleteIfExists(log);
    }

    /** Appends the change to the log if it can. */
    void write(T state) throws IOException {
        Object next = outline.apply(state);
        if (!next.equals(writtenOutline)
                || !writtenVersion.equals(DataPlaneFiles.version(file))
                || !writer.append(state)) {
            writeWhole(state);
            writtenVersion = DataPlaneFiles.version(file);
            writtenOutline = next;
            writer.rewrite(writtenVersion, state);
        }
    }

    /** The same object while the state does not change; null if there is none. */
    @Nullable T read() throws IOException {
        String version = DataPlaneFiles.version(file);
        T latest = reader.read(version);
        if (latest != null) {
            wholeVersion = "";
            whole = null;
            return latest;
        }
        if (!version.equals(wholeVersion)) {
            whole = DataPlaneFiles.read(file, type);
            wholeVersion = version;
        }
        return whole;
    }
}
