package io.gantry.control.events;

import io.gantry.control.events.Frame.Head;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * A file of frames, only ever added to.
 *
 * @param first number of the last command before it, which is its name
 * @param firstMillis time of its first frame
 * @param length up to which it may be read
 */
record Segment(Path file, long first, long firstMillis, long length) {
    static final String SUFFIX = ".events";

    static Path file(Path directory, long first) {
        return directory.resolve(String.format(Locale.ROOT, "%019d%s", first, SUFFIX));
    }

    Segment longer(long bytes) {
        return new Segment(file, first, firstMillis, length + bytes);
    }

    /** The beginning of the frame at a place; null if there is none. */
    static @Nullable Head head(FileChannel channel, long at) throws IOException {
        return Head.read(read(channel, at, Head.BYTES));
    }

    /** A whole frame; null if it is damaged. */
    static @Nullable Frame frame(FileChannel channel, long at, Head head) throws IOException {
        ByteBuffer packed = read(channel, at + Head.BYTES, head.length());
        byte[] bytes = new byte[packed.remaining()];
        packed.get(bytes);
        var frame = new Frame(head, bytes);
        return frame.isSound() ? frame : null;
    }

    private static ByteBuffer read(FileChannel channel, long at, int length) throws IOException {
        long there = Math.clamp(channel.size() - at, 0, length);
        ByteBuffer bytes = ByteBuffer.allocate((int) there);
        while (bytes.hasRemaining() && channel.read(bytes, at + bytes.position()) >= 0) {
            // Reads go on until everything is there.
        }
        return bytes.flip();
    }
}
