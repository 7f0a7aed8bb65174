package io.gantry.worker.linux;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.StructLayout;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The system calls of Linux that the JDK lacks. */
@SuppressWarnings("restricted")
public final class Syscalls {
    public static final int ENOENT = 2;
    public static final int ENOTDIR = 20;
    private static final int EEXIST = 17;

    private static final boolean ARM = System.getProperty("os.arch").matches("aarch64|ppc64le");
    private static final int O_DIRECTORY = ARM ? 0x4000 : 0x1_0000;
    private static final int O_NOFOLLOW = ARM ? 0x8000 : 0x2_0000;
    private static final int O_CLOEXEC = 0x8_0000;
    private static final int O_PATH = 0x20_0000;
    private static final int O_WRONLY = 1;
    private static final int O_NONBLOCK = 0x800;
    private static final int ENXIO = 6;
    private static final int EAGAIN = 11;
    private static final int SEEK_DATA = 3;
    private static final int SEEK_HOLE = 4;
    private static final int FALLOC_FL_KEEP_SIZE = 1;
    private static final long MS_BIND = 0x1000;
    private static final int MNT_DETACH = 2;
    private static final short AF_INET = 2;
    private static final int SOCK_RAW = 3;
    private static final int SOCKADDR_BYTES = 16;

    private static final Linker LINKER = Linker.nativeLinker();
    private static final MethodHandle OPEN = function("open", ADDRESS, JAVA_INT);
    private static final MethodHandle READ = function("read", JAVA_INT, ADDRESS, JAVA_LONG);
    private static final MethodHandle MKDIR = function("mkdir", ADDRESS, JAVA_INT);
    private static final MethodHandle MOUNT = function("mount", ADDRESS, ADDRESS, ADDRESS, JAVA_LONG, ADDRESS);
    private static final MethodHandle UMOUNT = function("umount2", ADDRESS, JAVA_INT);
    private static final MethodHandle STATVFS = function("statvfs", ADDRESS, ADDRESS);
    private static final MethodHandle FALLOCATE = function("fallocate", JAVA_INT, JAVA_INT, JAVA_LONG, JAVA_LONG);
    private static final MethodHandle LSEEK = LINKER.downcallHandle(
            LINKER.defaultLookup().findOrThrow("lseek"),
            FunctionDescriptor.of(JAVA_LONG, JAVA_INT, JAVA_LONG, JAVA_INT),
            Linker.Option.captureCallState("errno"));
    private static final MethodHandle ADJTIMEX = function("adjtimex", ADDRESS);
    private static final MethodHandle GETEUID = function("geteuid");
    private static final MethodHandle SOCKET = function("socket", JAVA_INT, JAVA_INT, JAVA_INT);
    private static final MethodHandle BIND = function("bind", JAVA_INT, ADDRESS, JAVA_INT);
    private static final MethodHandle SENDTO =
            function("sendto", JAVA_INT, ADDRESS, JAVA_LONG, JAVA_INT, ADDRESS, JAVA_INT);
    private static final MethodHandle CLOSE = function("close", JAVA_INT);
    private static final MethodHandle STRERROR = LINKER.downcallHandle(
            LINKER.defaultLookup().findOrThrow("strerror"), FunctionDescriptor.of(ADDRESS, JAVA_INT));

    /** A system call failed. */
    public static final class ErrnoException extends IOException {
        public final int errno;

        private ErrnoException(int errno) {
            super(((MemorySegment) invoke(STRERROR, List.of(errno)))
                    .reinterpret(Integer.MAX_VALUE)
                    .getString(0));
            this.errno = errno;
        }
    }

    private Syscalls() {}

