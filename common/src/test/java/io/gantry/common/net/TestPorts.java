package io.gantry.common.net;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ServerSocket;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Reserves loopback ports for tests. The ports are below the kernel's ephemeral range, so no outgoing connection takes
 * them, and a file lock keeps other test processes off them.
 */
public final class TestPorts {
    private static final int FIRST = 12_000;
    private static final int END = 32_000;

    /** Held until the process ends. */
    private static final List<FileLock> LOCKS = new ArrayList<>();

    private static final FileChannel FILE = open();
    private static int next = FIRST;

    private TestPorts() {}

    /** Reserves one port. */
    public static int reserve() {
        return reserve(1);
    }

    /** Reserves consecutive ports and returns the first. No port is returned twice. */
    public static synchronized int reserve(int count) {
        try {
            for (; next + count <= END; next += count) {
                FileLock lock = FILE.tryLock(next, count, false);
                if (lock != null) {
                    LOCKS.add(lock);
                    if (IntStream.range(next, next + count).allMatch(TestPorts::isUnused)) {
                        next += count;
                        return next - count;
                    }
                }
            }
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
        throw new AssertionError("no %d consecutive ports are left".formatted(count));
    }

    private static boolean isUnused(int port) {
        try (var probe = new ServerSocket(port)) {
            return probe.isBound();
        } catch (IOException taken) {
            return false;
        }
    }

    private static FileChannel open() {
        String name = "gantry-test-ports-" + System.getProperty("user.name");
        try {
            return FileChannel.open(
                    Path.of(System.getProperty("java.io.tmpdir"), name),
                    StandardOpenOption.CREATE,
                    StandardOpenOption.WRITE);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }
}
