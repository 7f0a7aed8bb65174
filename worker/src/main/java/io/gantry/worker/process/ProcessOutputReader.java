package io.gantry.worker.process;

import io.gantry.worker.runtime.OutputReader;
import io.gantry.worker.runtime.StreamPeer.Output;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Follows the output files of a process; a chunk's time is when it was read. */
final class ProcessOutputReader implements OutputReader {
    private static final Logger log = LoggerFactory.getLogger(ProcessOutputReader.class);
    private static final int MAX_CHUNK_BYTES = 32 << 10;

    private final ProcessDirectory directory;
    private final BooleanSupplier running;
    private final Map<Output, Position> positions;
    private Output next = Output.STDOUT;
    private boolean ended;

    ProcessOutputReader(ProcessDirectory directory, Map<Output, Position> from, BooleanSupplier running) {
        this.directory = directory;
        this.running = running;
        positions = new HashMap<>(from);
    }

    @Override
    public @Nullable Chunk poll(Duration timeout) throws IOException, InterruptedException {
        Chunk chunk = readEither();
        if (chunk != null) {
            return chunk;
        }
        if (running.getAsBoolean()) {
            Thread.sleep(timeout);
            return readEither();
        }
        // The process may have written between the first read and its exit.
        chunk = readEither();
        ended = chunk == null;
        return chunk;
    }

    /** Alternates, so that a busy stdout does not delay stderr. */
    private @Nullable Chunk readEither() throws IOException {
        Chunk chunk = readNext();
        return chunk == null ? readNext() : chunk;
    }

    private @Nullable Chunk readNext() throws IOException {
        Output output = next;
        next = output == Output.STDOUT ? Output.STDERR : Output.STDOUT;
        var file = SparseOutput.of(directory, output);
        long position = positions.getOrDefault(output, Position.START).mark();
        long size = file.path().toFile().length();
        if (size == position || size == 0) {
            return null;
        }
        // A shell's "> /dev/stdout" truncates the file.
        long start = size < position ? 0 : Math.max(position, file.start());
        if (start > position) {
            log.atWarn()
                    .addKeyValue("container", directory.id())
                    .addKeyValue("bytes", start - position)
                    .log("output discarded before it was shipped");
        }
        byte[] bytes = new byte[Math.clamp(size - start, 0, MAX_CHUNK_BYTES)];
        try (var reader = new RandomAccessFile(file.path().toFile(), "r")) {
            reader.seek(start);
            reader.readFully(bytes);
        }
        var end = new Position(start + bytes.length, 0);
        positions.put(output, end);
        var chunk = new Chunk(output, System.currentTimeMillis(), new String(bytes, StandardCharsets.ISO_8859_1), end);
        return start > position ? chunk.afterGap((start - position) + " bytes of output") : chunk;
    }

    @Override
    public boolean ended() {
        return ended;
    }

    @Override
    public void close() {
        // Files are open only during a read.
    }
}
