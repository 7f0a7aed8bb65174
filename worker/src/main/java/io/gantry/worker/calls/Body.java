package io.gantry.worker.calls;

import java.io.ByteArrayInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.apache.commons.io.IOUtils;
import org.jspecify.annotations.Nullable;

/** The body of a call or reply. A large one is in an unlinked file, so that the heap does not limit concurrency. */
final class Body implements Closeable {
    static final Body EMPTY = new Body(new byte[0], null, 0);
    private static final int MAX_HEAP_BYTES = 64 << 10;

    private final byte[] start;
    private final @Nullable FileChannel rest;
    private final int length;

    private Body(byte[] start, @Nullable FileChannel rest, int length) {
        this.start = start;
        this.rest = rest;
        this.length = length;
    }

    static Body of(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        return new Body(bytes, null, bytes.length);
    }

    /** Reads until the end of the stream or the limit. */
    static Body read(InputStream in, int limit, Path directory) throws IOException {
        byte[] start = in.readNBytes(Math.min(limit, MAX_HEAP_BYTES));
        if (start.length < MAX_HEAP_BYTES) {
            return new Body(start, null, start.length);
        }
        var file = FileChannel.open(
                Files.createTempFile(directory, "body", ""),
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE);
        try {
            return new Body(
                    start,
                    file,
                    start.length
                            + (int) IOUtils.copyLarge(in, Channels.newOutputStream(file), 0, limit - start.length));
        } catch (IOException failure) {
            file.close();
            throw failure;
        }
    }

    int length() {
        return length;
    }

    /** Can be read once. */
    InputStream stream() throws IOException {
        var first = new ByteArrayInputStream(start);
        return rest == null ? first : new SequenceInputStream(first, Channels.newInputStream(rest.position(0)));
    }

    @Override
    public void close() {
        IOUtils.closeQuietly(rest);
    }
}
