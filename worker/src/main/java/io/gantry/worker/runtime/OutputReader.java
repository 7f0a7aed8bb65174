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
     * @param followsGap whether the runtime has deleted unread output before it
     */
    record Chunk(Output output, long timeMillis, String bytes, Position end, boolean followsGap) {
        public Chunk(Output output, long timeMillis, String bytes, Position end) {
            this(output, timeMillis, bytes, end, false);
        }

        /** The same after a line that names the lost output. That also ends a line whose rest is lost. */
        public Chunk afterGap(String lost) {
            String notice = "\n[gantry] dropped " + lost + ": the worker's log files were full\n";
            return new Chunk(output, timeMillis, notice + bytes, end, true);
        }
    }

    /** The next chunk; null if none arrives within {@code timeout} or the output has ended. */
    @Nullable Chunk poll(Duration timeout) throws IOException, InterruptedException;

    /** Whether the container has exited or is gone, and all its output was returned. */
    boolean ended();

    @Override
    void close() throws IOException;
}
