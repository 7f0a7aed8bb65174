package io.gantry.worker.runtime;

import io.gantry.worker.runtime.StreamPeer.Output;
import java.io.IOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Reads a container's output from a saved position until the container exits. */
public interface OutputReader extends AutoCloseable {

    /**
     * A position in stdout or stderr.
     *
     * @param mark a byte offset or a timestamp, as the runtime chooses
     * @param count how many chunks with this mark were read
     */
    record Position(long mark, long count) {
        public static final Position START = new Position(0, 0);
    }

    /**
     * A piece of output, which may end inside a line or a character.
     *
     * @param bytes one char for each byte (ISO 8859-1)
     * @param end where to resume after this chunk
     */
    record Chunk(Output output, long timeMillis, String bytes, Position end) {}

    /** The next chunk; null if none arrives within {@code timeout} or the output has ended. */
    @Nullable Chunk poll(Duration timeout) throws IOException, InterruptedException;

    /** Whether the container has exited or is gone, and all its output was returned. */
    boolean ended();

    @Override
    void close() throws IOException;
}
