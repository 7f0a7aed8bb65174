package io.gantry.common.patch;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.SeekableByteChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A file with mode 0600 that holds the latest version of a record, and to which a change appends only its
 * {@link MergePatch}. After a header and the file's random id, each line is a piece of a patch, and an empty line ends
 * a patch. A reader ignores a patch that has no end yet. The file is not synced. Neither class is thread-safe.
 */
public final class PatchLog {
    /** A file is due to be written anew once its changes are larger than its first version and this. */
    private static final long MIN_CHANGE_CHARS = 64 << 10;

    private PatchLog() {}

    /** The only writer of a file. */
    public static final class Writer<T extends Record> {
        private final Path file;
        private @Nullable T written;
        private long roomChars;

        public Writer(Path file) {
            this.file = file;
        }

        /** Appends the change; false, with nothing written, if the caller has to {@link #rewrite} the file. */
        public boolean append(T value) throws IOException {
            T before = written;
            if (before == null || roomChars < 0) {
                return false;
            }
            written = null;
            MergePatch patch = MergePatch.between(before, value);
            if (!patch.pieces().isEmpty()) {
                try {
                    roomChars -= write(file, "", patch);
                } catch (NoSuchFileException deleted) {
                    return false;
                }
            }
            written = value;
            return true;
        }

        /**
         * Replaces the file atomically.
         *
         * @param header one line, which a reader has to know
         */
        public void rewrite(String header, T value) throws IOException {
            written = null;
            Path fresh = file.resolveSibling("." + file.getFileName());
            Files.deleteIfExists(fresh);
            Files.createFile(fresh, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
            // A file system reuses the identity of a file, so a reader recognizes it by this line.
            String lines = header + '\n' + UUID.randomUUID() + '\n';
            roomChars = Math.max(MIN_CHANGE_CHARS, write(fresh, lines, MergePatch.between(null, value)));
            Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE);
            written = value;
        }

        private static long write(Path target, String prefix, MergePatch patch) throws IOException {
            long chars = 0;
            try (var out = Files.newBufferedWriter(target, StandardOpenOption.APPEND)) {
                out.write(prefix);
                for (String piece : patch.pieces()) {
                    out.append(piece).append('\n');
                    chars += piece.length();
                }
                out.append('\n');
            }
            return chars;
        }
    }

    /** Follows a file, and reads only what is new in it. */
    public static final class Reader<T extends Record> {
        private final Path file;
        private final Class<T> type;
        private String id = "";
        private long position;
        private @Nullable T value;

        public Reader(Path file, Class<T> type) {
            this.file = file;
            this.type = type;
        }

        /** The latest version, as the same object while it does not change; null unless the file has this header. */
        public @Nullable T read(String header) throws IOException {
            try (SeekableByteChannel channel = Files.newByteChannel(file)) {
                var start = new BufferedInputStream(Channels.newInputStream(channel), 256);
                String found = header.equals(line(start)) ? line(start) : null;
                if (found == null) {
                    return null;
                } else if (!found.equals(id)) {
                    id = found;
                    position = (long) length(header) + length(found);
                    value = null;
                }
                if (channel.size() > position) {
                    readPatches(new BufferedInputStream(Channels.newInputStream(channel.position(position))));
                }
                return value;
            } catch (NoSuchFileException absent) {
                return null;
            } catch (IllegalArgumentException malformed) {
                throw new IOException(file + " is malformed", malformed);
            }
        }

        private void readPatches(InputStream in) throws IOException {
            T next = value;
            long end = position;
            for (String line = line(in); line != null; line = line(in)) {
                end += length(line);
                if (line.isEmpty()) {
                    value = next;
                    position = end;
                } else {
                    next = MergePatch.apply(next, line, type);
                }
            }
        }

        private static int length(String line) {
            return line.getBytes(StandardCharsets.UTF_8).length + 1;
        }

        /** Null unless the line is complete. */
        private static @Nullable String line(InputStream in) throws IOException {
            var bytes = new ByteArrayOutputStream();
            for (int next = in.read(); next >= 0; next = in.read()) {
                if (next == '\n') {
                    return bytes.toString(StandardCharsets.UTF_8);
                }
                bytes.write(next);
            }
            return null;
        }
    }
}