    /** Fails with ENOTDIR if the last name is a symbolic link. */
    public static int openDirectory(String path) throws ErrnoException {
        return call(OPEN, path, O_PATH | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
    }

    /** A descriptor that only names the file; of the link itself, if the last name is one. */
    public static int openWithoutFollowing(String path) throws ErrnoException {
        return call(OPEN, path, O_PATH | O_NOFOLLOW | O_CLOEXEC);
    }

    /** Opens a file for {@link #readAvailable}. */
    public static int openNonBlocking(Path file) throws ErrnoException {
        return call(OPEN, file.toString(), O_NONBLOCK | O_CLOEXEC);
    }

    /** Returns the number of bytes that it has read; 0 if a blocking read would wait. */
    public static int readAvailable(int descriptor, MemorySegment buffer) throws ErrnoException {
        try {
            return call(READ, descriptor, buffer, buffer.byteSize());
        } catch (ErrnoException failure) {
            if (failure.errno != EAGAIN) {
                throw failure;
            }
            return 0;
        }
    }

    public static void createDirectoryIfAbsent(String path, int mode) throws ErrnoException {
        try {
            call(MKDIR, path, mode);
        } catch (ErrnoException failure) {
            if (failure.errno != EEXIST) {
                throw failure;
            }
        }
    }

    /** Allocates disk space for a range of a file, without changing its size. */
    public static void preallocate(Path file, long offset, long bytes) throws ErrnoException {
        int descriptor = call(OPEN, file.toString(), O_WRONLY | O_CLOEXEC);
        try {
            call(FALLOCATE, descriptor, FALLOC_FL_KEEP_SIZE, offset, bytes);
        } finally {
            close(descriptor);
        }
    }

    /** A range of a file, without its end. */
    public record Extent(long start, long end) {}

    /** The parts of a sparse file that are not holes. */
    public static List<Extent> dataExtents(Path file) throws ErrnoException {
        var extents = new ArrayList<Extent>();
        int descriptor = call(OPEN, file.toString(), O_CLOEXEC);
        try {
            for (long end = 0; ; ) {
                long start = callLong(LSEEK, descriptor, end, SEEK_DATA);
                end = callLong(LSEEK, descriptor, start, SEEK_HOLE);
                extents.add(new Extent(start, end));
            }
        } catch (ErrnoException failure) {
            if (failure.errno != ENXIO) {
                throw failure;
            }
            return extents;
        } finally {
            close(descriptor);
        }
    }

    public static void bind(Path source, Path mountPoint) throws ErrnoException {
        call(MOUNT, source.toString(), mountPoint.toString(), MemorySegment.NULL, MS_BIND, MemorySegment.NULL);
    }

    public static void detach(Path mountPoint) throws ErrnoException {
        call(UMOUNT, mountPoint.toString(), MNT_DETACH);
    }

    static void statvfs(Path path, MemorySegment struct) throws ErrnoException {
        call(STATVFS, path.toString(), struct);
    }

    /** Returns the state of the clock. */
    static int adjtimex(MemorySegment struct) throws ErrnoException {
        return call(ADJTIMEX, struct);
    }

    public static boolean isRoot() {
        try {
            return call(GETEUID) == 0;
        } catch (ErrnoException largeUserId) {
            return false;
        }
    }

    /** Sends one IPv4 packet. Multicast leaves by the device that has the source address. */
    public static void sendIp(InetAddress from, InetAddress to, int protocol, byte[] payload) throws ErrnoException {
        int socket = call(SOCKET, (int) AF_INET, SOCK_RAW | O_CLOEXEC, protocol);
        try (Arena arena = Arena.ofConfined()) {
            call(BIND, socket, socketAddress(arena, from), SOCKADDR_BYTES);
            call(
                    SENDTO,
                    socket,
                    arena.allocateFrom(ValueLayout.JAVA_BYTE, payload),
                    (long) payload.length,
                    0,
                    socketAddress(arena, to),
                    SOCKADDR_BYTES);
        } finally {
            close(socket);
        }
    }

    private static MemorySegment socketAddress(Arena arena, InetAddress address) {
        MemorySegment struct = arena.allocate(SOCKADDR_BYTES, Integer.BYTES);
        struct.set(ValueLayout.JAVA_SHORT, 0, AF_INET);
        struct.asSlice(Integer.BYTES).copyFrom(MemorySegment.ofArray(address.getAddress()));
        return struct;
    }

    public static void close(int descriptor) {
        try {
            call(CLOSE, descriptor);
        } catch (ErrnoException notOpen) {
            throw new UncheckedIOException(notOpen);
        }
    }

    private static MethodHandle function(String name, MemoryLayout... arguments) {
        return LINKER.downcallHandle(
                LINKER.defaultLookup().findOrThrow(name),
                FunctionDescriptor.of(JAVA_INT, arguments),
                Linker.Option.captureCallState("errno"));
    }

    private static int call(MethodHandle function, Object... arguments) throws ErrnoException {
        return (int) callLong(function, arguments);
    }

    private static long callLong(MethodHandle function, Object... arguments) throws ErrnoException {
        try (Arena arena = Arena.ofConfined()) {
            StructLayout layout = Linker.Option.captureStateLayout();
            MemorySegment state = arena.allocate(layout);
            var all = new ArrayList<Object>(List.of(state));
            for (Object argument : arguments) {
                all.add(argument instanceof String text ? arena.allocateFrom(text) : argument);
            }
            long result = ((Number) invoke(function, all)).longValue();
            if (result < 0) {
                throw new ErrnoException(
                        state.get(JAVA_INT, layout.byteOffset(MemoryLayout.PathElement.groupElement("errno"))));
            }
            return result;
        }
    }

    private static Object invoke(MethodHandle function, List<?> arguments) {
        try {
            return function.invokeWithArguments(arguments);
        } catch (Throwable impossible) {
            throw new IllegalStateException(impossible);
        }
    }
}
