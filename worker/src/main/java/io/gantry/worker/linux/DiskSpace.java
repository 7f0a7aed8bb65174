package io.gantry.worker.linux;

import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.File;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The size of a file system, and what an unprivileged process can still use of it.
 *
 * @param inodes 0 if the file system has no limit, or it is unknown
 */
public record DiskSpace(long bytes, long freeBytes, long inodes, long freeInodes) {
    private static final boolean LINUX = System.getProperty("os.name").equals("Linux");

    /** Positions in struct statvfs of 64-bit Linux, in words. */
    private static final int FILES = 5;

    private static final int FILES_AVAILABLE = 7;
    private static final int STRUCT_WORDS = 32;

    private static final long MAX_RESERVE_BYTES = 2L << 30;
    private static final int RESERVE_PERCENT = 10;

    /** With less free space than this, the worker stops the tasks that fill the disk. */
    public long reserveBytes() {
        return Math.min(MAX_RESERVE_BYTES, bytes / 100 * RESERVE_PERCENT);
    }

    /** That of the file system with a directory; null if this process cannot see it. */
    public static @Nullable DiskSpace of(Path directory) {
        File file = directory.toFile();
        long bytes = file.getTotalSpace();
        if (bytes == 0) {
            return null;
        }
        if (!LINUX) {
            return new DiskSpace(bytes, file.getUsableSpace(), 0, 0);
        }
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment struct = arena.allocate(JAVA_LONG, STRUCT_WORDS);
            Syscalls.statvfs(directory, struct);
            return new DiskSpace(
                    bytes,
                    file.getUsableSpace(),
                    struct.getAtIndex(JAVA_LONG, FILES),
                    struct.getAtIndex(JAVA_LONG, FILES_AVAILABLE));
        } catch (Syscalls.ErrnoException gone) {
            return null;
        }
    }
}
