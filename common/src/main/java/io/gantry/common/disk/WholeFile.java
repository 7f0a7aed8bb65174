package io.gantry.common.disk;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;

/** A file that is either the old one or the new one, whatever happens meanwhile. */
public final class WholeFile {
    private static final int BLOCK_BYTES = 4096;

    private WholeFile() {}

    /** Puts {@code content} in the place of a file; it is on the disk when this returns. */
    public static void write(Path file, byte[] content) throws IOException {
        replace(file, file.resolveSibling(file.getFileName() + ".new"), content);
    }

    /** As {@link #write}, for a file that only its owner may read. */
    public static void writePrivate(Path file, byte[] content) throws IOException {
        // Temporary files are created with mode 600.
        Path fresh = Files.createTempFile(
                file.toAbsolutePath().resolveSibling("."), file.getFileName().toString(), ".new");
        try {
            replace(file, fresh, content);
        } finally {
            Files.deleteIfExists(fresh);
        }
    }

    /**
     * Whether a small file is empty or all zeros, as a power cut leaves one that was not fsynced. False if it cannot be
     * read.
     */
    public static boolean isUnwritten(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] start = in.readNBytes(BLOCK_BYTES);
            return Arrays.equals(start, new byte[start.length]);
        } catch (IOException unreadable) {
            return false;
        }
    }

    private static void replace(Path file, Path fresh, byte[] content) throws IOException {
        try (FileChannel channel = FileChannel.open(
                fresh, StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.WRITE)) {
            ByteBuffer bytes = ByteBuffer.wrap(content);
            while (bytes.hasRemaining()) {
                channel.write(bytes);
            }
            channel.force(true);
        }
        Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        DirectoryCheck.syncParent(file);
    }
}
