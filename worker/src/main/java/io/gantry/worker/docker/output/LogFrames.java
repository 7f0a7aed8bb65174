package io.gantry.worker.docker.output;

import com.github.dockerjava.api.command.InspectContainerResponse;
import com.github.dockerjava.api.model.HostConfig;
import com.github.dockerjava.api.model.LogConfig;
import io.gantry.worker.runtime.StreamPeer.Output;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Reads the timestamped records that the container engine sends for a container without a terminal. */
public final class LogFrames {
    /** Includes the space after it. */
    static final int TIMESTAMP_BYTES = 31;

    /** The engine splits longer lines. */
    static final int MAX_RECORD_BYTES = TIMESTAMP_BYTES + (16 << 10);

    private static final int STDOUT_FRAME = 1;
    private static final int STDERR_FRAME = 2;
    private static final int FRAME_PADDING_BYTES = 3;

    /** Takes a record's bytes in ISO 8859-1. */
    @FunctionalInterface
    interface Sink {
        void accept(Output output, String record) throws IOException, InterruptedException;
    }

    private LogFrames() {}

    static boolean usesLocalDriver(InspectContainerResponse container) {
        HostConfig host = container.getHostConfig();
        LogConfig logs = host == null ? null : host.getLogConfig();
        return logs != null && logs.getType() == LogConfig.LoggingType.LOCAL;
    }

    /** Returns the error with which the engine ended the log, or null. */
    static @Nullable String read(InputStream stream, InspectContainerResponse container, Sink sink)
            throws IOException, InterruptedException {
        var in = new DataInputStream(stream);
        boolean local = usesLocalDriver(container);
        for (int type = in.read(); type >= 0; type = in.read()) {
            in.skipNBytes(FRAME_PADDING_BYTES);
            int length = in.readInt();
            String record = new String(in.readNBytes(length), StandardCharsets.ISO_8859_1);
            if (record.length() < length) {
                throw new IOException("the engine sent an incomplete log frame");
            }
            if (type != STDOUT_FRAME && type != STDERR_FRAME) {
                return record.strip();
            }
            // Docker 20.10's local driver omits the newline after the last part of a long line.
            boolean lostNewline = local && length < MAX_RECORD_BYTES && !record.endsWith("\n");
            sink.accept(type == STDOUT_FRAME ? Output.STDOUT : Output.STDERR, lostNewline ? record + '\n' : record);
        }
        return null;
    }
}
